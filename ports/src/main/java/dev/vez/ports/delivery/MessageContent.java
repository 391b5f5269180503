package dev.vez.ports.delivery;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.RequestedTenantParser;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The part of a message that passes from producer to consumer. The content stays encoded from the
 * request to the delivery, so a new field needs no code in the broker.
 *
 * <p>The fields are those of {@code vez.v1.NewMessage} in protobuf: headers (2), payload (3),
 * tenant (11), limits (12), lane (13), type (16), and all from {@link #FIRST_IGNORABLE_FIELD} on.
 * Only the broker sets the inherited tenant (18). The broker sets the other fields of a delivery.
 *
 * @param encoded the fields, in any order
 */
public record MessageContent(Bytes encoded) {

  /** The lowest number of a field in a request that the broker need not know. */
  public static final int FIRST_IGNORABLE_FIELD = 1_000;

  private static final int HEADERS = 2;
  private static final int PAYLOAD = 3;
  private static final int TENANT = RequestedTenantParser.TENANT_FIELD;
  private static final int LIMITS = 12;
  private static final int LANE = 13;
  private static final int TYPE = 16;
  private static final int INHERITED_TENANT = 18;

  /** Encodes headers and a payload. */
  public static MessageContent of(Map<String, String> headers, Bytes payload) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    headers.forEach(
        (name, value) -> {
          ByteArrayOutputStream header = new ByteArrayOutputStream();
          write(1, Bytes.wrap(name.getBytes(StandardCharsets.UTF_8)), header);
          write(2, Bytes.wrap(value.getBytes(StandardCharsets.UTF_8)), header);
          write(HEADERS, Bytes.wrap(header.toByteArray()), out);
        });
    if (payload.size() > 0) {
      write(PAYLOAD, payload, out);
    }
    return new MessageContent(Bytes.wrap(out.toByteArray()));
  }

  /**
   * Returns the content of a message in a request, without any {@link BrokerHeaders}. It shares the
   * array of the request, unless other fields lie in between.
   *
   * @param message an encoded {@code vez.v1.NewMessage}
   */
  public static MessageContent ofRequest(Bytes message) {
    return selected(
        message,
        fields ->
            isShared(fields)
                || fields.isContent(TENANT)
                || fields.isContent(LIMITS)
                || fields.isContent(LANE)
                || fields.isContent(TYPE));
  }

  /**
   * Like {@link #ofRequest}, for a {@code fila.v1.EnqueueRequest}. That protocol has no tenant,
   * limits, lane or type, so fields with their numbers are unvalidated, and are dropped.
   */
  public static MessageContent ofFilaRequest(Bytes message) {
    return selected(message, MessageContent::isShared);
  }

  /** Whether the current field is content in both protocols. */
  private static boolean isShared(FieldScanner fields) {
    return fields.number >= FIRST_IGNORABLE_FIELD
        || (fields.isContent(HEADERS) && !isBrokerHeader(fields.content()))
        || fields.isContent(PAYLOAD);
  }

  /** Decodes only names that begin with a V, so that other headers cost almost nothing. */
  private static boolean isBrokerHeader(Bytes entry) {
    boolean isBrokerHeader = false;
    FieldScanner header = new FieldScanner(entry);
    while (header.next()) {
      if (header.isContent(1)) { // If the name is repeated, the last one counts.
        Bytes name = header.content();
        isBrokerHeader =
            name.size() > 0
                && (name.at(0) == 'v' || name.at(0) == 'V')
                && BrokerHeaders.contains(header.text());
      }
    }
    return isBrokerHeader;
  }

  /** Decodes the headers. Returns an immutable map. */
  public Map<String, String> headers() {
    Map<String, String> headers = new LinkedHashMap<>();
    FieldScanner fields = new FieldScanner(encoded);
    while (fields.next()) {
      if (fields.isContent(HEADERS)) {
        String name = "";
        String value = "";
        FieldScanner header = new FieldScanner(fields.content());
        while (header.next()) {
          if (header.isContent(1)) {
            name = header.text();
          } else if (header.isContent(2)) {
            value = header.text();
          }
        }
        headers.put(name, value);
      }
    }
    return Collections.unmodifiableMap(headers);
  }

  /** Returns the payload, which shares the array. */
  public Bytes payload() {
    return last(PAYLOAD);
  }

  /** Returns the tenant as the producer has sent it; empty for none. */
  public String requestedTenant() {
    return text(TENANT);
  }

  /** Returns the lane as the producer has sent it; empty for none. */
  public String lane() {
    return text(LANE);
  }

  /** Whether the producer has sent a lane, even an empty one. */
  public boolean hasLane() {
    return selected(encoded, fields -> fields.isContent(LANE)).encoded.size() > 0;
  }

  /** Returns the job type; empty for none. */
  public String type() {
    return text(TYPE);
  }

  /**
   * Returns whose turns the message takes unless its script chooses a tenant: the inherited tenant,
   * or else the requested one. Empty for none.
   */
  public String fallbackTenant() {
    String inherited = text(INHERITED_TENANT);
    return inherited.isEmpty() ? requestedTenant() : inherited;
  }

  private String text(int field) {
    Bytes text = last(field);
    return text.size() == 0
        ? ""
        : new String(text.array(), text.offset(), text.size(), StandardCharsets.UTF_8);
  }

  /**
   * Decodes the amounts that the producer has given, by shared limit. They are unsigned. Returns an
   * immutable map.
   */
  public Map<String, Integer> limits() {
    Map<String, Integer> limits = null; // Most messages have none.
    FieldScanner fields = new FieldScanner(encoded);
    while (fields.next()) {
      if (fields.isContent(LIMITS)) {
        String name = "";
        int amount = 0;
        FieldScanner limit = new FieldScanner(fields.content());
        while (limit.next()) {
          if (limit.isContent(1)) {
            name = limit.text();
          } else if (limit.isVarint(2)) {
            amount = limit.value;
          }
        }
        limits = limits == null ? new LinkedHashMap<>() : limits;
        limits.put(name, amount);
      }
    }
    return limits == null ? Map.of() : Collections.unmodifiableMap(limits);
  }

  /** If a field occurs several times, the last value counts, as in protobuf. */
  private Bytes last(int field) {
    Bytes value = Bytes.EMPTY;
    FieldScanner fields = new FieldScanner(encoded);
    while (fields.next()) {
      if (fields.isContent(field)) {
        value = fields.content();
      }
    }
    return value;
  }

  /** Returns a copy with another tenant. */
  public MessageContent withRequestedTenant(String tenant) {
    return withText(TENANT, tenant);
  }

  /** Returns a copy with the tenant that a script chose for the job that publishes this message. */
  public MessageContent withInheritedTenant(String tenant) {
    return withText(INHERITED_TENANT, tenant);
  }

  /** Returns a copy with another lane. */
  public MessageContent withLane(String lane) {
    return withText(LANE, lane);
  }

  private MessageContent withText(int field, String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(field, Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)), out);
    return joined(List.of(encoded, Bytes.wrap(out.toByteArray())));
  }

  /** Returns a copy with added amounts, which overwrite existing ones for the same limits. */
  public MessageContent withLimits(Map<String, Integer> added) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    added.forEach(
        (name, amount) -> {
          ByteArrayOutputStream limit = new ByteArrayOutputStream();
          write(1, Bytes.wrap(name.getBytes(StandardCharsets.UTF_8)), limit);
          limit.write(2 << 3 | FieldScanner.VARINT);
          writeVarint(amount, limit);
          write(LIMITS, Bytes.wrap(limit.toByteArray()), out);
        });
    return joined(List.of(encoded, Bytes.wrap(out.toByteArray())));
  }

  /** Returns a copy with more headers. They replace those with the same names. */
  public MessageContent withHeaders(Map<String, String> added) {
    return joined(List.of(encoded, of(added, Bytes.EMPTY).encoded));
  }

  /** Returns the same content without its payload, so that the payload can be freed. */
  public MessageContent withoutPayload() {
    return new MessageContent(
        selected(encoded, fields -> fields.number != PAYLOAD).encoded.compact());
  }

  private static MessageContent selected(Bytes message, Predicate<FieldScanner> isSelected) {
    List<Bytes> parts = new ArrayList<>(1);
    FieldScanner fields = new FieldScanner(message);
    int from = -1;
    while (fields.next()) {
      if (isSelected.test(fields)) {
        from = from < 0 ? fields.start : from;
      } else if (from >= 0) {
        parts.add(Bytes.wrap(message.array(), from, fields.start - from));
        from = -1;
      }
    }
    if (from >= 0) {
      parts.add(Bytes.wrap(message.array(), from, fields.end - from));
    }
    return joined(parts);
  }

  private static MessageContent joined(List<Bytes> parts) {
    if (parts.size() == 1) {
      return new MessageContent(parts.getFirst());
    }
    ByteBuffer joined = ByteBuffer.allocate(parts.stream().mapToInt(Bytes::size).sum());
    parts.forEach(part -> joined.put(part.array(), part.offset(), part.size()));
    return new MessageContent(Bytes.wrap(joined.array()));
  }

  private static void write(int field, Bytes content, ByteArrayOutputStream out) {
    writeVarint(field << 3 | FieldScanner.LENGTH_PREFIXED, out);
    writeVarint(content.size(), out);
    out.write(content.array(), content.offset(), content.size());
  }

  private static void writeVarint(int unsigned, ByteArrayOutputStream out) {
    int rest = unsigned;
    while ((rest & ~0x7F) != 0) {
      out.write(rest | 0x80);
      rest >>>= 7;
    }
    out.write(rest);
  }

  /** Reads the fields of a valid protobuf message, one after the other. */
  private static final class FieldScanner {

    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_PREFIXED = 2;
    private static final int FIXED_32 = 5;

    private final byte[] array;
    private final int end;

    /** Where the next field starts. */
    private int at;

    /** Where the current field starts. */
    private int start;

    /** Number of the current field. */
    private int number;

    /** Wire type of the current field. */
    private int type;

    /** Value of the current field if it is a varint. */
    private int value;

    /** Where the text, bytes or message in the current field start; -1 if it is a number. */
    private int contentStart;

    FieldScanner(Bytes message) {
      array = message.array();
      at = message.offset();
      end = at + message.size();
    }

    /** Moves to the next field. Returns false if there is none. */
    boolean next() {
      if (at == end) {
        return false;
      }
      start = at;
      contentStart = -1;
      int tag = varint();
      number = tag >>> 3;
      type = tag & 7;
      switch (type) {
        case VARINT -> value = varint();
        case FIXED_64 -> at += Long.BYTES;
        case LENGTH_PREFIXED -> {
          int length = varint();
          contentStart = at;
          at += length;
        }
        case FIXED_32 -> at += Integer.BYTES;
        default -> throw new IllegalArgumentException("Protobuf groups are not supported");
      }
      return true;
    }

    /**
     * Whether the current field has this number, and contains text, bytes or a message. Protobuf
     * treats a field of another type like an unknown one, so requests may contain such fields.
     */
    boolean isContent(int expectedNumber) {
      return number == expectedNumber && contentStart >= 0;
    }

    boolean isVarint(int expectedNumber) {
      return number == expectedNumber && type == VARINT;
    }

    Bytes content() {
      return Bytes.wrap(array, contentStart, at - contentStart);
    }

    String text() {
      return new String(array, contentStart, at - contentStart, StandardCharsets.UTF_8);
    }

    /** Reads a number. Only its lower 32 bits are needed. */
    private int varint() {
      int result = 0;
      int shift = 0;
      byte next;
      do {
        next = array[at++];
        result |= shift < Integer.SIZE ? (next & 0x7F) << shift : 0;
        shift += 7;
      } while (next < 0);
      return result;
    }
  }
}
