package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;

/**
 * A pending message that waits in its lane, outside the flow of its tenant.
 *
 * @param message the message without its payload, with its lane and its position there
 */
public record LaneMessageRecord(QueueId queue, String tenant, MessageMetadata message)
    implements StateRecord {

  public MessagePosition position() {
    return message.lane().position();
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfLaneMessage(queue, tenant, message.lane().name(), position());
  }
}
