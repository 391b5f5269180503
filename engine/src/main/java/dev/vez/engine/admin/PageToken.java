package dev.vez.engine.admin;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Where the next page of messages begins. Clients receive it as an opaque token. */
record PageToken(MessageState state, MessageCursor cursor) {

  private static final String SEPARATOR = ".";
  private static final int PARTS = 5;

  /** Returns {@code STATE.MICROS.INDEX.ORDINAL[:LANE][.TENANT]}, with the lane in hexadecimal. */
  String encode() {
    MessagePosition position = cursor.position();
    String numbers =
        state.name()
            + SEPARATOR
            + cursor.micros()
            + SEPARATOR
            + position.index()
            + SEPARATOR
            + position.ordinal()
            + (cursor.lane().isEmpty()
                ? ""
                : ":" + HexFormat.of().formatHex(cursor.lane().getBytes(StandardCharsets.UTF_8)));
    return cursor.tenant() == null ? numbers : numbers + SEPARATOR + cursor.tenant();
  }

  /** Decodes a token. Returns null if the text did not come from {@link #encode}. */
  static @Nullable PageToken decode(String text) {
    String[] parts = text.split("\\.", PARTS);
    if (parts.length < PARTS - 1) {
      return null;
    }
    try {
      String[] ordinalAndLane = parts[3].split(":", 2);
      byte[] lane = HexFormat.of().parseHex(ordinalAndLane.length == 1 ? "" : ordinalAndLane[1]);
      return lane.length > LaneRef.NAME_BYTES_MAX
          ? null
          : new PageToken(
              MessageState.valueOf(parts[0]),
              new MessageCursor(
                  parts.length == PARTS ? parts[PARTS - 1] : null,
                  Math.max(0, Long.parseLong(parts[1])),
                  new MessagePosition(
                      Long.parseLong(parts[2]), Integer.parseInt(ordinalAndLane[0])),
                  new String(lane, StandardCharsets.UTF_8)));
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }
}
