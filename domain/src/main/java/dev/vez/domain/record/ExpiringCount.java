package dev.vez.domain.record;

import java.util.ArrayList;
import java.util.List;

/**
 * Counts things that expire, without knowing them individually. Lifetimes are rounded up by at most
 * a quarter, so that each power of two among them needs only a few buckets.
 *
 * @param buckets ordered by time
 */
public record ExpiringCount(List<Bucket> buckets) {

  public static final ExpiringCount NONE = new ExpiringCount(List.of());

  /** The number of things that expire at a log time, in microseconds. */
  public record Bucket(long untilMicros, long count) {}

  public ExpiringCount {
    buckets = List.copyOf(buckets);
  }

  /** Returns the number of things that have not expired at a log time. */
  public long at(long micros) {
    long sum = 0;
    for (Bucket each : buckets) {
      sum += each.untilMicros > micros ? each.count : 0;
    }
    return sum;
  }

  /** Returns the log time at which the count is zero. */
  public long endMicros() {
    return buckets.isEmpty() ? 0 : buckets.getLast().untilMicros;
  }

  /** Returns the count with one more thing, and without those that have expired. */
  public ExpiringCount plusOne(long nowMicros, long lifetimeMicros) {
    long step = Math.max(1, Long.highestOneBit(lifetimeMicros) / 4);
    long until = Math.ceilDiv(nowMicros + lifetimeMicros, step) * step;
    List<Bucket> next = new ArrayList<>(buckets);
    next.removeIf(each -> each.untilMicros <= nowMicros);
    int at = 0;
    while (at < next.size() && next.get(at).untilMicros < until) {
      at++;
    }
    boolean exists = at < next.size() && next.get(at).untilMicros == until;
    long earlier = exists ? next.remove(at).count : 0;
    next.add(at, new Bucket(until, earlier + 1));
    return new ExpiringCount(next);
  }
}
