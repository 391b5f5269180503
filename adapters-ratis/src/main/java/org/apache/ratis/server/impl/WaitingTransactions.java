package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Releases entries that wait to be applied. Ratis 3.3.0 keeps a transaction with the complete entry
 * from the time a follower writes it until it applies it, without any limit. A restarted follower
 * reads its log faster than it applies it, so it would run out of memory. If there is no
 * transaction, Ratis creates a new one from the entry in the log.
 */
public final class WaitingTransactions {

  private WaitingTransactions() {}

  /** Releases the transaction of an entry. Call this from {@code startTransaction} or later. */
  public static void forget(RaftServer.Division division, TermIndex entry) {
    ((RaftServerImpl) division).getTransactionManager().remove(entry);
  }
}
