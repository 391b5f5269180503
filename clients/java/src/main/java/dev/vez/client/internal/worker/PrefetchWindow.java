package dev.vez.client.internal.worker;

import java.util.concurrent.TimeUnit;

/**
 * Computes how many messages a consumer should prefetch. Messages beyond that would wait in the
 * client, where the broker can no longer distribute them fairly.
 *
 * <p>The window has one message for each handler, and nothing more if a job takes at least ten
 * round trips to the broker. For shorter jobs, it also has as many messages as the handlers process
 * in 10 milliseconds, or in two round trips if that is longer. So slow jobs wait in the broker, and
 * fast handlers never run out of messages. Not thread-safe.
 */
final class PrefetchWindow {

  /** Maximum number of messages that wait for a handler or are being settled. */
  private static final int AHEAD_MAX = 256;

  private static final long HORIZON_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A longer round trip means that the broker is busy, and more credit does not help. */
  private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

  /** With jobs of this many round trips, prefetching would gain at most a tenth in throughput. */
  private static final int SLOW_JOB_ROUND_TRIPS = 10;

  private final int handlers;
  private final int fixed;

  /**
   * Moving average of the time that a handler needs for one message. High until the first
   * measurement.
   */
  private long handlingNanos = TimeUnit.SECONDS.toNanos(1);

  private boolean isHandlingKnown;

  /** Estimate of the round-trip time to the broker, close to the recent minimum; 0 at first. */
  private long roundTripNanos;

  /**
   * @param fixed the fixed prefetch; 0 if it is adaptive
   */
  PrefetchWindow(int handlers, int fixed) {
    this.handlers = handlers;
    this.fixed = fixed;
  }

  /** Records how long a handler needed for a message. */
  void handled(long nanos) {
    if (isHandlingKnown) {
      handlingNanos += (nanos - handlingNanos) / 8;
    } else {
      isHandlingKnown = true;
      handlingNanos = nanos;
    }
  }

  /** Average time that a handler needs for one message; high until the first measurement. */
  long handlingNanos() {
    return handlingNanos;
  }

  /** Records how long the broker took to answer. */
  void answered(long nanos) {
    roundTripNanos =
        roundTripNanos == 0 || nanos < roundTripNanos
            ? nanos
            : roundTripNanos + (nanos - roundTripNanos) / 32;
  }

  /**
   * Returns how many more messages the consumer may ask for.
   *
   * @param ahead messages that wait for a handler, or that the broker may still send
   * @param unsettled messages that handlers have started and not settled
   * @param running handlers that are running, including those that ignore the stop signal
   */
  long room(long ahead, int unsettled, int running) {
    return fixed > 0
        ? fixed - ahead - unsettled
        : Math.min(handlers + AHEAD_MAX - ahead - unsettled, unfinished() - ahead - running);
  }

  /** Messages with which the handlers are busy until the broker delivers the next ones. */
  private long unfinished() {
    long roundTrip = Math.min(roundTripNanos, ROUND_TRIP_NANOS_MAX);
    if (!isHandlingKnown || handlingNanos >= SLOW_JOB_ROUND_TRIPS * roundTrip) {
      return handlers;
    }
    // Two round trips, because credit is granted in steps.
    long horizon = Math.max(HORIZON_NANOS, 2 * roundTrip);
    long ahead = handlers * horizon / Math.max(1, handlingNanos);
    return (long) handlers + Math.max(1, Math.min(ahead, AHEAD_MAX));
  }

  /**
   * Credit to collect before it is granted, while messages are waiting. With half of the window,
   * the broker delivers one half while the handlers work on the other. If the handlers finish the
   * whole window long before the broker can respond, halves would only double the number of
   * requests and log entries.
   */
  long step() {
    if (fixed == 0) {
      return Math.max(1, unfinished() / 2);
    }
    boolean isFinishedSoon = fixed * handlingNanos / handlers < roundTripNanos / 4;
    return isFinishedSoon ? fixed : Math.max(1, fixed / 2);
  }
}
