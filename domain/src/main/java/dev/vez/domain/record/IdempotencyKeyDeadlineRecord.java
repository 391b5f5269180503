package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;

/**
 * When the first idempotency key of a queue must be checked. Exists only if the queue has keys.
 *
 * @param queue the queue
 * @param nextCheckMicros log time of its first {@link IdempotencyKeyCheckRecord}, in microseconds
 * @param validFrom keys of messages that were published before this position are invalid, because
 *     the queue was reset there; {@link MessagePosition#NONE} if it was not
 */
public record IdempotencyKeyDeadlineRecord(
    QueueId queue, long nextCheckMicros, MessagePosition validFrom) implements StateRecord {

  @Override
  public RecordKey key() {
    return new RecordKey.OfKeyDeadline(queue);
  }
}
