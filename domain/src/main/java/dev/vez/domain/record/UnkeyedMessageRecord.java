package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;

/**
 * A message that waits until the new script of its queue has chosen its tenant and limits.
 *
 * @param queue the queue
 * @param position its position in the flow of its new tenant
 * @param tenant its current tenant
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
