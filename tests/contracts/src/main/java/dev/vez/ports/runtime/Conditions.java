package dev.vez.ports.runtime;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for conditions that other threads or processes fulfil, so that tests need no sleeps. */
public final class Conditions {

  /** Long enough for a busy machine. */
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private Conditions() {}

  /**
   * Returns when {@code condition} is true.
   *
   * @throws AssertionError after a minute
   */
  public static void await(BooleanSupplier condition) {
    await("the condition to hold", condition);
  }

  /**
   * Returns when {@code condition} is true.
   *
   * @param what description of the condition, for example "the port to open"
   * @throws AssertionError after a minute
   */
  public static void await(String what, BooleanSupplier condition) {
    await(what, LIMIT, condition);
  }

  /**
   * Returns when {@code condition} is true.
   *
   * @param what description of the condition, for example "the port to open"
   * @throws AssertionError after {@code limit}
   */
  public static void await(String what, Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("Waited " + limit + " for " + what);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
