package dev.vez.engine.activity;

import java.util.concurrent.TimeUnit;

/** A streak of expired messages, which ends after ten minutes without one. Times are log times. */
record Expired(long messages, long firstMillis, long lastMillis) {
  static final Expired NONE = new Expired(0, 0, 0);

  private static final long QUIET_MILLIS = TimeUnit.MINUTES.toMillis(10);

  Expired plus(int more, long nowMillis) {
    return isOngoing(nowMillis)
        ? new Expired(messages + more, firstMillis, nowMillis)
        : new Expired(more, nowMillis, nowMillis);
  }

  boolean isOngoing(long nowMillis) {
    return messages > 0 && nowMillis - lastMillis < QUIET_MILLIS;
  }
}
