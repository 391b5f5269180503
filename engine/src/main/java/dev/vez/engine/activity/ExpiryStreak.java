package dev.vez.engine.activity;

import java.util.concurrent.TimeUnit;

/** A streak of expired messages, which ends after ten minutes without one. Times are log times. */
record ExpiryStreak(long messages, long firstMillis, long lastMillis) {
  static final ExpiryStreak NONE = new ExpiryStreak(0, 0, 0);

  private static final long QUIET_MILLIS = TimeUnit.MINUTES.toMillis(10);

  ExpiryStreak plus(int more, long nowMillis) {
    return isOngoing(nowMillis)
        ? new ExpiryStreak(messages + more, firstMillis, nowMillis)
        : new ExpiryStreak(more, nowMillis, nowMillis);
  }

  boolean isOngoing(long nowMillis) {
    return messages > 0 && nowMillis - lastMillis < QUIET_MILLIS;
  }
}
