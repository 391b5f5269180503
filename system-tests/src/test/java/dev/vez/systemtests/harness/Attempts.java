package dev.vez.systemtests.harness;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Retries an action with pauses. */
public final class Attempts {

  private static final Duration PAUSE = Duration.ofMillis(200);

  private Attempts() {}

  /**
   * Returns when the action has succeeded.
   *
   * @param what expected result, for example {@code node 2 to be removed}
   * @throws AssertionError if the action does not succeed within {@code limit}
   */
  public static void until(String what, Duration limit, BooleanSupplier attempt) {
    long end = System.nanoTime() + limit.toNanos();
    while (!attempt.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError("Waited " + limit + " for " + what);
      }
      Elapse.of(PAUSE);
    }
  }
}
