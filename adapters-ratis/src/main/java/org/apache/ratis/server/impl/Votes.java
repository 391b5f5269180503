package org.apache.ratis.server.impl;

import static org.apache.ratis.proto.RaftProtos.RaftPeerRole.FOLLOWER;
import static org.apache.ratis.proto.RaftProtos.RaftPeerRole.LISTENER;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Makes elections follow Raft while members change (Ongaro 2014, sections 4.1 and 4.2.2). Ratis
 * 3.3.0 votes only if its own log names both the voter and the candidate, and ignores votes from
 * empty logs. A connected majority can then remain without a leader. Raft's rules are safe because
 * a replica never returns without its log under the same identity.
 */
public final class Votes {

  private static final MethodHandle START_AS =
      PrivateFields.method(RaftServerImpl.class, "startAsPeer", RaftPeerRole.class);

  private Votes() {}

  /** Answers a request for a vote or a pre-vote. The division must have started. */
  public static RequestVoteReplyProto answer(
      RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
    RaftServerImpl member = (RaftServerImpl) division;
    RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    RequestVoteReplyProto reply = null;
    synchronized (member) {
      member.assertLifeCycleState(LifeCycle.States.STARTING_OR_RUNNING);
      if (!member.getInfo().isLeader() && !wouldConsider(member, candidate)) {
        reply =
            ServerProtoUtils.toRequestVoteReplyProto(
                candidate,
                member.getMemberId(),
                grants(member, candidate, request),
                member.getInfo().getCurrentTerm(),
                /* shouldShutdown= */ false,
                member.getState().getLastEntry(),
                request.getServerRequest().getCallId());
      }
    }
    return (reply == null ? member.requestVote(request) : reply)
        .toBuilder().clearLastEntry().build();
  }

  private static boolean wouldConsider(RaftServerImpl member, RaftPeerId candidate) {
    return member.isRunning()
        && !member.getInfo().isListener()
        && member.getRaftConf().containsInConf(member.getId())
        && member.getRaftConf().containsInConf(candidate);
  }

  private static boolean grants(
      RaftServerImpl member, RaftPeerId candidate, RequestVoteRequestProto request)
      throws IOException {
    ServerState state = member.getState();
    TermIndex lastEntry = TermIndex.valueOf(request.getCandidateLastEntry());
    boolean isUpToDate = ServerState.compareLog(state.getLastEntry(), lastEntry) <= 0;
    if (request.getPreVote()) {
      boolean hasLeader =
          state.getLeaderId() != null
              && member
                  .getRole()
                  .getFollowerState()
                  .filter(FollowerState::isCurrentLeaderValid)
                  .isPresent();
      if (!hasLeader && !isUpToDate) {
        standAlthoughRemoved(member);
      }
      return !hasLeader && isUpToDate;
    }
    long term = request.getCandidateTerm();
    if (term > state.getCurrentTerm()) {
      var _ = member.changeToFollowerAndPersistMetadata(term, /* allowListener= */ true, candidate);
    }
    RaftPeerId votedFor = state.getVotedFor();
    if (!isUpToDate
        || term < state.getCurrentTerm()
        || (votedFor != null && !votedFor.equals(candidate))) {
      return false;
    }
    state.grantVote(candidate);
    state.persistMetadata();
    var _ = member.updateLastRpcTime(FollowerState.UpdateType.REQUEST_VOTE);
    return true;
  }

  /**
   * A voter whose removal is not committed may be the only one who can win, but Ratis does not let
   * it stand. In memory, it therefore joins its own configuration again, by joint consensus.
   */
  private static void standAlthoughRemoved(RaftServerImpl member) {
    RaftConfigurationImpl members = member.getRaftConf();
    RaftPeer self = member.getState().getCurrentPeer();
    if (self == null
        || self.getStartupRole() != FOLLOWER
        || members.getCurrentPeers().isEmpty()
        || members.containsInConf(self.getId(), FOLLOWER, LISTENER)) {
      return;
    }
    List<RaftPeer> voters = new ArrayList<>(members.getCurrentPeers());
    voters.add(self);
    member.getState().truncate(members.getLogEntryIndex());
    member
        .getState()
        .setRaftConf(
            RaftConfigurationImpl.newBuilder()
                .setOldConf(members.getConf())
                .setConf(voters, members.getCurrentPeers(LISTENER))
                .setLogEntryIndex(members.getLogEntryIndex())
                .build());
  }

  /**
   * Starts the election timer of a replica whose log names it as a voter. Ratis makes a new voter
   * wait until a leader confirms this. Call this periodically.
   */
  public static void admit(RaftServer.Division division) {
    RaftServerImpl member = (RaftServerImpl) division;
    DivisionInfo info = member.getInfo();
    if (member.isRunning() && !info.isListener()) {
      return;
    }
    synchronized (member) {
      if (!member.getRaftConf().containsInConf(member.getId())) {
        return;
      }
      if (info.getLifeCycleState() == LifeCycle.State.STARTING) {
        PrivateFields.call(START_AS, member, FOLLOWER);
      } else if (info.isListener()) {
        member.getRole().transitionRole(FOLLOWER);
      }
    }
  }

  /** Whether a replica is still in a term. Waits for a vote that is being decided. */
  public static boolean isInTerm(RaftServer.Division division, long term) {
    RaftServerImpl member = (RaftServerImpl) division;
    synchronized (member) {
      return member.getInfo().getCurrentTerm() == term;
    }
  }
}
