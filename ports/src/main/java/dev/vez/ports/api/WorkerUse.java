package dev.vez.ports.api;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * Which tenants have recently occupied a queue's consumers. Worker time is the time for which
 * messages are leased. Measured by the leader since it was elected.
 *
 * @param busiestTenants the tenants that used the most worker time over all periods, at most 8
 * @param periods worker time in periods of 5 seconds, at most 36, the oldest first. Each contains
 *     the milliseconds of the busiest tenants in the same order, followed by the sum of all others
 * @param lastMinute share in the worker time of the last minute, 0 to 1, of all tenants that were
 *     counted
 * @param isComplete whether {@code lastMinute} contains all tenants that have used worker time
 * @param lastDeliveries tenants of the last deliveries, at most 200, the newest last
 */
public record WorkerUse(
    List<String> busiestTenants,
    List<List<Long>> periods,
    Map<String, Double> lastMinute,
    boolean isComplete,
    List<String> lastDeliveries) {

  /** Nothing was delivered. */
  public static final WorkerUse NONE =
      new WorkerUse(List.of(), List.of(), Map.of(), /* isComplete= */ false, List.of());

  public WorkerUse {
    busiestTenants = List.copyOf(busiestTenants);
    periods = List.copyOf(periods);
    lastMinute = Map.copyOf(lastMinute);
    lastDeliveries = List.copyOf(lastDeliveries);
  }

  /** Returns a tenant's share of the worker time in the last minute; empty if unknown. */
  public OptionalDouble share(String tenant) {
    Double counted = lastMinute.get(tenant);
    if (counted != null) {
      return OptionalDouble.of(counted);
    }
    return isComplete ? OptionalDouble.of(0) : OptionalDouble.empty();
  }
}
