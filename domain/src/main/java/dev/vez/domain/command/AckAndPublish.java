package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import java.util.List;

/**
 * Atomically acks a message and publishes others. Backlog limits do not apply, because a full
 * tenant could otherwise never drain. The messages can join a batch that is closed, and the batches
 * that they open are closed at once.
 *
 * @param queue the queue of the acked message
 * @param publish in order; no message has an idempotency key
 */
public record AckAndPublish(
    QueueId queue, LeasedMessage message, WorkReport report, List<PublishMessages> publish)
    implements MessageCommand {
  public AckAndPublish {
    publish = List.copyOf(publish);
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Published,
          Dropped,
          Refused,
          CommandOutcome.LeaseNotFound,
          CommandOutcome.LeaseLost,
          CommandOutcome.QueueNotFound {}

  /** The job has succeeded, and all messages are in their queues. */
  public record Published() implements Outcome {}

  /**
   * The job was cancelled, or it was replaced and has tried to publish its own unique key. The job
   * has ended without success.
   */
  public record Dropped() implements Outcome {}

  /**
   * Nothing was done, and the lease remains.
   *
   * @param index position of the refused element in {@link #publish}
   * @param isQueueMissing whether its queue does not exist; otherwise there is no memory for a new
   *     tenant
   */
  public record Refused(int index, boolean isQueueMissing) implements Outcome {}
}
