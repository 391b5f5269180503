package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailureHistory;

/**
 * The failed attempts of a message. Stored separately, because scheduling does not need them. The
 * record exists if and only if the message has a {@code failuresHash}.
 *
 * @param queue the queue
 * @param published position at which the message was published
 * @param history its failed attempts
 */
public record FailureHistoryRecord(QueueId queue, MessagePosition published, FailureHistory history)
    implements StateRecord {

  @Override
  public RecordKey key() {
    return new RecordKey.OfFailure(queue, published);
  }
}
