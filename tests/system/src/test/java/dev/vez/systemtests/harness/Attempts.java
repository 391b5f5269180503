package dev.vez.systemtests.harness;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Polls a condition that is too expensive for {@code Conditions}, such as a call to a broker. */
public final class Attempts {

  private static final Duration PAUSE_MIN = Duration.ofMillis(10);
  private static final Duration PAUSE_MAX = Duration.ofMillis(200);

  private Attempts() {}

  /**
   * Returns when the attempt has succeeded. Pauses for a tenth of the time that has passed.
   *
   * @param what expected result, for example {@code node 2 to be removed}
   * @throws AssertionError if the attempt does not succeed within {@code limit}
   */
  public static void until(String what, Duration limit, BooleanSupplier attempt) {
    long start = System.nanoTime();
    while (!attempt.getAsBoolean()) {
      long waited = System.nanoTime() - start;
      if (waited > limit.toNanos()) {
        throw new AssertionError("Waited " + limit + " for " + what);
      }
      Elapse.of(
          Duration.ofNanos(Math.clamp(waited / 10, PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos())));
    }
  }
}
