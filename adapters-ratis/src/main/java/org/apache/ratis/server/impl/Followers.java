package org.apache.ratis.server.impl;

import dev.vez.ports.consensus.SnapshotSchedule;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** Works around defects in how the leader of Ratis 3.3.0 tracks its followers. */
public final class Followers {

  private static final MethodHandle ADD_SENDERS =
      PrivateFields.method(LeaderStateImpl.class, "addAndStartSenders", Collection.class);
  private static final MethodHandle START_AS =
      PrivateFields.method(RaftServerImpl.class, "startAsPeer", RaftPeerRole.class);

  private static final VarHandle LIFE_CYCLE = PrivateFields.of(RaftServerImpl.class, "lifeCycle");

  private Followers() {}

  /**
   * Marks all members as caught up. Ratis never marks learners, and does not mark a voter again
   * after it has restarted the log appender for it. If a node that is being added then fails to
   * catch up, Ratis stops replicating to every follower without the mark. Does nothing unless this
   * node is the leader.
   */
  public static void keep(RaftServer.Division division) {
    RaftServerImpl member = (RaftServerImpl) division;
    note(member, _ -> true);
  }

  /**
   * Marks members that have received the latest configuration as caught up. After Ratis has
   * restarted a log appender, the follower does not vote until it is marked again (RATIS-2283).
   * Does nothing unless this node is the leader.
   */
  public static void noteLevel(RaftServer.Division division) {
    RaftServerImpl member = (RaftServerImpl) division;
    if (followers(member).allMatch(FollowerInfoImpl::isCaughtUp)) {
      return;
    }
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
  public static Set<RaftPeerId> unsupplied(RaftServer.Division division) {
    if (!division.getInfo().isLeaderReady()) {
      return Set.of();
    }
    Set<RaftPeerId> supplied =
        division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
            .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
            .collect(Collectors.toSet());
    return members(division)
        .map(RaftPeer::getId)
        .filter(id -> !id.equals(division.getId()) && !supplied.contains(id))
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Starts log appenders for any of the given members that still lack one. Does nothing unless this
   * node is the leader.
   */
  public static void supply(RaftServer.Division division, Set<RaftPeerId> unsupplied) {
    RaftServerImpl member = (RaftServerImpl) division;
    synchronized (member) {
      Set<RaftPeerId> still = unsupplied(division);
      List<RaftPeer> peers =
          members(member)
              .filter(peer -> still.contains(peer.getId()) && unsupplied.contains(peer.getId()))
              .distinct()
              .toList();
      member
          .getRole()
          .getLeaderState()
          .ifPresent(leader -> PrivateFields.call(ADD_SENDERS, leader, peers));
    }
  }

  /**
   * Lets the second member of a group vote if it restarted while it was joining. Ratis makes such a
   * node wait for a leader, but the only other member cannot win an election without its vote, so
   * both would wait forever.
   *
   * <p>All other nodes continue to wait. A node without a log may have lost it. And if a node
   * receives its log from a leader that this log does not list, the members it does list may have
   * been removed long ago.
   */
  public static void admit(RaftServer.Division division) {
    RaftServerImpl member = (RaftServerImpl) division;
    if (isAdmitted(member) || !SnapshotReadiness.isStarted(division)) {
      return;
    }
    synchronized (member) {
      if (isAdmitted(member)) {
        return;
      }
      boolean isWaiting = member.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
      RaftPeerRole role = roleOf(member);
      if (!isWaiting && role != null && (hearsMember(member) || isOneOfTwo(member))) {
        member.getRole().transitionRole(role);
        member.getRole().startFollowerState(member, "admitted");
      } else if (isWaiting && role != null && isOneOfTwo(member)) {
        PrivateFields.call(START_AS, member, role);
      } else if (isWaiting
          && isOneOfTwo(member)
          && member.getInfo().getLeaderId() == null
          && member.getRaftLog().getLastEntryTermIndex() != null) {
        // RUNNING allows it to vote. It must not stand for election, as it does not know yet that
        // it is a member.
        ((LifeCycle) LIFE_CYCLE.get(member)).transition(LifeCycle.State.RUNNING);
      }
    }
  }

  /** Whether the current leader is a member according to this node's log. */
  private static boolean hearsMember(RaftServer.Division member) {
    RaftPeerId leader = member.getInfo().getLeaderId();
    return leader != null && isMember(member, leader);
  }

  /** Whether this node's log names exactly one other voter, and no other node is the leader. */
  private static boolean isOneOfTwo(RaftServer.Division member) {
    List<RaftPeerId> others =
        member.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER).stream()
            .map(RaftPeer::getId)
            .filter(id -> !id.equals(member.getId()))
            .toList();
    RaftPeerId leader = member.getInfo().getLeaderId();
    return others.size() == 1 && (leader == null || others.contains(leader));
  }

  /** Whether the division runs with everything that its role requires. */
  private static boolean isAdmitted(RaftServerImpl member) {
    return member.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
        && (!member.getInfo().isFollower()
            || member.getRole().getFollowerState().isPresent()
            || roleOf(member) == null);
  }

  /** Returns this node's role according to its log, or null if it is not a member. */
  private static @Nullable RaftPeerRole roleOf(RaftServer.Division member) {
    return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        .filter(
            role ->
                member.getRaftConf().getCurrentPeers(role).stream()
                    .anyMatch(peer -> peer.getId().equals(member.getId())))
        .findFirst()
        .orElse(null);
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
