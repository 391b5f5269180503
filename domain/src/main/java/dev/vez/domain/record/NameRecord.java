package dev.vez.domain.record;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Place;

/**
 * The name of a message, and where the message waits. For a leased message, this is its place
 * before the lease.
 *
 * @param queue the queue
 * @param name the name, not empty
 * @param message the newest message that was published with this name
 * @param tenant the flow to which the message belongs
 * @param place where it waits
 * @param position its position there
 * @param state what else is known about the message
 */
public record NameRecord(
    QueueId queue,
    String name,
    MessageId message,
    String tenant,
    Place place,
    MessagePosition position,
    NameState state)
    implements StateRecord {

  public NameRecord with(NameState newState) {
    return new NameRecord(queue, name, message, tenant, place, position, newState);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfName(queue, name);
  }
}
