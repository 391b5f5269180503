package dev.vez.engine.activity;

import dev.vez.domain.queue.stats.ActivityListener.Event;
import dev.vez.ports.api.Rates;
import dev.vez.ports.api.Rates.Estimate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the events of a queue or tenant in the last 3 minutes, and derives rates and estimates.
 * Its size is fixed. All times are log times in milliseconds. Not thread-safe.
 */
final class ActivityMeter {

  private static final long PERIOD_MILLIS = 5_000;
  private static final int PERIODS = 36;
  private static final int PERIODS_PER_MINUTE = 12;
  static final long WINDOW_MILLIS = PERIODS * PERIOD_MILLIS;

  /** Index, after the event counts, of a period's first backlog sample plus 1; 0 if none. */
  private static final int BACKLOG = Event.values().length;

  private static final int SERIES = BACKLOG + 1;

  /** With fewer starts in the last minute, trends and estimates use the whole window. */
  private static final int STARTS_MIN = 30;

  /** Minimum number of events for a trend or an estimate. */
  private static final int EVENTS_MIN = 3;

  private static final int FAILURES_MIN = 5;

  private final int[] counts;
  private final long sinceMillis;
  private long period;

  /**
   * One bit for each of the last 64 attempts, set if it has failed. A rate would forget failures
   * while all messages wait for their next retry.
   */
  private long outcomes;

  private int attempts;
  private long failingSinceMillis = -1;
  private long lastFailureMillis = -1;

  ActivityMeter(long nowMillis) {
    counts = new int[(PERIODS + 1) * SERIES];
    sinceMillis = nowMillis;
    period = nowMillis / PERIOD_MILLIS;
  }

  /** Copies a meter, and moves the copy to the current time. Only copies are read. */
  ActivityMeter(ActivityMeter original, long nowMillis) {
    counts = original.counts.clone();
    sinceMillis = original.sinceMillis;
    period = original.period;
    outcomes = original.outcomes;
    attempts = original.attempts;
    failingSinceMillis = original.failingSinceMillis;
    lastFailureMillis = original.lastFailureMillis;
    advance(nowMillis);
  }

  void count(Event event, long backlog, long nowMillis) {
    advance(nowMillis);
    if (hasRecovered(nowMillis)) {
      outcomes = 0;
      attempts = 0;
      failingSinceMillis = -1;
    }
    int slot = slot(period);
    counts[slot + series(event)]++;
    if (counts[slot + BACKLOG] == 0) {
      counts[slot + BACKLOG] = Math.clamp(backlog + 1, 1, Integer.MAX_VALUE);
    }
    if (event == Event.SUCCEEDED || event == Event.FAILED) {
      recordOutcome(event == Event.FAILED, nowMillis);
    }
  }

  private void recordOutcome(boolean hasFailed, long nowMillis) {
    outcomes = outcomes << 1 | (hasFailed ? 1 : 0);
    attempts = Math.min(attempts + 1, Long.SIZE);
    lastFailureMillis = hasFailed ? nowMillis : lastFailureMillis;
    // Failing begins above one half and ends below one quarter, so that it does not flap.
    if (4 * failures() < attempts) {
      failingSinceMillis = -1;
    } else if (failingSinceMillis < 0 && failures() >= FAILURES_MIN && 2 * failures() > attempts) {
      failingSinceMillis = nowMillis;
    }
  }

  /** With little traffic, successes could take days to displace the old failures. */
  private boolean hasRecovered(long nowMillis) {
    return outcomes != 0 && (outcomes & 1) == 0 && hasNoRecentFailure(nowMillis);
  }

  private boolean hasNoRecentFailure(long nowMillis) {
    return nowMillis - lastFailureMillis > WINDOW_MILLIS;
  }

  private void advance(long nowMillis) {
    long now = nowMillis / PERIOD_MILLIS;
    for (period = Math.max(period, now - PERIODS - 1); period < now; period++) {
      Arrays.fill(counts, slot(period + 1), slot(period + 1) + SERIES, 0);
    }
  }

  boolean isIdle(long nowMillis) {
    return nowMillis / PERIOD_MILLIS - period > PERIODS;
  }

  /** Returns how many of the last 64 attempts have failed. */
  int failures() {
    return Long.bitCount(outcomes);
  }

  long failuresInLastMinute() {
    return sum(Event.FAILED, period - PERIODS_PER_MINUTE);
  }

  /** Returns the number of attempts that {@link #failures} covers. */
  int attempts() {
    return attempts;
  }

  /**
   * Returns how long most attempts have been failing; -1 if they are not, or the failures are
   * stale.
   */
  long failingMillis(long backlog, long nowMillis) {
    return failingSinceMillis < 0
            || hasRecovered(nowMillis)
            || (backlog == 0 && hasNoRecentFailure(nowMillis))
        ? -1
        : nowMillis - failingSinceMillis;
  }

  /**
   * Returns the time since the last such event, to within one period; -1 if there was none lately.
   */
  long millisSince(Event event) {
    for (long each = period; each >= period - PERIODS; each--) {
      if (at(each, series(event)) > 0) {
        return Math.max(0, period - each - 1) * PERIOD_MILLIS;
      }
    }
    return -1;
  }

