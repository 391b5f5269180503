package dev.vez.engine.standalone;

import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.consensus.ReplicatedLog;

/** A log that can commit a proposal without encoding it, because no other node needs it. */
public interface InProcessLog extends ReplicatedLog {

  /**
   * Commits a proposal without encoding it.
   *
   * @return false if this is not possible and the proposal must be encoded: the listener needs the
   *     bytes, or this node is not the leader in the proposal's term
   */
  boolean commit(Proposal proposal);
}
