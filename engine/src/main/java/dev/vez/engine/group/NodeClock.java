package dev.vez.engine.group;

import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.ClockOffsetStore;
import dev.vez.ports.telemetry.LogThrottle;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries log time across restarts, so that downtime counts but wall-clock steps during a run do
 * not. The node saves its clock offset (wall clock minus log time) whenever it changes, and starts
 * with the wall clock minus the saved offset. Without a saved offset, it continues from the log.
 * Not thread-safe.
 */
final class NodeClock {

  /** Smaller changes of the offset are noise, and are not recorded. */
  static final long PRECISION_MILLIS = 50;

  private static final Logger LOG = LoggerFactory.getLogger(NodeClock.class);

  /** Smaller steps are not logged. */
  private static final long LOGGED_STEP_MILLIS_MIN = 1_000;

  /** A clock that has fallen this far behind during downtime is assumed to be wrong. */
  private static final long BEHIND_MILLIS_MIN = 60_000;

  private final Clock clock;
  private final ClockOffsetStore store;
  private final LogTimeEstimate estimate;
  private final LogThrottle stepWarnings = new LogThrottle();
  private final LogThrottle saveWarnings = new LogThrottle();
  private OptionalLong saved = OptionalLong.empty();
  private boolean isSaveFailing;
  private boolean hasStepped;

  /** The wall clock minus the monotonic clock. Only a step changes it. */
  private long originMillis;

  NodeClock(Clock clock, ClockOffsetStore store) {
    this.clock = clock;
    this.store = store;
    estimate = new LogTimeEstimate(clock);
  }

  /** Continues log time from the saved offset. Call this once, before any other method. */
  void start() {
    saved = store.load();
    originMillis = readOriginMillis();
    saved.ifPresent(
        offset -> estimate.raiseTo(TimeUnit.MILLISECONDS.toMicros(clock.wallMillis() - offset)));
  }

  /** Notes the log time of a recovered store or an installed snapshot; 0 if it is empty. */
  void recovered(long logMicros) {
    estimate.raiseTo(logMicros);
  }

  /** Notes the log time after an entry of another leader; 0 if the log has no time yet. */
  void followed(long logMicros) {
    if (logMicros > 0) {
      estimate.applied(logMicros);
    }
  }

  /**
   * Returns the clock for a term that this node leads. The first leader starts with its wall clock.
   *
   * @param logMicros log time after the last entry
   */
  LogClock lead(long logMicros) {
    estimate.raiseTo(logMicros);
    if (!estimate.isKnown()) {
      estimate.raiseTo(TimeUnit.MILLISECONDS.toMicros(clock.wallMillis()));
    }
    return new LogClock(clock, estimate.nowMicros());
  }

  /** Returns the wall clock minus log time. Meaningful once this node has led or followed. */
  long offsetMillis() {
    return clock.wallMillis() - TimeUnit.MICROSECONDS.toMillis(estimate.nowMicros());
  }

  /**
   * Saves the offset if the wall clock has stepped, or if none is saved yet. Call this before each
   * entry is written, so that no crash can apply a step to later messages.
   */
  void saveIfStepped() {
    if (detectStep() || (saved.isEmpty() && !isSaveFailing)) {
      saveOffset();
    }
  }

  /** Saves the offset if it has changed for any reason. */
  void saveIfChanged() {
    detectStep();
    saveOffset();
  }

  private boolean detectStep() {
    long stepMillis = readOriginMillis() - originMillis;
    if (Math.abs(stepMillis) < PRECISION_MILLIS) {
      return false;
    }
    // Read again: this thread may have been paused between the two clocks.
    stepMillis = readOriginMillis() - originMillis;
    originMillis += stepMillis;
    hasStepped = true;
    if (Math.abs(stepMillis) >= LOGGED_STEP_MILLIS_MIN) {
      warnOfStep(Duration.ofMillis(stepMillis));
    }
    return true;
  }

  private void warnOfStep(Duration step) {
    stepWarnings.log(
        clock.monotonicNanos(),
        suppressed ->
            LOG.warn(
                "This machine's clock stepped {} by {} s, perhaps after a suspend. Delays, leases"
                    + " and expiry are unaffected ({} similar warnings suppressed)",
                step.isNegative() ? "back" : "forward",
                step.abs().plusMillis(500).toSeconds(),
                suppressed));
  }

  private void saveOffset() {
    long offset = offsetMillis();
    if (!estimate.isKnown()
        || (saved.isPresent() && Math.abs(offset - saved.getAsLong()) < PRECISION_MILLIS)) {
      return;
    }
    // The node has started with a clock that is behind. If it saved that offset, correcting the
    // clock before the next start would count as downtime.
    if (!hasStepped && saved.isPresent() && saved.getAsLong() - offset >= BEHIND_MILLIS_MIN) {
      return;
    }
    try {
      store.save(offset);
      saved = OptionalLong.of(offset);
      isSaveFailing = false;
    } catch (UncheckedIOException failure) {
      isSaveFailing = true;
      saveWarnings.log(
          clock.monotonicNanos(),
          suppressed ->
              LOG.warn(
                  "Cannot save the clock offset; will retry. A restart would miscalculate the"
                      + " downtime; check the disk ({} similar warnings suppressed)",
                  suppressed,
                  failure));
    }
  }

  private long readOriginMillis() {
    return clock.wallMillis() - TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
  }
}
