package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.message.WorkReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Atomically acks a message and publishes others. Backlog limits do not apply, because a full
 * tenant could otherwise never drain. The messages can join a batch that is closed, and the batches
 * that they open are closed at once.
 *
 * @param queue the queue of the acked message
 * @param publish in order; no message has an idempotency key
 * @param returned where the message waits if its lease has expired, for a late ack; otherwise null
 */
public record AckAndPublish(
    QueueId queue,
    LeasedMessage message,
    WorkReport report,
    List<PublishMessages> publish,
    @Nullable AckReturnedMessage returned)
    implements MessageCommand {
  public AckAndPublish {
    publish = List.copyOf(publish);
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Published,
          Suppressed,
          TooDeep,
          Refused,
          Conflict,
          CommandOutcome.LeaseNotFound,
          CommandOutcome.LeaseLost,
          CommandOutcome.QueueNotFound {}

  /**
   * The job has succeeded, and its messages are in their queues.
   *
   * @param skipped the messages that were not stored, because they asked to be skipped, because
   *     their batch was skipped or cancelled, or because a newer job has taken the job's own key
   */
  public record Published(List<MessageId> skipped) implements Outcome {}

  /** Nothing was done, because the unique key of a message is held. The lease remains. */
  public record Conflict(UniqueKeyClaim claim, UniqueKeyClaim rejected) implements Outcome {}

  /** Nothing was done, because a batch would be nested too deeply. The lease remains. */
  public record TooDeep() implements Outcome {}

  /** The job has succeeded, but has published nothing, because it was cancelled. */
  public record Suppressed() implements Outcome {}

  /**
   * Nothing was done, and the lease remains.
   *
   * @param index position of the refused element in {@link #publish}
   * @param isQueueMissing whether its queue does not exist; otherwise there is no memory for a new
   *     tenant
   */
  public record Refused(int index, boolean isQueueMissing) implements Outcome {}
}
