package dev.vez.domain.queue.state;

import dev.vez.domain.command.PublishMessages.MessageOutcome.BacklogFull;
import dev.vez.domain.message.BacklogPart;
import org.jspecify.annotations.Nullable;

/**
 * The storage quota of a tenant: everything that its backlog limit bounds. Each check returns the
 * limit that the tenant has reached, or null. Limits only reject new work, and never delete any.
 */
public final class TenantStorage {

  /** Records that outlive their messages are small, so a tenant may have more of them. */
  private static final long RECORDS_PER_MESSAGE = 100;

  private static final long RECORDS_MIN = 10_000;

  private TenantStorage() {}

  /** Whether the tenant has a backlog limit. Otherwise, no limit of this class applies. */
  public static boolean isLimited(MessageQueue queue, String tenant) {
    return queue.tenantSettings.limitsBacklogs()
        && queue.tenantSettings.backlogMax(tenant) != Long.MAX_VALUE;
  }

  /** Returns the number of the tenant's waiting messages, schedules and follow-ups. */
  public static long backlog(MessageQueue queue, String tenant) {
    Flow flow = queue.flow(tenant);
    return flow == null ? 0 : flow.allPending() + flow.delayed() - flow.kinds().results();
  }

  /**
   * Checks each queue in the chain of dead-letter queues. A dead-letter queue without a backlog
   * limit inherits the limit of its source queue.
   */
  public static @Nullable BacklogFull checkDeadLetters(MessageQueue queue, String tenant) {
    long max = queue.tenantSettings.backlogMax(tenant);
    MessageQueue next = isLimited(queue, tenant) ? queue.deadLetterQueue() : null;
    for (int i = 0; next != null && i < QueueQuotas.DEAD_LETTER_QUEUES_MAX; i++) {
      // A limit of 0 keeps producers out of a dead-letter queue. It must not close the source.
      if (isLimited(next, tenant) && next.tenantSettings.backlogMax(tenant) > 0) {
        max = next.tenantSettings.backlogMax(tenant);
      }
      if (backlog(next, tenant) >= Math.max(1, max)) {
        return new BacklogFull(max, BacklogPart.DEAD_LETTERS);
      }
      next = next.deadLetterQueue();
    }
    return null;
  }

  /**
   * Checks the records that outlive the messages of a bound API key.
   *
   * @param keepsOutcome whether the new message will leave an outcome
   */
  public static @Nullable BacklogFull checkRecords(
      MessageQueue queue, String tenant, boolean keepsOutcome) {
    Flow flow = queue.flow(tenant);
    if (flow == null || !isLimited(queue, tenant)) {
      return null;
    }
    long max = Math.max(RECORDS_MIN, RECORDS_PER_MESSAGE * queue.tenantSettings.backlogMax(tenant));
    if (flow.limits.dedupKeys() + flow.lanes().lanes() >= max) {
      return new BacklogFull(max, BacklogPart.KEYS);
    }
    return keepsOutcome && flow.kinds().results() >= max
        ? new BacklogFull(max, BacklogPart.OUTCOMES)
        : null;
  }
}
