package dev.vez.domain.queue.stats;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;

/**
 * A message of a queue at one moment.
 *
 * @param state what it waits for
 * @param cursor where to start reading so that this message is the first
 * @param tenant its tenant
 * @param position its position in its lane, or else in its flow; for a delayed message, the
 *     tiebreaker among messages with the same due time
 * @param message the message without its payload
 * @param untilMicros log time in microseconds at which its lease expires; without a lease, {@link
 *     Place#micros}
 * @param kind the kind of a delayed row; {@link RowKind#MESSAGE} in the other states
 */
public record MessageView(
    MessageState state,
    MessageCursor cursor,
    String tenant,
    MessagePosition position,
    MessageMetadata message,
    long untilMicros,
    RowKind kind) {

  /** Returns the view of a message that has no lease. */
  public static MessageView of(
      String tenant, Place place, MessagePosition position, MessageMetadata message) {
    return new MessageView(
        Place.isPending(place) ? MessageState.PENDING : MessageState.DELAYED,
        new MessageCursor(tenant, place.micros(), position, Place.laneOf(place)),
        tenant,
        position,
        message,
        place.micros(),
        place.kind());
  }

  /** Returns the place of a message that has no lease. */
  public Place place() {
    return state == MessageState.PENDING ? Place.pendingOf(message) : Place.of(untilMicros, kind);
  }

  /** Returns a copy with another position, but the same cursor. */
  public MessageView at(MessagePosition other) {
    return new MessageView(state, cursor, tenant, other, message, untilMicros, kind);
  }
}
