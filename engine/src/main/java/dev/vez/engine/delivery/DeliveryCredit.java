package dev.vez.engine.delivery;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Credit of one consumer: how many deliveries it may have received in total since it was attached.
 * The consumer grants credit, but the group gets only a window ahead of what the transport has
 * sent; larger messages shrink the window. This bounds the bytes that wait for the transport. A
 * {@link LeaseLimit} may lower the credit further.
 *
 * <p>Thread-safe, so that the transport wakes the group thread only when a raise is due, and not
 * for each message.
 */
final class DeliveryCredit {

  /** Maximum number of messages that wait for the transport. */
  static final int AHEAD_MAX = 1_024;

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

  /** Whether the group thread knows that a raise is due, or will learn it. */
  private final AtomicBoolean isRaiseRequested = new AtomicBoolean(true);

  /** The total that the lease limit allows. Only written by the group thread. */
  private volatile long limit;

  /** Highest total that was proposed to the group. Only written by the group thread. */
  private volatile long proposed;

  /**
   * Average size of a message, weighted towards recent ones. Only written by the delivery thread.
   */
  private volatile long messageBytes = AHEAD_BYTES / AHEAD_MAX;

  /**
   * @param credit initial credit of the consumer
   */
  DeliveryCredit(long credit) {
    granted = new AtomicLong(Math.min(credit, CREDIT_MAX));
  }

  /** Adds credit for more messages. */
  void grant(long messages) {
    // Limits the sum, because a client may send any number.
    granted.accumulateAndGet(
        messages, (sum, more) -> Math.min(CREDIT_MAX, sum + Math.min(more, CREDIT_MAX)));
  }

  /** Called when a delivery of this size is passed to the transport. */
  void delivered(int bytes) {
    // A larger message raises the average at once; smaller ones lower it slowly.
    messageBytes = Math.max(bytes, messageBytes - (messageBytes - bytes) / 16);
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

  /** Number of deliveries that the transport has sent, or that were dropped. */
  long done() {
    return done.get();
  }

  void limitTo(long total) {
    limit = total;
  }

  /** Raises the proposed total to the current one. It never decreases. */
  void raise() {
    proposed = Math.max(proposed, total(done.get()));
  }

  long proposed() {
    return proposed;
  }

  /**
   * Returns true if the group should get more credit, which is when half has been used. Only one
   * caller gets true, until {@link #renewRequest}.
   */
  boolean requestRaise() {
    long doneNow = done.get();
    long total = total(doneNow);
    long added = total - proposed;
    return added > 0
        && added >= (total - doneNow) / 2
        && isRaiseRequested.compareAndSet(false, true);
  }

  /** Like {@link #requestRaise}, for the group thread when it is ready for the next raise. */
  boolean renewRequest() {
    isRaiseRequested.set(false);
    return requestRaise();
  }

  private long total(long doneNow) {
    long ahead = Math.clamp(AHEAD_BYTES / messageBytes, 1, AHEAD_MAX);
    return Math.min(Math.min(granted.get(), doneNow + ahead), limit);
  }
}
