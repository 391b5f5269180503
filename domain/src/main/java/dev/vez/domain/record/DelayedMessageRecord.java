package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;

/**
 * A row that is due at a given time: usually a message, which then becomes pending.
 *
 * @param queue the queue
 * @param tenant the flow to which it belongs
 * @param dueMicros log time at which its delay ends, in microseconds
 * @param position orders the messages that are due at the same time; not its later position in the
 *     flow
 * @param message the message without its payload
 * @param kind what happens when the delay ends
 */
public record DelayedMessageRecord(
    QueueId queue,
    String tenant,
    long dueMicros,
    MessagePosition position,
    MessageMetadata message,
    RowKind kind)
    implements StateRecord {

  public Place place() {
    return new Place.Delayed(dueMicros, kind);
  }

  /** Whether the message is only waiting to be moved to the dead-letter queue. */
  public boolean isDeadLetter() {
    return kind == RowKind.DEAD_LETTER;
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfDelayed(queue, tenant, dueMicros, position);
  }
}
