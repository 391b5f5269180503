package dev.vez.engine.cluster.membership;

import dev.vez.ports.runtime.Clock;

/** Measures how long a condition has held at every check. Not thread-safe. */
public final class Streak {

  private final Clock clock;
  private boolean isRunning;
  private long startNanos;

  public Streak(Clock clock) {
    this.clock = clock;
  }

  /** Records a check, and returns whether the condition has now held for at least {@code nanos}. */
  public boolean hasLasted(boolean holds, long nanos) {
    long nowNanos = clock.monotonicNanos();
    if (!isRunning) {
      startNanos = nowNanos;
    }
    isRunning = holds;
    return holds && nowNanos - startNanos >= nanos;
  }

  /** Ends the streak. */
  public void reset() {
    isRunning = false;
  }
}
