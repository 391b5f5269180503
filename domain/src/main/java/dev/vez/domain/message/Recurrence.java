package dev.vez.domain.message;

/**
 * When a schedule runs: at an interval, or at the times of a cron expression.
 *
 * @param everyMillis the interval, {@link #EVERY_MILLIS_MIN} to {@link Publication#MILLIS_MAX}; 0
 *     with {@code cron}
 * @param cron five fields as in Unix cron; empty with an interval
 * @param zone the IANA time zone of {@code cron}; empty for UTC
 */
public record Recurrence(long everyMillis, String cron, String zone) {

  /** Shortest interval in milliseconds. */
  public static final long EVERY_MILLIS_MIN = 1_000;

  /** Returns the rule for an interval. */
  public static Recurrence every(long millis) {
    return new Recurrence(millis, "", "");
  }

  /** Whether this is an interval, which follows log time. Cron follows the leader's wall clock. */
  public boolean isInterval() {
    return everyMillis != 0;
  }
}
