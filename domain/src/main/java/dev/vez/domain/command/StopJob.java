package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;

/**
 * Tells a running job to stop, and ends its lease after a grace period at the latest. Unless the
 * worker acks the message, the attempt has failed. Repeating the command does not extend the grace
 * period.
 *
 * @param queue the queue
 * @param message the message of the job
 * @param isDropped whether the message is cancelled instead of retried
 */
public record StopJob(QueueId queue, MessageId message, boolean isDropped)
    implements MessageCommand {

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Stopping, CommandOutcome.LeaseNotFound, CommandOutcome.QueueNotFound {}

  /** The worker learns of the stop when it next extends the lease. */
  public record Stopping() implements Outcome {}
}
