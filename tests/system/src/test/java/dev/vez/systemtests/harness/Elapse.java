package dev.vez.systemtests.harness;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Lets load run for some time. To wait for an event, use a condition instead. */
public final class Elapse {

  private static final long POLL_NANOS = 1_000_000;

  private Elapse() {}

  /** Returns after {@code length}. */
  public static void of(Duration length) {
    long end = System.nanoTime() + length.toNanos();
    long left = length.toNanos();
    while (left > 0) {
      LockSupport.parkNanos(left);
      left = end - System.nanoTime();
    }
  }

  /** Returns when {@code enough} is true, or after {@code limit} on a slow machine. */
  public static void until(Duration limit, BooleanSupplier enough) {
    long end = System.nanoTime() + limit.toNanos();
    while (!enough.getAsBoolean() && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
