package dev.vez.app.telemetry;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how fairly the deliveries of a queue were shared among its labelled tenants. The ratio
 * of a tenant is its share of the deliveries divided by its share of the weights: 1 is exactly
 * fair, if all tenants always had pending messages. Ratios cover a time window, which ends at the
 * first collection after {@link #WINDOW_NANOS_MIN}. Until the next window ends, all collections
 * return the same ratios. Thread-safe.
 */
final class FairShares {

  private static final class Tally {
    private long deliveries;
    private int weight;
  }

  /** Minimum duration of a window. */
  static final long WINDOW_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanos;
  private Map<String, Tally> tallies = new HashMap<>();
  private Map<String, Double> ratios = Map.of();
  private long endedAtNanos;

  FairShares() {
    this(System::nanoTime);
  }

  /**
   * @param nanos a monotonic clock
   */
  FairShares(LongSupplier nanos) {
    this.nanos = nanos;
    this.endedAtNanos = nanos.getAsLong() - WINDOW_NANOS_MIN;
  }

  void delivered(String label, int weight) {
    synchronized (this) {
      Tally tally = tallies.computeIfAbsent(label, _ -> new Tally());
      tally.deliveries++;
      tally.weight = weight;
    }
  }

  /** Returns the ratios of the last window by label, without the shared label. */
  synchronized Map<String, Double> check() {
    long now = nanos.getAsLong();
    if (now - endedAtNanos >= WINDOW_NANOS_MIN) {
      endedAtNanos = now;
      ratios = ratios(tallies);
      tallies = new HashMap<>();
    }
    return ratios;
  }

  private static Map<String, Double> ratios(Map<String, Tally> taken) {
    taken.remove(BusiestTenants.OTHER);
    long deliveries = taken.values().stream().mapToLong(tally -> tally.deliveries).sum();
    long weights = taken.values().stream().mapToLong(tally -> tally.weight).sum();
    Map<String, Double> ratios = new HashMap<>();
    taken.forEach(
        (label, tally) ->
            ratios.put(
                label,
                ((double) tally.deliveries / deliveries) / ((double) tally.weight / weights)));
    return ratios;
  }
}
