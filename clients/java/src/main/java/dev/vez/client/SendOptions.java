package dev.vez.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * When a message is delivered, and how the broker recognizes it.
 *
 * <pre>{@code
 * SendOptions reminder =
 *     SendOptions.DEFAULT.withDelay(Duration.ofHours(2)).withName("acme/invoice-42");
 * }</pre>
 *
 * @param idempotencyKey lets the broker detect duplicates, at most 128 bytes of UTF-8; empty for
 *     none, or for one that the producer generates ({@link ProducerOptions#withIdempotency})
 * @param delay how long the message waits before it can be delivered, up to ten years; a negative
 *     delay counts as zero
 * @param deliverAt when it can be delivered, by the clock of this machine; null to use {@code
 *     delay}. A time in the past means now. If the message is sent again, the remaining time is
 *     calculated again
 * @param ttl for how long it can be delivered after that, up to ten years; zero for ever. An
 *     expired message is removed
 * @param name a name for replacing and cancelling the message, at most 128 bytes of UTF-8; empty
 *     for none. It is unique in the queue, so include the tenant. If a message with this name
 *     waits, the new one replaces it
 * @param maxDelay with a name: however often messages replace each other, the delay ends at the
 *     latest this long after the first of them was accepted; zero for no limit
 */
public record SendOptions(
    String idempotencyKey,
    Duration delay,
    @Nullable Instant deliverAt,
    Duration ttl,
    String name,
    Duration maxDelay) {

  private static final Duration TEN_YEARS = Duration.ofDays(3_650);

  /** Delivered as soon as possible, without an expiry, a name or an idempotency key. */
  public static final SendOptions DEFAULT =
      new SendOptions("", Duration.ZERO, null, Duration.ZERO, "", Duration.ZERO);

  public SendOptions {
    Arguments.text("idempotencyKey", idempotencyKey);
    Arguments.text("name", name);
    delay = Objects.requireNonNull(delay, "delay").isNegative() ? Duration.ZERO : delay;
    Arguments.upTo("delay", delay, TEN_YEARS, "ten years");
    Arguments.upTo("ttl", ttl, TEN_YEARS, "ten years");
    Arguments.upTo("maxDelay", maxDelay, TEN_YEARS, "ten years");
    if (deliverAt != null && !delay.isZero()) {
      throw new IllegalArgumentException("Expected either a delay or deliverAt, but got both");
    }
    if (deliverAt != null && deliverAt.isAfter(Instant.now().plus(TEN_YEARS))) {
      throw new IllegalArgumentException(
          "deliverAt: expected a time within ten years, but got " + deliverAt);
    }
  }

  /** Returns a copy with an idempotency key. */
  public SendOptions withIdempotencyKey(String key) {
    return new SendOptions(key, delay, deliverAt, ttl, name, maxDelay);
  }

  /** Returns a copy with a delay. */
  public SendOptions withDelay(Duration duration) {
    return new SendOptions(idempotencyKey, duration, null, ttl, name, maxDelay);
  }

  /** Returns a copy that is delivered at a certain time, or as soon as possible after it. */
  public SendOptions withDeliverAt(Instant time) {
    Objects.requireNonNull(time, "deliverAt");
    return new SendOptions(idempotencyKey, Duration.ZERO, time, ttl, name, maxDelay);
  }

  /** Returns a copy that expires. */
  public SendOptions withTtl(Duration duration) {
    return new SendOptions(idempotencyKey, delay, deliverAt, duration, name, maxDelay);
  }

  /** Returns a copy with a name. */
  public SendOptions withName(String newName) {
    return new SendOptions(idempotencyKey, delay, deliverAt, ttl, newName, maxDelay);
  }

  /** Returns a copy with a maximum delay. */
  public SendOptions withMaxDelay(Duration duration) {
    return new SendOptions(idempotencyKey, delay, deliverAt, ttl, name, duration);
  }

  /** Returns how long a message waits that is sent now, in milliseconds, rounded up. */
  long delayMillis() {
    Instant time = deliverAt;
    Duration left = time == null ? delay : Duration.between(Instant.now(), time);
    return left.isNegative() ? 0 : Arguments.millis(left);
  }
}
