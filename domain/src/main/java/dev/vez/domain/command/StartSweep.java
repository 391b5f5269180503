package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.record.SweepTask;

/**
 * Starts an operation that scans the messages of a queue. Later entries continue it in bounded
 * steps.
 *
 * @param queue the queue
 * @param task what to do with its messages
 */
public record StartSweep(QueueId queue, SweepTask task) implements MessageCommand {

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Started, AlreadyRunning, CommandOutcome.QueueNotFound {}

  /** The sweep has started. */
  public record Started(SweepId id) implements Outcome {}

  /** Rejected: another sweep of this kind and queue is in progress. */
  public record AlreadyRunning() implements Outcome {}
}
