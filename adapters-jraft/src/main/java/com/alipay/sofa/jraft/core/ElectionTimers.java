package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;

/** Restarts the election timeout of a JRaft node. */
public final class ElectionTimers {

  private ElectionTimers() {}

  /**
   * Makes a follower step down again in its current term. It keeps its vote, forgets its leader
   * until the next heartbeat, and starts an election if no heartbeat arrives in time. Does nothing
   * if the node is not a follower, or is in a later term.
   */
  public static void restart(NodeImpl node, long term) {
    node.writeLock.lock();
    try {
      if (node.getNodeState() == State.STATE_FOLLOWER) {
        node.increaseTermTo(term, new Status(RaftError.ERAFTTIMEDOUT, "Election timer restarted"));
      }
    } finally {
      node.writeLock.unlock();
    }
  }
}
