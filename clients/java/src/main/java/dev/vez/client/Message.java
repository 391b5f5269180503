package dev.vez.client;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.NewMessage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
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
      throw new IllegalArgumentException("payload: expected a payload, but got a Message");
    } else if (payload.getClass().isSynthetic()) { // Jackson would encode it as {}.
      throw new IllegalArgumentException(
          "payload: expected data, but got a lambda. The worker's handler contains the code");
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
    return with(fields.toBuilder().putAllHeaders(Arguments.headers(headers)));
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
      throw new IllegalArgumentException("at: expected a time within ten years, but got " + time);
    }
    return new Message(fields.toBuilder().clearDelayMs(), json, time);
  }

  /**
   * Sets for how long the message can be delivered once its delay has ended: up to ten years, or
   * zero for ever. By default, the queue's {@link Settings#ttl} applies.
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

  private Message with(NewMessage.Builder changed) {
    return new Message(changed, json, deliverAt);
  }

  private static long millis(String name, Duration duration) {
    Arguments.upTo(name, duration, TEN_YEARS, "ten years");
    return Arguments.millis(duration);
  }

  /** Returns the message as it is sent, except for the delay until {@link #deliveryTime}. */
  NewMessage encode(JsonCodec codec) {
    if (json == null) {
      return fields;
    }
    NewMessage.Builder encoded = fields.toBuilder();
    if (fields.getHeadersMap().keySet().stream().noneMatch("content-type"::equalsIgnoreCase)) {
      encoded.putHeaders("content-type", "application/json");
    }
    try {
      return encoded.setPayload(ByteString.copyFrom(codec.encode(json))).build();
    } catch (Exception e) {
      throw new IllegalArgumentException(
          "payload: cannot encode a " + json.getClass().getName() + " as JSON: " + e.getMessage(),
          e);
    }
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
