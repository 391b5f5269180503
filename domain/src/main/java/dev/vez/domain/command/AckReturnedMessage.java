package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.Place;

/**
 * Acknowledges a message after its lease has expired, while the message is pending again or
 * retrying. If the message is not found at the given position, for example because it has been
 * delivered to another consumer, the outcome is {@link CommandOutcome.LeaseNotFound}.
 *
 * @param queue the queue
 * @param message the message
 * @param tenant its tenant
 * @param position its position
 * @param place where the message is stored
 * @param result what the job returns; empty for none
 */
public record AckReturnedMessage(
    QueueId queue,
    MessageId message,
    String tenant,
    MessagePosition position,
    Place place,
    Bytes result)
    implements MessageCommand {

  /** Acknowledges a message without a result. */
  public AckReturnedMessage(
      QueueId queue, MessageId message, String tenant, MessagePosition position, Place place) {
    this(queue, message, tenant, position, place, Bytes.EMPTY);
  }

  public AckReturnedMessage with(Bytes newResult) {
    return new AckReturnedMessage(queue, message, tenant, position, place, newResult);
  }
}
