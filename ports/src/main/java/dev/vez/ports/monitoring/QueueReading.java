package dev.vez.ports.monitoring;

import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.QueueStats.TenantStats;
import java.util.List;
import java.util.OptionalLong;

/**
 * Current state of a queue.
 *
 * @param name name of the queue
 * @param pending number of pending messages
 * @param delayed number of scheduled and retrying messages
 * @param leased number of messages with a lease
 * @param consumers number of attached consumers
 * @param activeTenants number of tenants with pending messages that are not throttled, paused or at
 *     their concurrency limit
 * @param oldestMillis time since the oldest pending message was published, 0 if none is pending,
 *     empty if it is not known yet. If the queue has thousands of tenants, the first readings may
 *     miss an older message
 * @param nextTenants the next tenants in scheduling order; empty if none waits, or if many queues
 *     have pending messages
 * @param load the workers wanted, and the age of the oldest running job
 * @param kinds numbers of batches, schedules and kept results
 * @param isDeadLetterQueue whether it holds dead letters, whatever its name
 * @param problems at most one of each kind
 */
public record QueueReading(
    String name,
    long pending,
    long delayed,
    long leased,
    int consumers,
    long activeTenants,
    OptionalLong oldestMillis,
    List<TenantStats> nextTenants,
    QueueLoad load,
    DelayedCounts kinds,
    boolean isDeadLetterQueue,
    List<Problem> problems) {

  public QueueReading {
    nextTenants = List.copyOf(nextTenants);
  }
}
