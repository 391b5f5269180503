package dev.vez.client;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.Repeat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A message to publish. Immutable: each method that sets a field returns a copy.
 *
 * <pre>{@code
 * Message reminder =
 *     Message.of("your trial ends today").tenant("acme").delay(Duration.ofDays(14)).name("trial");
 * }</pre>
 *
 * <p>An argument that is null, out of range or not valid Unicode causes a {@link
 * NullPointerException} or an {@link IllegalArgumentException}. The broker checks sizes.
 */
public final class Message {

  private static final Duration TEN_YEARS = Duration.ofDays(3_650);

  // Limits of the broker.
  private static final int NAME_BYTES_MAX = 128;
  private static final int HEADERS_MAX = 128;
  private static final int LIMITS_MAX = 16;

  private final NewMessage fields;

  /** The payload if it is to be sent as JSON. */
  private final @Nullable Object json;

  private final @Nullable Instant deliverAt;

  private Message(NewMessage.Builder fields, @Nullable Object json, @Nullable Instant deliverAt) {
    this.fields = fields.build();
    this.json = json;
    this.deliverAt = deliverAt;
  }

  /**
   * Creates a message. A {@code byte[]} or {@link ByteBuffer} is copied and sent unchanged, and a
   * string is sent as UTF-8. Any other object is encoded by the client's {@link JsonCodec} when the
   * message is published, and the header {@code content-type} is {@code application/json} unless
   * you set it.
   */
  public static Message of(Object payload) {
    Objects.requireNonNull(payload, "payload");
    NewMessage.Builder fields = NewMessage.newBuilder();
    if (payload instanceof byte[] bytes) {
      fields.setPayload(ByteString.copyFrom(bytes));
    } else if (payload instanceof ByteBuffer buffer) {
      fields.setPayload(ByteString.copyFrom(buffer.duplicate()));
    } else if (payload instanceof ByteString bytes) {
      fields.setPayload(bytes);
    } else if (payload instanceof CharSequence text) {
      fields.setPayload(ByteString.copyFromUtf8(Arguments.text("payload", text.toString())));
    } else if (payload instanceof Message) {
      throw new IllegalArgumentException("payload must not be a Message");
    } else if (payload.getClass().isSynthetic()) { // Jackson would encode it as {}.
      throw new IllegalArgumentException(
          "payload must be data, not a lambda. Put the code in the worker's handler");
    } else {
      return new Message(fields, payload, null);
    }
    return new Message(fields, null, null);
  }

  /** Says whose message it is, in up to 128 bytes. Tenants take turns. By default, it has none. */
  public Message tenant(String tenant) {
    return with(fields.toBuilder().setTenant(Arguments.text("tenant", tenant)));
  }

  /**
   * Says how much the message takes from a shared limit, from 1 to 1,000,000,000. A message can
   * name 16 limits, which the queue's {@link Settings#sharedLimits} must allow.
   */
  public Message limit(String name, long amount) {
    Arguments.range("amount", amount, 1, Arguments.AMOUNT_MAX);
    return with(fields.toBuilder().putLimits(Arguments.limitName("name", name), (int) amount));
  }

