package dev.vez.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Exponential backoff with jitter between connection attempts, so that clients do not all reconnect
 * at the same time. Not thread-safe.
 */
final class Backoff {

  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The broker keeps the messages of a lost consumer for at least 10 seconds. */
  private static final long LAST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private long nextNanos = FIRST_NANOS;
  private boolean hasPeaked;

  /**
   * Returns the next delay in nanoseconds: a random value between half of the current delay and all
   * of it.
   */
  long next() {
    long nanos = nextNanos;
    nextNanos = Math.min(LAST_NANOS, nanos * 2);
    hasPeaked = nanos < LAST_NANOS && nextNanos == LAST_NANOS;
    return nanos / 2 + ThreadLocalRandom.current().nextLong(nanos / 2 + 1);
  }

  /** Whether the next delay is the longest for the first time, so that a person should know. */
  boolean hasPeaked() {
    return hasPeaked;
  }

  /** Starts again with the shortest delay. Called when the broker was reached. */
  void reset() {
    nextNanos = FIRST_NANOS;
  }
}
