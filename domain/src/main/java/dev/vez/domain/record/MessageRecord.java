package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;

/**
 * A pending message.
 *
 * @param queue the queue
 * @param tenant the flow
 * @param position its position in the flow
 * @param message the message without its payload
 */
public record MessageRecord(
    QueueId queue, String tenant, MessagePosition position, MessageMetadata message)
    implements StateRecord {

  @Override
  public RecordKey key() {
    return new RecordKey.OfMessage(queue, tenant, position);
  }
}
