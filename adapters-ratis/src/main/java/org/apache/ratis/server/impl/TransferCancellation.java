package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;

/**
 * Cancels a leadership transfer. Ratis 3.3.0 does this itself after a timeout, but never cancels
 * the timer. The timer of a completed transfer therefore aborts the transfer that is in progress
 * when it fires. The leader then accepts entries again, which the transferee lacks, so the
 * transferee loses the election and the group has no leader until the election timeout.
 *
 * <p>The adapter therefore gives Ratis a timeout of weeks. If this class stops working, a leader
 * rejects proposals for weeks after a failed transfer.
 */
public final class TransferCancellation {

  private TransferCancellation() {}

  /** Makes the leader accept proposals again. Does nothing if there is no transfer in progress. */
  public static void giveUp(RaftServer.Division division) {
    ((RaftServerImpl) division)
        .getTransferLeadership()
        .complete(TransferLeadership.Result.DIFFERENT_LEADER);
  }
}
