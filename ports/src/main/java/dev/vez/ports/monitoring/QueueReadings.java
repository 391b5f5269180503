package dev.vez.ports.monitoring;

import dev.vez.ports.api.QueueStats.SharedLimitStats;
import java.util.List;

/**
 * Current state of all queues.
 *
 * @param queues all queues, including dead-letter queues, ordered by creation
 * @param longestWaits the tenants that wait longest, the longest wait first, at most 20; excluding
 *     dead-letter queues
 * @param sharedLimits the first token buckets of the group, ordered by name
 */
public record QueueReadings(
    List<QueueReading> queues, List<TenantWait> longestWaits, List<SharedLimitStats> sharedLimits) {

  public QueueReadings {
    queues = List.copyOf(queues);
    longestWaits = List.copyOf(longestWaits);
    sharedLimits = List.copyOf(sharedLimits);
  }
}
