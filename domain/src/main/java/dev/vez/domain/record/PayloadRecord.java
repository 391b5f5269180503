package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;

/**
 * The payload of a message. Stored separately, because scheduling does not need it.
 *
 * @param queue the queue
 * @param published position at which the message was published
 * @param payload what the producer has sent, encoded
 */
public record PayloadRecord(QueueId queue, MessagePosition published, Bytes payload)
    implements StateRecord {

  @Override
  public RecordKey key() {
    return new RecordKey.OfPayload(queue, published);
  }
}
