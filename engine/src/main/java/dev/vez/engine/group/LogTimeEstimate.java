package dev.vez.engine.group;

import dev.vez.ports.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the log time between entries, so that a new leader can continue where the last one
 * stopped. The estimate advances with the monotonic clock, and never reads the wall clock.
 *
 * <p>An entry is applied at its log time or later, so any entry can raise the estimate. But after a
 * node has been down or disconnected, it applies old entries, and does not know how old. So entries
 * lower the estimate only once log time has kept pace with the monotonic clock for {@link
 * #PERIOD_NANOS}.
 *
 * <p>Not thread-safe.
 */
final class LogTimeEstimate {

  static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Normal lag, caused by entries waiting for disks and CPUs. */
  private static final long TOLERANCE_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** Synchronized clocks drift by less than 1/N of the elapsed time. */
  private static final long DRIFT = 1 << 13;

  private final Clock clock;
  private @Nullable LogClock estimate;

  /** An entry that was applied in time, as far as this node knows. */
  private long baseMicros = Long.MIN_VALUE / 2;

  private long baseNanos;

  /** Whether the last entry was late. */
  private boolean isLate;

  private long lateSinceNanos;

  LogTimeEstimate(Clock clock) {
    this.clock = clock;
  }

  /**
   * Compares an entry with the clock.
   *
   * @param logMicros log time after the entry
   */
  void applied(long logMicros) {
    raiseTo(logMicros);
    long now = clock.monotonicNanos();
    long elapsedNanos = now - baseNanos;
    long driftMicros = TimeUnit.NANOSECONDS.toMicros(elapsedNanos) / DRIFT;
    long expected = expectedMicros(now);
    long aheadMicros = logMicros - expected;
    boolean wasLate = isLate;
    isLate = aheadMicros < -TOLERANCE_MICROS - driftMicros;
    if (isLate && !wasLate) {
      lateSinceNanos = now;
    }
    if (aheadMicros > TOLERANCE_MICROS + driftMicros
        || (isLate && now - lateSinceNanos >= PERIOD_NANOS)) {
      // The last entries were old, or the leader's clock has stopped for a while.
      isLate = false;
      baseMicros = logMicros;
      baseNanos = now;
    } else if (!isLate && elapsedNanos >= PERIOD_NANOS) {
      // This entry may have waited longer than the last one.
      baseMicros = Math.max(logMicros, expected - driftMicros);
      baseNanos = now;
      // An estimate that is only slightly ahead is more accurate, because each entry takes some
      // time.
      if (nowMicros() - baseMicros > TOLERANCE_MICROS) {
        estimate = new LogClock(clock, baseMicros);
      }
    }
  }

  private long expectedMicros(long now) {
    return baseMicros + TimeUnit.NANOSECONDS.toMicros(now - baseNanos);
  }

  /** Whether there is an estimate yet. */
  boolean isKnown() {
    return estimate != null;
  }

  /** Returns the current log time in microseconds since the epoch; 0 if it is unknown. */
  long nowMicros() {
    return estimate == null ? 0 : estimate.nowMicros();
  }

  /** Records a lower bound for the current log time. */
  void raiseTo(long logMicros) {
    if (logMicros > nowMicros()) {
      estimate = new LogClock(clock, logMicros);
    }
  }
}
