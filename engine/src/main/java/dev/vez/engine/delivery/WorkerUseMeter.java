package dev.vez.engine.delivery;

import dev.vez.ports.api.WorkerUse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures which tenants occupy the consumers of a queue. The total is exact. The heaviest tenants
 * are found with the Space-Saving algorithm (Metwally, Agrawal and El Abbadi, "Efficient
 * Computation of Frequent and Top-k Elements in Data Streams", 2005), so the memory does not depend
 * on their number. Only used on the group thread.
 */
final class WorkerUseMeter {

  /** Maximum number of tenants that are counted. */
  static final int TENANTS_MAX = 32;

  private static final long PERIOD_MICROS = 5_000_000;
  private static final int PERIODS = 36;
  private static final int PERIODS_PER_MINUTE = 12;
  private static final int BUSIEST_MAX = 8;
  private static final int DELIVERIES_MAX = 200;

  /**
   * Sampling rate: while light tenants keep evicting each other, a new tenant is added once per 1/N
   * of the worker time. Doing so for every message would be too expensive.
   */
  private static final int SAMPLES = 1_000;

  private final Map<String, Use> tenants = new HashMap<>();
  private final Use all = new Use();
  private final Deque<String> deliveries = new ArrayDeque<>();
  private final long firstPeriod;

  /** Worker time of untracked tenants since one was last added. */
  private long uncounted;

  /** Number of the current period since the epoch of the log time. */
  private long period;

  /**
   * @param nowMicros log time of the first delivery
   */
  WorkerUseMeter(long nowMicros) {
    firstPeriod = nowMicros / PERIOD_MICROS;
    period = firstPeriod;
  }

  /** Returns a copy, which can count messages that are still leased. */
  WorkerUseMeter copy() {
    WorkerUseMeter copy = new WorkerUseMeter(firstPeriod * PERIOD_MICROS);
    copy.period = period;
    copy.all.set(all);
    tenants.forEach((tenant, use) -> copy.tenants.computeIfAbsent(tenant, _ -> new Use()).set(use));
    copy.deliveries.addAll(deliveries);
    return copy;
  }

  /** Forgets a tenant's name. Its worker time still counts in the total. */
  void forget(String tenant) {
    tenants.remove(tenant);
    deliveries.removeIf(tenant::equals);
  }

  /** Notes a delivery. */
  void delivered(String tenant) {
    if (deliveries.size() == DELIVERIES_MAX) {
      deliveries.remove();
    }
    deliveries.add(tenant);
  }

  /** Counts the time for which a message was leased, in microseconds of log time. */
  void used(String tenant, long fromMicros, long toMicros) {
    advance(toMicros);
    all.add(fromMicros, toMicros, period);
    Use use = tenants.get(tenant);
    if (use == null) {
      uncounted += toMicros - fromMicros;
      if (tenants.size() == TENANTS_MAX && uncounted < all.rank / SAMPLES) {
        return;
      }
      uncounted = 0;
      use = tenants.size() < TENANTS_MAX ? new Use() : removeLeast();
      use.tenant = tenant;
      tenants.put(tenant, use);
    }
    use.add(fromMicros, toMicros, period);
  }

  /**
   * Evicts the lowest-ranked tenant and returns its counter for reuse. The new tenant inherits the
   * rank, so that light tenants evict each other.
   */
  private Use removeLeast() {
    Use least = Collections.min(tenants.values(), Comparator.comparingDouble(use -> use.rank));
    tenants.remove(least.tenant);
    Arrays.fill(least.micros, 0);
    return least;
  }

  private void advance(long nowMicros) {
    if (nowMicros < (period + 1) * PERIOD_MICROS) {
      return;
    }
    long now = nowMicros / PERIOD_MICROS;
    period = Math.max(period, now - PERIODS - 1);
    while (period < now) {
      period++;
      all.begin(period);
      tenants.values().forEach(use -> use.begin(period));
    }
    tenants.values().removeIf(use -> use.sum(period - PERIODS, period) == 0);
  }

  WorkerUse read(long nowMicros) {
    advance(nowMicros);
    List<String> busiest =
        tenants.entrySet().stream()
            .sorted(
                Comparator.<Map.Entry<String, Use>>comparingLong(
                        each -> -each.getValue().sum(period - PERIODS, period))
                    .thenComparing(Map.Entry::getKey))
            .limit(BUSIEST_MAX)
            .map(Map.Entry::getKey)
            .toList();
    List<List<Long>> periods = new ArrayList<>();
    for (long each = Math.max(firstPeriod, period - PERIODS); each < period; each++) {
      periods.add(millis(busiest, each));
    }
    Map<String, Double> lastMinute = new HashMap<>();
    long total = all.sum(period - PERIODS_PER_MINUTE, period);
    long ofOthers = total;
    if (total > 0) {
      for (Use use : tenants.values()) {
        long micros = use.sum(period - PERIODS_PER_MINUTE, period);
        lastMinute.put(use.tenant, (double) micros / total);
        ofOthers -= micros;
      }
    }
    return new WorkerUse(
        busiest,
        periods,
        lastMinute,
        /* isComplete= */ total > 0 && ofOthers == 0,
        List.copyOf(deliveries));
  }

  private List<Long> millis(List<String> busiest, long ofPeriod) {
    List<Long> millis = new ArrayList<>();
    long others = all.sum(ofPeriod, ofPeriod);
    for (String tenant : busiest) {
      Use use = tenants.get(tenant);
      long micros = use == null ? 0 : use.sum(ofPeriod, ofPeriod);
      others -= micros;
      millis.add(micros / 1_000);
    }
    millis.add(others / 1_000);
    return millis;
  }

  /** Worker time in the last periods, including the current one. */
  private static final class Use {

    private final long[] micros = new long[PERIODS + 1];
    private String tenant = "";

    /** Upper bound on the recent worker time. Decays over time. */
    private double rank;

    void set(Use other) {
      tenant = other.tenant;
      System.arraycopy(other.micros, 0, micros, 0, micros.length);
      rank = other.rank;
    }

    void begin(long newPeriod) {
      micros[slot(newPeriod)] = 0;
      rank -= rank / PERIODS;
    }

    /**
     * Adds time that ends in the current period.
     *
     * @param last number of this period
     */
    void add(long fromMicros, long toMicros, long last) {
      long from = Math.max(fromMicros, (last - PERIODS) * PERIOD_MICROS);
      rank += toMicros - from;
      while (from < last * PERIOD_MICROS) {
        long each = from / PERIOD_MICROS;
        long end = (each + 1) * PERIOD_MICROS;
        micros[slot(each)] += end - from;
        from = end;
      }
      micros[slot(last)] += toMicros - from;
    }

    long sum(long firstPeriod, long lastPeriod) {
      long sum = 0;
      for (long each = firstPeriod; each <= lastPeriod; each++) {
        sum += micros[slot(each)];
      }
      return sum;
    }

    private static int slot(long ofPeriod) {
      return (int) (ofPeriod % (PERIODS + 1));
    }
  }
}
