package dev.vez.domain.message;

import dev.vez.domain.id.MessagePosition;
import org.jspecify.annotations.Nullable;

/**
 * Where to continue reading the messages of a queue that have the same state. Pending messages are
 * ordered by tenant and position, leased ones by the deadline of the lease, and delayed ones by
 * tenant and the end of their delay.
 *
 * @param tenant tenant of the next message; null at the beginning and for leased messages
 * @param micros deadline of the next message's lease, or end of its delay; 0 if it is pending
 * @param position the next message has this position or lease ID, or a later one
 * @param lane lane of the next pending message; empty for the flow, which comes before its lanes
 */
public record MessageCursor(
    @Nullable String tenant, long micros, MessagePosition position, String lane) {
  /** Creates a cursor outside lanes. */
  public MessageCursor(@Nullable String tenant, long micros, MessagePosition position) {
    this(tenant, micros, position, "");
  }

  /** The beginning, for each state. */
  public static final MessageCursor START = new MessageCursor(null, 0, MessagePosition.NONE);
}
