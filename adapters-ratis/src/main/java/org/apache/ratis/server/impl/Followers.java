package org.apache.ratis.server.impl;

import dev.vez.ports.consensus.SnapshotSchedule;
import java.lang.invoke.MethodHandle;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/** Works around defects in how the leader of Ratis 3.3.0 tracks its followers. */
public final class Followers {

  private static final MethodHandle ADD_SENDERS =
      PrivateFields.method(LeaderStateImpl.class, "addAndStartSenders", Collection.class);
  private static final MethodHandle UPDATE_SENDERS =
      PrivateFields.method(LeaderStateImpl.class, "updateSenders", RaftConfigurationImpl.class);

  private Followers() {}

  /**
   * Call this on the leader before each membership change.
   *
   * <p>Marks all members as caught up. Ratis never marks learners, and does not mark a voter again
   * after it has restarted the log appender for it. If a node that is being added then fails to
   * catch up, Ratis stops replicating to every follower without the mark.
   *
   * <p>Stops replicating to former members. A leader that was elected during their removal keeps
   * doing so, and fails for good when it adds one of them again.
   *
   * <p>Ratis lets a new member lag by a fixed number of entries, however large they are, but it
   * must have the latest configuration. Moving that configuration to the commit index closes the
   * gap.
   */
  public static void prepareChange(RaftServer.Division division) {
    RaftServerImpl member = (RaftServerImpl) division;
    synchronized (member) {
      note(member, _ -> true);
      RaftConfigurationImpl members = member.getRaftConf();
      member
          .getRole()
          .getLeaderState()
          .filter(leader -> members.isStable() && !leader.inStagingState())
          .ifPresent(leader -> PrivateFields.call(UPDATE_SENDERS, leader, members));
      long committed = member.getRaftLog().getLastCommittedIndex();
      if (members.isStable() && members.getLogEntryIndex() < committed) {
        member
            .getState()
            .setRaftConf(
                RaftConfigurationImpl.newBuilder()
                    .setConf(members.getConf())
                    .setLogEntryIndex(committed)
                    .build());
      }
    }
  }

  /**
   * Continues with the log, because the receiver of a snapshot has already committed its entries.
   */
  public static void skipSnapshot(RaftServer.Division division, InstallSnapshotRequestProto sent) {
    followers((RaftServerImpl) division)
        .filter(each -> each.getId().toByteString().equals(sent.getServerRequest().getReplyId()))
        .forEach(each -> each.setSnapshotIndex(sent.getSnapshotChunk().getTermIndex().getIndex()));
  }

  /**
   * Marks members that have received the latest configuration as caught up. After Ratis has
   * restarted a log appender, a new follower does not stand for election until it is marked again
   * (RATIS-2283). Does nothing unless this node is the leader.
   */
  public static void markCaughtUp(RaftServer.Division division) {
    RaftServerImpl member = (RaftServerImpl) division;
    if (followers(member).allMatch(FollowerInfoImpl::isCaughtUp)) {
      return;
    }
    // Ratis advances the match index only when it sends entries, so in an idle group it would never
    // add a node that already has all of them.
    followers(member).forEach(each -> each.updateMatchIndex(each.getCommitIndex()));
    note(member, follower -> follower.getMatchIndex() >= division.getRaftConf().getLogEntryIndex());
  }

  /**
   * Whether a follower that responds has not received this entry yet. Returns false unless this
   * node is the leader.
   */
  public static boolean need(RaftServer.Division division, long index) {
    return followers((RaftServerImpl) division)
        .anyMatch(
            follower ->
                follower.getMatchIndex() < index
                    && follower.getLastRpcResponseTime().elapsedTimeMs()
                        < SnapshotSchedule.FOLLOWER_LOST_MILLIS);
  }

  private static void note(RaftServerImpl member, Predicate<FollowerInfoImpl> which) {
    synchronized (member) { // The leader reads the marks under the same lock.
      followers(member)
          .filter(follower -> isMember(member, follower.getId()))
          .filter(which)
          .forEach(FollowerInfoImpl::catchUp);
    }
  }

  /**
   * Returns the members that have no log appender, so that they receive no entries. If replication
   * to a node fails while the node is being added, Ratis does not restart the log appender, but
   * still makes the node a member. It would receive nothing until the next leader change. Returns
   * an empty set unless this node is the leader.
   */
  public static Set<RaftPeerId> withoutAppender(RaftServer.Division division) {
    if (!division.getInfo().isLeaderReady()) {
      return Set.of();
    }
    Set<RaftPeerId> withAppender =
        division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
            .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
            .collect(Collectors.toSet());
    return members(division)
        .map(RaftPeer::getId)
        .filter(id -> !id.equals(division.getId()) && !withAppender.contains(id))
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Starts log appenders for any of the given members that still lack one. Does nothing unless this
   * node is the leader.
   */
  public static void startAppenders(RaftServer.Division division, Set<RaftPeerId> withoutAppender) {
    RaftServerImpl member = (RaftServerImpl) division;
    synchronized (member) {
      Set<RaftPeerId> still = withoutAppender(division);
      List<RaftPeer> peers =
          members(member)
              .filter(
                  peer -> still.contains(peer.getId()) && withoutAppender.contains(peer.getId()))
              .distinct()
              .toList();
      member
          .getRole()
          .getLeaderState()
          .ifPresent(leader -> PrivateFields.call(ADD_SENDERS, leader, peers));
    }
  }

  private static Stream<FollowerInfoImpl> followers(RaftServerImpl member) {
    return member.getRole().getLeaderState().stream()
        .flatMap(LeaderStateImpl::getLogAppenders)
        .map(LogAppender::getFollower)
        .map(FollowerInfoImpl.class::cast);
  }

  private static Stream<RaftPeer> members(RaftServer.Division member) {
    RaftConfiguration members = member.getRaftConf();
    return Stream.concat(
        members.getAllPeers(RaftPeerRole.FOLLOWER).stream(),
        members.getAllPeers(RaftPeerRole.LISTENER).stream());
  }

  private static boolean isMember(RaftServer.Division member, RaftPeerId id) {
    return members(member).anyMatch(peer -> peer.getId().equals(id));
  }
}
