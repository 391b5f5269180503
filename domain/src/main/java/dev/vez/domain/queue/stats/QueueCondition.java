package dev.vez.domain.queue.stats;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data needed to diagnose a queue. The cost of reading this data does not depend on the number
 * of messages or tenants.
 *
 * @param deadLetters number of messages in its dead-letter queue
 * @param chosenDeadLetterQueue its setting {@code dead_letter_queue}; empty if that is not set
 * @param isDeadLetterQueue whether it receives the dead letters of another queue
 * @param oldestJobTenant tenant of the job that has been running longest; empty if none is running
 * @param oldestJobMillis how long that job has been running
 * @param tenants some tenants with pending messages, including one that a limit holds back. A
 *     tenant with a blocked lane may appear a second time, with the wait of that lane
 * @param hasDeadLetterQueue whether the queue for its dead letters exists
 * @param areAllTenantsPaused whether all pending messages are known to belong to paused tenants
 * @param stalls the oldest known stall of each kind
 * @param heldSlots null unless all slots are in use, and a tenant waits for one
 */
public record QueueCondition(
    QueueCounts counts,
    DeliveryStatus.State state,
    long deadLetters,
    String chosenDeadLetterQueue,
    boolean isDeadLetterQueue,
    String oldestJobTenant,
    long oldestJobMillis,
    List<DeliveryStatus.TenantStatus> tenants,
    boolean hasDeadLetterQueue,
    boolean areAllTenantsPaused,
    List<Stall> stalls,
    @Nullable HeldSlots heldSlots) {

  public QueueCondition {
    tenants = List.copyOf(tenants);
  }
}
