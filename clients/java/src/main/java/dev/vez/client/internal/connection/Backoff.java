package dev.vez.client.internal.connection;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Exponential backoff with jitter between connection attempts, so that clients do not all reconnect
 * at the same time. Not thread-safe.
 */
public final class Backoff {

  private static final long INITIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The broker keeps the messages of a lost consumer for at least 10 seconds. */
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  private long nextNanos = INITIAL_NANOS;
  private boolean hasJustReachedMax;

  /**
   * Returns the next delay in nanoseconds: a random value between half of the current delay and all
   * of it.
   */
  public long next() {
    long nanos = nextNanos;
    nextNanos = Math.min(MAX_NANOS, nanos * 2);
    hasJustReachedMax = nanos < MAX_NANOS && nextNanos == MAX_NANOS;
    return nanos / 2 + ThreadLocalRandom.current().nextLong(nanos / 2 + 1);
  }

  /** Whether the next delay is the longest for the first time, so that a person should know. */
  public boolean hasJustReachedMax() {
    return hasJustReachedMax;
  }

  /** Starts again with the shortest delay. Called when the broker was reached. */
  public void reset() {
    nextNanos = INITIAL_NANOS;
  }
}
