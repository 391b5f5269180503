package dev.vez.client.internal.worker;

/**
 * How many messages to fetch ahead for short jobs. See docs/reference/lifecycle.md. Times are in
 * microseconds.
 */
final class PrefetchWindow {

  private static final int AHEAD_MAX = 256;
  private static final long HORIZON = 10 * Now.MILLISECOND;

  /** A longer round trip means that the broker is busy, and more credit does not help. */
  private static final long ROUND_TRIP_MAX = 250 * Now.MILLISECOND;

  /** With jobs of this many round trips, prefetching would gain at most a tenth in throughput. */
  private static final int SLOW_JOB_ROUND_TRIPS = 10;

  /** A ring of the last times at which jobs have succeeded, from {@link #first} to {@link #end}. */
  private final long[] succeededAt = new long[AHEAD_MAX + 1];

  private long first;
  private long end;

  long jobTime; // A moving average; 0 until a job has succeeded.
  long roundTrip; // Close to the recent minimum.

  void succeeded(long duration, long at) {
    jobTime = Math.max(1, (7 * (jobTime == 0 ? duration : jobTime) + duration) / 8);
    succeededAt[(int) (end++ % succeededAt.length)] = at;
    first = Math.max(first, end - succeededAt.length);
  }

  void answered(long duration) {
    roundTrip = Math.min(duration, (31 * (roundTrip == 0 ? duration : roundTrip) + duration) / 32);
  }

  /** Returns how many messages may wait: as many as have just finished, unless jobs are slow. */
  int size(long at) {
    long bounded = Math.min(roundTrip, ROUND_TRIP_MAX);
    long since = at - Math.max(HORIZON, 2 * bounded);
    while (first < end && succeededAt[(int) (first % succeededAt.length)] < since) {
      first++;
    }
    boolean isShort = jobTime < SLOW_JOB_ROUND_TRIPS * bounded;
    return isShort ? (int) Math.max(0, end - first - 1) : 0; // One job is no sign of a backlog.
  }
}