  /**
   * @param backlog the current number of pending and retrying messages
   * @param isDelivering whether a shrinking backlog can be expected to shrink further
   */
  Rates rates(long backlog, boolean isDelivering, long nowMillis) {
    List<Rates.Period> history = new ArrayList<>();
    long first = Math.max(sinceMillis / PERIOD_MILLIS, period - PERIODS);
    for (long each = first; each < period; each++) {
      history.add(
          new Rates.Period(
              at(each, series(Event.PUBLISHED)),
              at(each, series(Event.SUCCEEDED)),
              at(each, series(Event.FAILED))));
    }
    boolean isEmpty = history.stream().allMatch(new Rates.Period(0, 0, 0)::equals);
    Trend trend = backlog == 0 ? Trend.STEADY : trend(backlog, nowMillis);
    long from = period - PERIODS_PER_MINUTE;
    return new Rates(
        perSecond(Event.PUBLISHED, from, nowMillis),
        perSecond(Event.SUCCEEDED, from, nowMillis),
        perSecond(Event.FAILED, from, nowMillis),
        trend.perSecond,
        trend.change < 0 && isDelivering ? around(backlog / -trend.perSecond, -trend.change) : null,
        isEmpty ? List.of() : history);
  }

  private record Trend(long change, double perSecond) {
    static final Trend STEADY = new Trend(0, 0);
  }

  /**
   * A backlog shrinks if it is clearly below its recent peak, so a burst that is being worked off
   * does not count as growth. Otherwise it grows if it is clearly above its first sample.
   */
  private Trend trend(long backlog, long nowMillis) {
    long first = -1;
    long peak = -1;
    for (long each = windowStart(); each <= period; each++) {
      if (at(each, BACKLOG) > 0) {
        first = first < 0 ? each : first;
        peak = peak < 0 || at(each, BACKLOG) >= at(peak, BACKLOG) ? each : peak;
      }
    }
    if (first < 0) {
      return Trend.STEADY;
    }
    Trend sincePeak = trendSince(peak, backlog, Event.PUBLISHED, nowMillis);
    return sincePeak.change < 0 ? sincePeak : trendSince(first, backlog, Event.STARTED, nowMillis);
  }

  /**
   * @param noise the event whose count determines the random variation of the backlog
   */
  private Trend trendSince(long from, long backlog, Event noise, long nowMillis) {
    long change = backlog - (at(from, BACKLOG) - 1);
    boolean isClear = Math.abs(change) >= EVENTS_MIN + 2 * Math.sqrt((double) sum(noise, from));
    return isClear && from < period
        ? new Trend(change, change / seconds(from, nowMillis))
        : Trend.STEADY;
  }

  /**
   * Estimates when the last pending message will start. Returns null if there is too little data.
   *
   * @param waitedMillis how long there has been a continuous backlog. Before that, the number of
   *     starts reflected demand rather than capacity
   */
  @Nullable Estimate lastStart(long pending, long waitedMillis, long nowMillis) {
    long from = Math.max(windowStart(), (nowMillis - waitedMillis) / PERIOD_MILLIS);
    while (from < period && at(from, series(Event.STARTED)) == 0) {
      from++;
    }
    from++; // The first starts fill idle workers and use up bursts, so they are not typical.
    long starts = sum(Event.STARTED, from);
    boolean hasStalled = sum(Event.STARTED, (from + period) / 2) == 0;
    return from >= period || starts < EVENTS_MIN || hasStalled
        ? null
        : around(pending / perSecond(Event.STARTED, from, nowMillis), starts);
  }

  /** Returns a range around a duration, which is wider if fewer events support it. */
  private static Estimate around(double seconds, long events) {
    double factor = 1.25 + 2 / Math.sqrt((double) events);
    return new Estimate((long) (1_000 * seconds / factor), (long) (1_000 * seconds * factor));
  }

  private long windowStart() {
    long lastMinute = period - PERIODS_PER_MINUTE;
    return sum(Event.STARTED, lastMinute) >= STARTS_MIN ? lastMinute : period - PERIODS;
  }

  private double perSecond(Event event, long from, long nowMillis) {
    return sum(event, from) / seconds(from, nowMillis);
  }

  private double seconds(long from, long nowMillis) {
    return Math.max(1, (nowMillis - Math.max(from * PERIOD_MILLIS, sinceMillis)) / 1e3);
  }

  private long sum(Event event, long from) {
    long sum = 0;
    for (long each = from; each <= period; each++) {
      sum += at(each, series(event));
    }
    return sum;
  }

  private int at(long ofPeriod, int series) {
    return counts[slot(ofPeriod) + series];
  }

  private static int slot(long ofPeriod) {
    return Math.floorMod(ofPeriod, PERIODS + 1) * SERIES;
  }

  private static int series(Event event) {
    return switch (event) {
      case PUBLISHED -> 0;
      case STARTED -> 1;
      case SUCCEEDED -> 2;
      case FAILED -> 3;
    };
  }
}
