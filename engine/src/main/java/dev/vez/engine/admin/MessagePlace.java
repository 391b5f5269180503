package dev.vez.engine.admin;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.ports.result.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * The location of a message at the time it was listed. Clients receive it as an opaque token.
 *
 * @param micros {@link Place#micros}; 0 for a running job
 * @param lane the lane in which it is pending; otherwise empty
 */
record MessagePlace(
    MessageId id,
    MessageState state,
    String tenant,
    long micros,
    MessagePosition position,
    String lane) {

  static final Rejection INVALID =
      new Rejection.InvalidArgument("place", "invalid place; pass the place of a listed message");

  static MessagePlace of(MessageView view) {
    long micros = view.state() == MessageState.LEASED ? 0 : view.untilMicros();
    return new MessagePlace(
        view.message().id(),
        view.state(),
        view.tenant(),
        micros,
        view.position(),
        Place.laneOf(view.place()));
  }

  MessageCursor cursor() {
    return new MessageCursor(tenant, micros, position, lane);
  }

  Place place() {
    return Place.of(micros, RowKind.MESSAGE, lane);
  }

  String encode() {
    return id + "." + new PageToken(state, cursor()).encode();
  }

  /** Decodes a place. Returns null if the text did not come from {@link #encode}. */
  static @Nullable MessagePlace decode(String text, RequestValidator checks) {
    int end = text.indexOf('.');
    MessageId id = end < 0 ? null : MessageId.parse(text.substring(0, end)).orElse(null);
    PageToken token = PageToken.decode(text.substring(end + 1));
    String tenant = token == null ? null : token.cursor().tenant();
    return id == null || token == null || tenant == null || checks.tenantFilter(tenant) != null
        ? null
        : new MessagePlace(
            id,
            token.state(),
            tenant,
            token.cursor().micros(),
            token.cursor().position(),
            token.cursor().lane());
  }
}
