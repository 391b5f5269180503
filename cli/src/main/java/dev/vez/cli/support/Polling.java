package dev.vez.cli.support;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Polls for changes that the broker does not push. */
public final class Polling {

  private static final long INTERVAL_MILLIS = 500;

  private Polling() {}

  /**
   * Checks a condition until it holds.
   *
   * @return false if it still does not hold after {@code seconds}
   */
  public static boolean until(int seconds, BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      pause();
    }
    return true;
  }

  /** Waits for the interval between two checks. */
  public static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure("interrupted while waiting", e);
    }
  }
}
