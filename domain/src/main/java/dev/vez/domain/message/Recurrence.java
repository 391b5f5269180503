package dev.vez.domain.message;

/**
 * When a schedule runs: at an interval, or at the times of a cron expression.
 *
 * @param everyMillis the interval, {@link #EVERY_MILLIS_MIN} to {@link Publication#MILLIS_MAX}; 0
 *     with {@code cron}
 * @param cron five fields as in Unix cron; empty with an interval
 * @param zone the IANA time zone of {@code cron}; empty for UTC
 * @param jitterMillis the width of the window over which schedules are spread, up to {@link
 *     #JITTER_MILLIS_MAX}; 0 for none
 * @param offsetMillis how long after its planned time each run of this schedule starts. The leader
 *     chooses it below {@code jitterMillis}
 * @param catchUpMillis missed times up to this long ago get a run each, up to {@link
 *     Publication#MILLIS_MAX}; 0 if all missed times share one run
 */
public record Recurrence(
    long everyMillis,
    String cron,
    String zone,
    long jitterMillis,
    long offsetMillis,
    long catchUpMillis) {

  /** Shortest interval in milliseconds. */
  public static final long EVERY_MILLIS_MIN = 1_000;

  /** Largest jitter in milliseconds: one day. */
  public static final long JITTER_MILLIS_MAX = 86_400_000;

  /** Creates a rule without jitter. */
  public Recurrence(long everyMillis, String cron, String zone) {
    this(everyMillis, cron, zone, 0, 0, 0);
  }

  /** Returns the rule for an interval. */
  public static Recurrence every(long millis) {
    return new Recurrence(millis, "", "");
  }

  /** Whether this is an interval, which follows log time. Cron follows the leader's wall clock. */
  public boolean isInterval() {
    return everyMillis != 0;
  }

  /** Returns a copy with the given jitter and an offset of 0. The leader assigns the offset. */
  public Recurrence withJitter(long millis) {
    return new Recurrence(everyMillis, cron, zone, millis, 0, catchUpMillis);
  }

  /** Returns a copy with the given catch-up window. */
  public Recurrence withCatchUp(long millis) {
    return new Recurrence(everyMillis, cron, zone, jitterMillis, offsetMillis, millis);
  }

  /** Whether another rule has the same planned times. */
  public boolean hasSameTimes(Recurrence other) {
    return everyMillis == other.everyMillis && cron.equals(other.cron) && zone.equals(other.zone);
  }
}
