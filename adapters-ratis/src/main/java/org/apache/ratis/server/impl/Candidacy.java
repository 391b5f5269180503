package org.apache.ratis.server.impl;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;

/**
 * Starts or suppresses elections on this node. Ratis has a request that makes a follower stand for
 * election, which a leader sends in a leadership transfer. Ratis 3.3.0 rejects it after another
 * candidate has failed, because it compares the term of the last log entry with the current term.
 *
 * <p>If this stops working, a failed leader is replaced only after the election timeout, and a
 * single voter can append entries before its log has been checked.
 */
public final class Candidacy {

  private static final VarHandle HELD = PrivateFields.of(RoleInfo.class, "pauseLeaderElection");

  private Candidacy() {}

  /**
   * Suppresses elections on this node, or allows them again. If the node has become a candidate in
   * the meantime, its election starts when they are allowed again.
   */
  public static void hold(RaftServer.Division division, boolean held) {
    RaftServerImpl member = (RaftServerImpl) division;
    synchronized (member) {
      RoleInfo role = member.getRole();
      boolean wasHeld = ((AtomicBoolean) HELD.get(role)).getAndSet(held);
      if (wasHeld && !held && member.getInfo().isCandidate()) {
        role.startLeaderElection(member, false);
      }
    }
  }

  /**
   * Starts a new term and requests votes without a pre-vote. Does nothing unless the node is a
   * running follower.
   */
  public static void stand(RaftServer.Division division) {
    RaftServerImpl member = (RaftServerImpl) division;
    synchronized (member) {
      if (member.getInfo().getLifeCycleState().isRunning() && member.getInfo().isFollower()) {
        member.changeToCandidate(true);
      }
    }
  }
}
