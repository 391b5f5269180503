package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;

/** Runs, pauses or resumes a schedule. The result is a {@link ChangeMessage.Outcome}. */
public record ChangeSchedule(QueueId queue, String uniqueKey, Action action)
    implements MessageCommand {

  /** What happens to the schedule. */
  public enum Action {
    /** Asks the leader for an extra run, in place of a run that awaits a retry. */
    RUN_NOW,
    PAUSE,
    RESUME
  }
}
