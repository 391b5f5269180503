package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;

/**
 * A message that waits until the new script of its queue has chosen its keys.
 *
 * @param queue the queue
 * @param position its position in the flow of its new key
 * @param tenant its present key
 * @param message the message without its payload
 */
public record UnkeyedMessageRecord(
    QueueId queue, MessagePosition position, String tenant, MessageMetadata message)
    implements StateRecord {

  @Override
  public RecordKey key() {
    return new RecordKey.OfUnkeyed(queue, position);
  }
}
