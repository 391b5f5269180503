package dev.vez.engine.delivery;

import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.id.QueueId;

/**
 * Runs scripts when the state machine asks for it: for failed attempts that no consumer has
 * reported, and for messages that need new fairness keys.
 */
public interface FailureJudge {

  /** Whether a script of the queue decides. Otherwise, such messages get the backoff. */
  boolean hasScript(QueueId queue);

  /** Runs the script and proposes its verdict. Must not block. */
  void judge(VerdictNeeded failure);

  /** Runs the {@code on_enqueue} script for messages that need new keys. Must not block. */
  void rekey(QueueId queue);
}
