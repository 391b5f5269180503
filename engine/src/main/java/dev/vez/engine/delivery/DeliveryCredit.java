package dev.vez.engine.delivery;

import dev.vez.ports.delivery.Delivery;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Credit of one consumer: how many deliveries it may have received in total since it was attached.
 * The consumer grants it, but only some of it is passed on in advance of the transport: the larger
 * the messages, the fewer. This bounds the bytes that wait for the transport. A limit on messages
 * in flight may lower it further. May be used by any thread.
 */
final class DeliveryCredit {

  /** Maximum number of messages that wait for the transport. */
  static final int AHEAD_MAX = 1_024;

  /** Messages for a consumer whose speed is not known yet. */
  private static final int PACE_FIRST = 100;

  /** Messages for a consumer that works on one whose lease has expired. */
  private static final int PACE_STUCK = 1;

  /** Messages for a slow consumer. It may have many handlers. */
  private static final int PACE_MIN = 10;

  /** Approximate maximum size of the messages that wait for the transport. */
  static final long AHEAD_BYTES = 8 << 20;

  /**
   * Greater than any number of messages, and small enough that adding two of them does not
   * overflow.
   */
  private static final long CREDIT_MAX = Long.MAX_VALUE / 2;

  private final AtomicLong granted;

  /** Deliveries that the transport has sent, or that were dropped. */
  private final AtomicLong done = new AtomicLong();

  /** Maximum number of messages in flight, 0 for no limit. */
  private final int maxInFlight;

  /**
   * How many messages a consumer without credit of its own gets at once: about as many as it
   * settles in half of their leases. Only written by the group thread.
   */
  private volatile int pace = PACE_FIRST;

  /** Whether {@link #pace} applies. */
  private final boolean isPaced;

  // Only written by the group thread.
  private volatile long leased;
  private volatile long ended;

  /** Highest total that was proposed to the group. Only written by the group thread. */
  private volatile long proposed;

  /**
   * Average size of a message, weighted towards recent ones. Only written by the delivery thread.
   */
  private volatile long messageBytes = AHEAD_BYTES / AHEAD_MAX;

  /**
   * @param credit initial credit of the consumer
   * @param maxInFlight maximum number of messages in flight, 0 for no limit
   * @param isPaced whether the consumer should get no more messages than it can settle in time;
   *     then there is no other limit
   */
  DeliveryCredit(long credit, int maxInFlight, boolean isPaced) {
    this.isPaced = isPaced;
    granted = new AtomicLong(Math.min(credit, CREDIT_MAX));
    this.maxInFlight = maxInFlight;
  }

  /** Adds credit for more messages. */
  void grant(long messages) {
    // Limits the sum, because a client may send any number.
    granted.accumulateAndGet(
        messages, (sum, more) -> Math.min(CREDIT_MAX, sum + Math.min(more, CREDIT_MAX)));
  }

  /** Called when the transport has sent deliveries. */
  void sent(int count) {
    done.addAndGet(count);
  }

  /** Returns the credit of a delivery that is not sent. */
  void dropped() {
    grant(1);
    done.incrementAndGet();
  }

  /** Raises the proposed total to the current one. It never decreases. */
  void raise() {
    proposed = Math.max(proposed, total(done.get()));
  }

  /** The proposed total. */
  long proposed() {
    return proposed;
  }

  /** Whether the group should get more credit. It gets more when half of it is used. */
  boolean isRaiseDue() {
    long doneNow = done.get();
    long total = total(doneNow);
    long added = total - proposed;
    return added > 0 && added >= (total - doneNow) / 2;
  }

  private long total(long doneNow) {
    long ahead = Math.clamp(AHEAD_BYTES / messageBytes, 1, AHEAD_MAX);
    long total = Math.min(granted.get(), doneNow + ahead);
    int max = isPaced ? pace : maxInFlight;
    return max == 0 ? total : Math.min(total, ended + max);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate")
  void leaseBegun() {
    leased++;
  }

  /** Called when a lease has ended that must be tracked. */
  @SuppressWarnings("NonAtomicVolatileUpdate")
  void leaseEnded() {
    ended++;
  }

  /** Called when the consumer has settled a message, in half of its lease or later. */
  void settled(boolean isFast) {
    pace = Math.clamp(pace + (isFast ? 1L : -1L), PACE_MIN, AHEAD_MAX);
  }

  /**
   * Called when the lease of a message has expired on which the consumer was working. Until it
   * settles something, it gets one message at a time, because others would only wait there.
   */
  void expired() {
    pace = PACE_STUCK;
  }

  /** Number of leases that have not ended, if they are tracked. */
  long inFlight() {
    return leased - ended;
  }

  /** Number of leases that the transport has not sent yet, at most {@link #AHEAD_MAX}. */
  int unsent() {
    return Math.clamp(leased - done.get(), 0, AHEAD_MAX);
  }

  /** Called when a delivery is passed to the transport. */
  void delivered(Delivery delivery) {
    // A larger message raises the average at once; smaller ones lower it slowly.
    long size = delivery.bytes();
    messageBytes = Math.max(size, messageBytes - (messageBytes - size) / 16);
  }
}
