package dev.vez.engine.group;

import dev.vez.ports.runtime.Timers;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long commands have lingered to share an entry with a later command. Only used on the
 * group thread.
 */
final class CommandDelay {

  private static final long NONE = -1;

  private final LogClock logClock;
  private final Timers timers;
  private final long maxMicros;
  private final Runnable onEnd;
  private long sinceMicros = NONE;
  private boolean isArmed;

  /**
   * @param maxMillis maximum delay, 0 for none
   * @param onEnd called on any thread when the maximum may have passed
   */
  CommandDelay(LogClock logClock, Timers timers, long maxMillis, Runnable onEnd) {
    this.logClock = logClock;
    this.timers = timers;
    this.maxMicros = TimeUnit.MILLISECONDS.toMicros(maxMillis);
    this.onEnd = onEnd;
  }

  boolean isAllowed() {
    return maxMicros > 0;
  }

  /** Begins the delay, unless it has begun. Returns false if the maximum has passed. */
  boolean lasts() {
    long nowMicros = logClock.nowMicros();
    if (sinceMicros == NONE) {
      sinceMicros = nowMicros;
    }
    long leftMicros = sinceMicros + maxMicros - nowMicros;
    if (leftMicros <= 0) {
      return false;
    }
    if (!isArmed) {
      // Not cancelled when the delay ends early, because the next one may need it.
      isArmed = true;
      timers.schedule(TimeUnit.MICROSECONDS.toNanos(leftMicros), onEnd);
    }
    return true;
  }

  /** Must be called after {@code onEnd} has run. */
  void fired() {
    isArmed = false;
  }

  /** Ends the delay, because nothing waits any more. */
  void end() {
    sinceMicros = NONE;
  }
}
