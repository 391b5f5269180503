package dev.vez.engine.delivery;

import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.id.QueueId;
import java.util.List;

/**
 * Runs hooks when the state machine asks for it: for failed attempts that no consumer has reported,
 * and for the runs of schedules.
 */
public interface HookEffectHandler {

  /** Whether a script of the queue decides. Otherwise, such messages get the backoff. */
  boolean hasScript(QueueId queue);

  /** Runs the script and proposes its verdict. Must not block. */
  void judge(VerdictNeeded failure);

  /** Starts a run of each schedule. Must not block. */
  void runSchedules(List<ScheduleDue> due);
}
