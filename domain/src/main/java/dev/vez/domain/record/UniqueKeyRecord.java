package dev.vez.domain.record;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Place;

/**
 * The unique key of a message, and where the message waits. For a leased message, this is its place
 * before the lease.
 *
 * @param queue the queue
 * @param uniqueKey the unique key, not empty
 * @param message the newest message that was published with this unique key
 * @param tenant the flow to which the message belongs
 * @param place where it waits
 * @param position its position there
 * @param state what else is known about the message
 */
public record UniqueKeyRecord(
    QueueId queue,
    String uniqueKey,
    MessageId message,
    String tenant,
    Place place,
    MessagePosition position,
    UniqueKeyState state)
    implements StateRecord {

  public UniqueKeyRecord with(UniqueKeyState newState) {
    return new UniqueKeyRecord(queue, uniqueKey, message, tenant, place, position, newState);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfUniqueKey(queue, uniqueKey);
  }
}
