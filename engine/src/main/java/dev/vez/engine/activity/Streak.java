package dev.vez.engine.activity;

import java.util.concurrent.TimeUnit;

/**
 * A streak of expired or lost messages, which ends after ten minutes without one. Times are log
 * times.
 */
record Streak(long messages, long firstMillis, long lastMillis) {
  static final Streak NONE = new Streak(0, 0, 0);

  private static final long QUIET_MILLIS = TimeUnit.MINUTES.toMillis(10);

  Streak plus(int more, long nowMillis) {
    return isOngoing(nowMillis)
        ? new Streak(messages + more, firstMillis, nowMillis)
        : new Streak(more, nowMillis, nowMillis);
  }

  boolean isOngoing(long nowMillis) {
    return messages > 0 && nowMillis - lastMillis < QUIET_MILLIS;
  }
}