  /** Adds a header. */
  public Message header(String name, String value) {
    return headers(
        Map.of(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value")));
  }

  /** Adds headers. A message can have 128. */
  public Message headers(Map<String, String> headers) {
    return Arguments.headers(headers).isEmpty()
        ? this
        : with(fields.toBuilder().putAllHeaders(headers));
  }

  /**
   * Sets an idempotency key of up to 128 bytes. If the tenant has published a message with this key
   * to the queue within the broker's idempotency window, the new message is a {@linkplain
   * Published#isDuplicate duplicate}.
   */
  public Message idempotencyKey(String key) {
    return with(fields.toBuilder().setIdempotencyKey(Arguments.text("idempotencyKey", key)));
  }

  /**
   * Delays the delivery by up to ten years; a negative delay counts as zero. Replaces {@link #at}.
   * By default, the queue's {@link Settings#delay} applies.
   */
  public Message delay(Duration delay) {
    boolean isOverdue = Objects.requireNonNull(delay, "delay").isNegative();
    return new Message(
        fields.toBuilder().setDelayMs(isOverdue ? 0 : millis("delay", delay)), json, null);
  }

  /**
   * Delays the delivery until a time within ten years, by the clock of this machine. A time in the
   * past means now. Replaces {@link #delay}.
   */
  public Message at(Instant time) {
    if (Objects.requireNonNull(time, "at").isAfter(Instant.now().plus(TEN_YEARS))) {
      throw new IllegalArgumentException("at must be within ten years, but is " + time);
    }
    return new Message(fields.toBuilder().clearDelayMs(), json, time);
  }

  /**
   * Sets for how long the message can be delivered once its delay has ended: up to ten years, or
   * zero for no expiry. By default, the queue's {@link Settings#ttl} applies.
   */
  public Message ttl(Duration ttl) {
    return with(fields.toBuilder().setTtlMs(millis("ttl", ttl)));
  }

  /**
   * Sets a name of up to 128 bytes, for {@link VezClient#cancel}. It is unique within the tenant:
   * the message replaces an earlier one with this name that no worker has received.
   */
  public Message name(String name) {
    return with(fields.toBuilder().setName(Arguments.text("name", name)));
  }

  /**
   * For a message with a name: however often messages replace each other, the delay ends at the
   * latest this long after the first of them was accepted. Up to ten years; by default no limit.
   */
  public Message maxDelay(Duration maxDelay) {
    return with(fields.toBuilder().setMaxDelayMs(millis("maxDelay", maxDelay)));
  }

  /**
   * Puts the message into a lane of its tenant, in up to 128 bytes. Lanes take turns, and have the
   * queue's {@link Settings#perLane} limits.
   */
  public Message lane(String lane) {
    return with(fields.toBuilder().setLane(Arguments.text("lane", lane)));
  }

  /**
   * Sets for how long {@link VezClient#lookup} returns the outcome and the result after the job has
   * ended, up to 7 days. Progress also requires it. Without a name and an idempotency key, the
   * message gets a random {@linkplain Published#name name}.
   */
  public Message keep(Duration keep) {
    Arguments.upTo("keep", keep, Duration.ofDays(7), "7 days");
    return with(fields.toBuilder().setKeepMs(Arguments.millis(keep)));
  }

  /**
   * Makes the message a schedule with an interval of at least a second. A schedule needs a name.
   * Replaces {@link #cron}.
   */
  public Message every(Duration interval) {
    return with(
        fields.toBuilder()
            .setRepeat(Repeat.newBuilder().setEveryMs(secondOrMore("every", interval))));
  }

  /**
   * Makes the message a schedule with a cron expression of five fields. A schedule needs a name.
   * Replaces {@link #every}.
   */
  public Message cron(String expression, ZoneId zone) {
    Repeat.Builder repeat = Repeat.newBuilder().setCron(Arguments.text("cron", expression));
    return with(
        fields.toBuilder().setRepeat(repeat.setZone(Objects.requireNonNull(zone, "zone").getId())));
  }

  private static long secondOrMore(String name, Duration duration) {
    if (millis(name, duration) < 1_000) {
      throw new IllegalArgumentException(name + " must be at least 1 second, but is " + duration);
    }
    return millis(name, duration);
  }

  private Message with(NewMessage.Builder changed) {
    return new Message(changed, json, deliverAt);
  }

  private static long millis(String name, Duration duration) {
    Arguments.upTo(name, duration, TEN_YEARS, "ten years");
    return Arguments.millis(duration);
  }

  /** Returns the message as it is sent, except for the delay until {@link #deliveryTime}. */
  NewMessage encode(JsonCodec codec) {
    boolean needsName =
        fields.getName().isEmpty() && (fields.getKeepMs() > 0 || fields.hasRepeat());
    if (json == null && !needsName) {
      return fields;
    }
    NewMessage.Builder encoded = fields.toBuilder();
    if (needsName) {
      if (fields.hasRepeat() || !fields.getIdempotencyKey().isEmpty()) {
        throw new IllegalArgumentException(
            "name is required for a schedule, and for a message with both keep and idempotencyKey");
      }
      encoded.setName(UUID.randomUUID().toString());
    }
    if (json != null) {
      if (fields.getHeadersMap().keySet().stream().noneMatch("content-type"::equalsIgnoreCase)) {
        encoded.putHeaders("content-type", "application/json");
      }
      encoded.setPayload(Arguments.json("payload", json, codec));
    }
    return encoded.build();
  }

  static Message encoded(NewMessage fields) {
    return new Message(fields.toBuilder(), null, null);
  }

  /** Encodes and checks all messages, so that none is sent if one of them is invalid. */
  static List<Message> checked(List<Message> messages, JsonCodec codec) {
    if (messages.size() == 1) {
      return messages; // The broker checks it.
    }
    return List.copyOf(messages).stream()
        .map(each -> new Message(each.checked(codec), null, each.deliverAt))
        .toList();
  }

  private NewMessage.Builder checked(JsonCodec codec) {
    NewMessage encoded = encode(codec);
    checkSize("tenant", "bytes", encoded.getTenantBytes().size(), NAME_BYTES_MAX);
    checkSize("name", "bytes", encoded.getNameBytes().size(), NAME_BYTES_MAX);
    checkSize("lane", "bytes", encoded.getLaneBytes().size(), NAME_BYTES_MAX);
    checkSize("idempotencyKey", "bytes", encoded.getIdempotencyKeyBytes().size(), NAME_BYTES_MAX);
    checkSize("headers", "entries", encoded.getHeadersCount(), HEADERS_MAX);
    checkSize("limits", "entries", encoded.getLimitsCount(), LIMITS_MAX);
    return encoded.toBuilder();
  }

  private static void checkSize(String name, String unit, int size, int max) {
    if (size > max) {
      throw Failures.invalid(
          "%s must have at most %d %s, but has %d".formatted(name, max, unit, size));
    }
  }

  /** Returns the message as it is sent by a job or in a batch, which determine its tenant. */
  NewMessage.Builder within(String tenant, JsonCodec codec) {
    if (!fields.getTenant().isEmpty() && !fields.getTenant().equals(tenant)) {
      throw new IllegalArgumentException(
          "tenant must be \"%s\", the tenant of the job or batch, but is \"%s\""
              .formatted(tenant, fields.getTenant()));
    }
    Message now = deliverAt == null ? this : delay(Duration.between(Instant.now(), deliverAt));
    return now.checked(codec).setTenant(tenant);
  }

  /** Returns a copy that opens a batch. */
  Message followUp(Duration timeout) {
    if (!fields.getIdempotencyKey().isEmpty() || deliverAt != null) {
      throw new IllegalArgumentException(
          "followUp cannot set idempotencyKey or at. Use name, so that a new batch replaces the"
              + " old one");
    }
    String name = fields.getName().isEmpty() ? UUID.randomUUID().toString() : fields.getName();
    return with(
        fields.toBuilder().setName(name).setBatchTimeoutMs(secondOrMore("timeout", timeout)));
  }

  boolean hasNameOrKey() {
    return !fields.getName().isEmpty() || !fields.getIdempotencyKey().isEmpty();
  }

  String tenantName() {
    return fields.getTenant();
  }

  @Nullable Instant deliveryTime() {
    return deliverAt;
  }

  /** Messages are equal if all their fields are. Payloads that are objects use their equals. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Message that
        && fields.equals(that.fields)
        && Objects.equals(json, that.json)
        && Objects.equals(deliverAt, that.deliverAt);
  }

  @Override
  public int hashCode() {
    return Objects.hash(fields, json, deliverAt);
  }

  /** Describes all fields, including the payload. */
  @Override
  public String toString() {
    return "Message[%s%s%s]"
        .formatted(
            json == null ? "" : json + " ",
            deliverAt == null ? "" : "at " + deliverAt + " ",
            fields.toString().strip().replaceAll("\\s*\n\\s*", " "));
  }
}
