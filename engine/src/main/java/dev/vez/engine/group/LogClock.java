package dev.vez.engine.group;

import dev.vez.ports.runtime.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Log time as the leader computes it. During a term, it advances with the monotonic clock, whatever
 * happens to the wall clock. May be read by any thread.
 */
public final class LogClock {

  private final Clock clock;
  private final long baseMicros;
  private final long baseNanos;

  /**
   * @param nowMicros the current log time
   */
  LogClock(Clock clock, long nowMicros) {
    this.clock = clock;
    this.baseMicros = nowMicros;
    this.baseNanos = clock.monotonicNanos();
  }

  /** Current log time in microseconds since the epoch. */
  public long nowMicros() {
    return baseMicros + TimeUnit.NANOSECONDS.toMicros(clock.monotonicNanos() - baseNanos);
  }
}
