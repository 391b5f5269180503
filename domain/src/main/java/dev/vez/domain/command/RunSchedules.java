package dev.vez.domain.command;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.NewMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's answers to {@link dev.vez.domain.effect.ScheduleDue}. Idempotent: an answer applies
 * only while its schedule has the same version and due time.
 *
 * @param queue the queue
 * @param answers one or more
 * @param tenantBytesMax as in {@link PublishMessages}
 */
public record RunSchedules(QueueId queue, List<Answer> answers, long tenantBytesMax)
    implements MessageCommand {

  public RunSchedules {
    answers = List.copyOf(answers);
  }

  /**
   * The answer for one schedule.
   *
   * @param uniqueKey the unique key of the schedule
   * @param version the position at which the schedule was last published
   * @param dueMicros the log time at which the schedule was due
   * @param run the message to publish, without a payload: the state machine copies the schedule's
   *     payload. Null if the planned time has not come by the leader's wall clock, or if it is too
   *     old to be made up
   * @param nextMillis for cron: the next planned time, in epoch milliseconds
   * @param delayMillis for cron: the time until {@code nextMillis} plus the rule's offset; negative
   *     while the schedule catches up
   * @param missed for cron: the number of missed runs before {@code nextMillis}, excluding {@code
   *     run} itself
   */
  public record Answer(
      String uniqueKey,
      MessagePosition version,
      long dueMicros,
      @Nullable NewMessage run,
      long nextMillis,
      long delayMillis,
      long missed) {}

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Ran, CommandOutcome.QueueNotFound {}

  /**
   * The answers that were still current have been applied.
   *
   * @param started number of runs that were published
   * @param skipped number of planned times that got no run
   */
  public record Ran(int started, long skipped) implements Outcome {}
}
