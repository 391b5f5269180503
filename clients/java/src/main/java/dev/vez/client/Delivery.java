package dev.vez.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A message delivered to a consumer of {@link VezClient#subscribe}. It is settled under its lease.
 * So a late ack or nack has no effect if the message has already been delivered to another
 * consumer. Thread-safe.
 */
public final class Delivery {

  private static final int USED_KEYS_MAX = 100;

  /** For all keys together, so that any broker can read the request. */
  private static final int USED_KEY_CHARS_MAX = 16_384;

  private static final long AMOUNT_MAX = 1_000_000_000;
  static final int ERROR_CODE_POINTS_MAX = 1_000;
  private static final Duration LEASE_MAX = Duration.ofHours(12);

  /** Maximum time between extensions, so that nearly all of a long lease is left for a pause. */
  private static final long EXTEND_MILLIS_MAX = 5_000;

  private final Subscriber subscriber;
  private final ReceivedMessage message;
  private final boolean isTimed;
  private final AtomicBoolean settled = new AtomicBoolean();
  private volatile boolean lost;
  private volatile boolean abandoned;

  /** When a handler started to work on the message. */
  private volatile long startedNanos;

  // All fields below are guarded by the subscriber's lock.
  private ByteString lease;
  private long leaseMillis;
  private long receivedNanos;

  /** When the lease expires by this clock, with the latest extension. */
  private long expiryNanos;

  /** When the lease is due for its next automatic extension. */
  private long extendNanos;

  /** When the broker last granted or extended the lease. */
  private long confirmedNanos;

  /** Whether the ack or nack was sent more than once. */
  private boolean isRepeated;

  /** Unlike {@link #settled}, this changes in the same step in which the nack is queued. */
  private boolean isNacked;

  Delivery(Subscriber subscriber, dev.vez.protos.vez.v1.Delivery delivery, long receivedNanos) {
    this.subscriber = subscriber;
    this.message = ReceivedMessage.of(delivery.getMessage());
    this.isTimed = delivery.getTimed();
    this.startedNanos = receivedNanos;
    lease(delivery, receivedNanos);
  }

  /** Replaces the lease by that of a later delivery of the message. */
  void lease(dev.vez.protos.vez.v1.Delivery delivery, long nowNanos) {
    lease = delivery.getLeaseId();
    leaseMillis = delivery.getLeaseMs();
    receivedNanos = nowNanos;
    expiryNanos = nowNanos;
    confirmedNanos = nowNanos;
    lost = false;
    extended(nowNanos, leaseMillis);
  }

  /** Notes an extension, which the broker may still reject. */
  void extended(long nowNanos, long millis) {
    long expiry = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
    expiryNanos = expiry - expiryNanos > 0 ? expiry : expiryNanos;
    // The other half is for delays.
    extendNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.min(millis / 2, EXTEND_MILLIS_MAX));
  }

  /** Notes that the broker has extended the lease. */
  void confirmed(long nowNanos) {
    confirmedNanos = nowNanos;
  }

  /** Notes that the ack or nack is sent again, because the first one was not answered. */
  void repeated() {
    isRepeated = true;
  }

  /**
   * Whether a refused ack or nack only means that an earlier attempt has succeeded: it is a
   * repetition, and the lease cannot have expired yet.
   */
  boolean wasSettledBefore(long nowNanos) {
    return isRepeated && TimeUnit.NANOSECONDS.toMillis(nowNanos - confirmedNanos) < leaseMillis;
  }

  /** Whether the message was delivered again after this time. */
  boolean isLeasedSince(long nanos) {
    return receivedNanos - nanos > 0;
  }

  ByteString lease() {
    return lease;
  }

  /** Returns the message. */
  public ReceivedMessage message() {
    return message;
  }

  /** Acks the message. The broker removes it. */
  public CompletionStage<SettleResult> ack() {
    return settle(Settling.Kind.ACK, "", Map.of());
  }

  /**
   * Acks the message, and reports how much of its throttle keys the work has used, such as tokens
   * of a language model. The broker corrects its limits by the difference to the amounts that the
   * {@code on_enqueue} script has estimated.
   *
   * @param used amounts from 0 to 1,000,000,000, for at most 100 throttle keys of the message. An
   *     invalid report is logged and not sent
   */
  public CompletionStage<SettleResult> done(Map<String, Long> used) {
    return settle(Settling.Kind.DONE, "", used);
  }

  /**
   * Nacks the message after a failed attempt.
   *
   * @param error what went wrong, for the queue's {@code on_failure} script; may be empty. Only its
   *     first 1,000 characters are sent
   */
  public CompletionStage<SettleResult> nack(String error) {
    return nack(error, Map.of());
  }

  /**
   * Nacks the message after a failed attempt, and reports how much of its throttle keys the attempt
   * has used, as {@link #done} does. For example, a call that a provider rejects may have used
   * nothing.
   *
   * @param error what went wrong, for the queue's {@code on_failure} script; may be empty. Only its
   *     first 1,000 characters are sent
   * @param used amounts from 0 to 1,000,000,000, for at most 100 throttle keys of the message. An
   *     invalid report is logged and not sent
   */
  public CompletionStage<SettleResult> nack(String error, Map<String, Long> used) {
    return settle(Settling.Kind.NACK, error, used);
  }

  private CompletionStage<SettleResult> settle(
      Settling.Kind kind, String error, Map<String, Long> used) {
    Objects.requireNonNull(error, "error");
    Map<String, Long> report = Map.of();
    try {
      report = checked(used);
    } catch (IllegalArgumentException | NullPointerException invalid) {
      // An exception would fail the handler, and finished work would run again.
      Warnings.log(
          "Queue %s: the usage of message %s is not reported: %.1000s"
              .formatted(message.queue(), message.id(), invalid.getMessage()));
    }
    settled.set(true);
    return subscriber.settle(settling(kind, error, report));
  }

  /** Returns a copy. The broker would reject an invalid report with the acks of other messages. */
  private static Map<String, Long> checked(Map<String, Long> used) {
    int keyChars = 0;
    for (Map.Entry<String, Long> each : Objects.requireNonNull(used, "used is null").entrySet()) {
      keyChars += Arguments.text("used (a key)", each.getKey()).length();
      Objects.requireNonNull(each.getValue(), "used[" + each.getKey() + "] is null");
    }
    Map<String, Long> copy = Map.copyOf(used);
    if (copy.size() > USED_KEYS_MAX
        || keyChars > USED_KEY_CHARS_MAX
        || copy.containsKey("")
        || copy.values().stream().anyMatch(amount -> amount < 0 || amount > AMOUNT_MAX)) {
      throw new IllegalArgumentException(
          ("used: expected at most %d non-empty keys of %d characters together, with amounts from 0"
                  + " to %d, but got %s")
              .formatted(USED_KEYS_MAX, USED_KEY_CHARS_MAX, AMOUNT_MAX, copy));
    }
    return copy;
  }

  /**
   * Extends the lease.
   *
   * @param duration how long the lease should last from now, 1 millisecond to 12 hours
   * @throws IllegalArgumentException if the duration is out of range
   */
  public CompletionStage<SettleResult> extend(Duration duration) {
    Arguments.positive("duration", duration);
    Arguments.upTo("duration", duration, LEASE_MAX, "12 hours");
    return subscriber.settle(
        new Settling(
            this,
            Settling.Kind.EXTEND,
            "",
            Arguments.millis(duration),
            Map.of(),
            new CompletableFuture<>()));
  }

  /**
   * Whether the broker has reported that the lease is no longer valid. Another consumer may be
   * working on the message. The broker still accepts an ack if nobody else has it.
   */
  public boolean isLost() {
    return lost;
  }

  void nacked() {
    isNacked = true;
  }

  boolean isNacked() {
    return isNacked;
  }

  void lose() {
    lost = true;
  }

  /** Gives the message up unless it is settled, so that it never is. Returns whether it did. */
  boolean abandon() {
    abandoned = isFirstToSettle();
    return abandoned;
  }

  boolean isAbandoned() {
    return abandoned;
  }

  /** Notes that a handler starts to work on the message. */
  void start(long nowNanos) {
    startedNanos = nowNanos;
  }

  /** Returns an ack or nack. It contains the working time if the broker needs it. */
  Settling settling(Settling.Kind kind, String error, Map<String, Long> used) {
    return new Settling(
        this,
        kind == Settling.Kind.ACK && isTimed ? Settling.Kind.DONE : kind,
        error.isEmpty() ? "" : Arguments.sanitized(error, ERROR_CODE_POINTS_MAX),
        // Rounded up: no message is free.
        isTimed ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos) + 1 : 0,
        Map.copyOf(used),
        new CompletableFuture<>());
  }

  /** Marks the message as settled. Returns false if it already was. */
  boolean isFirstToSettle() {
    return settled.compareAndSet(false, true);
  }

  boolean isSettled() {
    return settled.get();
  }

  boolean isExpired(long nowNanos) {
    return nowNanos - expiryNanos >= 0;
  }

  /** Whether the lease is due for an automatic extension. */
  boolean isToBeExtended(long nowNanos, long extendForNanos) {
    return nowNanos - extendNanos >= 0 && nowNanos - receivedNanos < extendForNanos;
  }

  /**
   * Returns how long the lease should last from now: its full time, or what is left of it if it
   * must not be extended any more. Returns 0 or less if nothing is left, or the message is settled.
   */
  long extensionMillis(long nowNanos, long extendForNanos) {
    if (lost || settled.get()) {
      return 0;
    }
    long left = TimeUnit.NANOSECONDS.toMillis(expiryNanos - nowNanos);
    return nowNanos - receivedNanos < extendForNanos ? Math.max(left, leaseMillis) : left;
  }

  /**
   * A settlement to send to the broker.
   *
   * @param error error text of a nack
   * @param millis duration of an extension, or working time, in milliseconds
   * @param used reported amounts by throttle key
   */
  record Settling(
      Delivery delivery,
      Kind kind,
      String error,
      long millis,
      Map<String, Long> used,
      CompletableFuture<SettleResult> answer) {

    /** In the order in which the broker answers the settlements of a request. */
    enum Kind {
      ACK,
      NACK,
      EXTEND,
      /** An ack with a report of the work. */
      DONE
    }

    /** Returns an upper bound of the size on the wire. */
    int bytes() {
      int bytes = 64 + 3 * error.length();
      for (String key : used.keySet()) {
        bytes += 16 + 3 * key.length();
      }
      return bytes;
    }

    boolean isAck() {
      return kind == Kind.ACK || kind == Kind.DONE;
    }
  }
}
