package dev.vez.domain.queue.state;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.QueueId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Divides what the broker limits between its queues: leases, limits of patterns, and memory for
 * tenants. A queue must leave as much to others as it uses itself, but it can always use its equal
 * share. So no queue can use up what others need. All of them together can exceed the limit, but
 * hardly ever reach twice its value. A dead-letter queue has no share of its own, but as much as
 * the queues that it belongs to. The queues of a client divide a single share, so that nobody gets
 * more by creating queues.
 */
public final class QueueQuotas {

  /** Number of dead-letter queues that a message can have passed, at most. */
  static final int DEAD_LETTER_QUEUES_MAX = 64;

  private final GroupState group;

  /** Sum of {@link Lease#units} of all leases. */
  private long leaseUnits;

  /** Sum of {@link Flow#bytes} of all flows. */
  private long flowBytes;

  /** Number of leases that every queue may have, according to the last {@link #limitLeases}. */
  private int leasesOfAny;

  /** The smallest equal share of leases at that time. */
  private long smallestShare;

  /** The settings at that time. */
  private @Nullable GroupSettings limitedBy;

  /** Whether shares have changed since then. */
  private boolean areSharesChanged;

  /** How many queues have a dead-letter queue, which may have been deleted, by its ID. */
  private final Map<QueueId, Integer> linked = new HashMap<>();

  /** Number of queues that have a share of their own. */
  private int shares;

  /** Number of queues that divide the share of a client. */
  private final SequencedMap<String, Integer> queuesOfClients = new LinkedHashMap<>();

  QueueQuotas(GroupState group) {
    this.group = group;
  }

  /**
   * Whether a queue may use more of something.
   *
   * @param queue the queue
   * @param ofQueue how much it uses
   * @param ofGroup how much all queues use
   * @param max the limit of the group
   */
  public boolean allows(MessageQueue queue, long ofQueue, long ofGroup, long max) {
    return ofQueue < max - ofGroup || ofQueue < equalShare(queue, max);
  }

  /** Returns the equal share of a queue, at least 1. */
  private long equalShare(MessageQueue queue, long max) {
    return equalShare(queuesOfClient(queue), max);
  }

  private long equalShare(int queuesOfClient, long max) {
    long all = Math.max(1, shares + queuesOfClients.size());
    return Math.ceilDiv(max, all * queuesOfClient);
  }

  /** Returns between how many queues the share of a queue is divided, at least 1. */
  public int queuesOfClient(MessageQueue queue) {
    return queuesOfClients.getOrDefault(queue.clientId, 1);
  }

  /** Gives a new queue its share. */
  void add(MessageQueue queue) {
    if (!linked.containsKey(queue.id)) {
      count(queue, 1);
    }
    link(queue);
  }

  /** Counts the dead-letter queue of a queue as such. */
  void link(MessageQueue queue) {
    if (linked.merge(queue.deadLetters, 1, Integer::sum) == 1) {
      count(group.queues.get(queue.deadLetters), -1);
    }
  }

  /** Reverts {@link #link}. */
  void unlink(MessageQueue queue) {
    if (linked.merge(queue.deadLetters, -1, QueueQuotas::sum) == null) {
      count(group.queues.get(queue.deadLetters), 1);
    }
  }

  private void count(@Nullable MessageQueue queue, int change) {
    if (queue != null) {
      areSharesChanged = true;
      if (queue.clientId.isEmpty()) {
        shares += change;
      } else {
        queuesOfClients.merge(queue.clientId, change, QueueQuotas::sum);
      }
    }
  }

  private static @Nullable Integer sum(int before, int change) {
    return before + change == 0 ? null : before + change;
  }

  // Leases

  /** Counts a new lease. */
  void add(Lease lease) {
    leaseUnits += lease.units;
    lease.flow.queue.leaseUnits += lease.units;
    lease.flow.queue.refreshDeliverable();
  }

  /** Stops counting a lease that has ended. */
  void remove(Lease lease) {
    leaseUnits -= lease.units;
    lease.flow.queue.leaseUnits -= lease.units;
    lease.flow.queue.refreshDeliverable();
  }

  /**
   * Updates how many leases queues may have. That stays the same during the turn of a queue. It
   * looks at the queues only if that has changed, which is rare, because the number is a power of
   * two.
   */
  void limitLeases() {
    boolean isAnyAffected = areSharesChanged || !group.settings().equals(limitedBy);
    if (isAnyAffected) {
      int most = queuesOfClients.values().stream().mapToInt(queues -> queues).max().orElse(1);
      smallestShare = equalShare(most, group.settings().leasesPerGroupMax());
    }
    int next = currentLeasesOfAny();
    if (next <= smallestShare) {
      next = 0; // It makes no difference. In a full group, it would change with each lease.
    }
    if (next != leasesOfAny || isAnyAffected) {
      int lower = isAnyAffected ? 0 : Math.min(next, leasesOfAny);
      leasesOfAny = next;
      limitedBy = group.settings();
      areSharesChanged = false;
      for (MessageQueue queue : group.queues.values()) {
        if (queue.leaseUnits >= lower) {
          queue.refreshDeliverable();
        }
      }
    }
  }

  /** Returns the per-queue lease cap, derived from free capacity. */
  private int currentLeasesOfAny() {
    GroupSettings settings = group.settings();
    long left = Math.max(0, settings.leasesPerGroupMax() - leaseUnits);
    return (int) Math.min(settings.leasesPerQueueMax(), Long.highestOneBit(left));
  }

  /** Whether a queue may have another lease in this entry. */
  boolean allowsLease(MessageQueue queue) {
    return allowsLease(queue, leasesOfAny);
  }

  private boolean allowsLease(MessageQueue queue, int ofAny) {
    GroupSettings settings = group.settings();
    return queue.leaseUnits < settings.leasesPerQueueMax()
        && (queue.leaseUnits < ofAny
            || queue.leaseUnits < equalShare(queue, settings.leasesPerGroupMax()));
  }

  /** Whether a queue has reached its lease limit. */
  public boolean isFull(MessageQueue queue) {
    return !allowsLease(queue, currentLeasesOfAny());
  }

  /** Whether there are so few leases that no queue has to leave any to others. */
  public boolean hasManyLeasesLeft() {
    return 3 * leaseUnits < group.settings().leasesPerGroupMax();
  }

  // Tenants

  /** Counts a new flow. */
  void add(Flow flow) {
    flow.queue.flowBytes += flow.bytes();
    flowBytes += flow.bytes();
  }

  /** Stops counting a flow that has ended. */
  void remove(Flow flow) {
    flow.queue.flowBytes -= flow.bytes();
    flowBytes -= flow.bytes();
  }

  /**
   * Whether a queue may have messages with this tenant.
   *
   * @param bytesMax memory for the tenants of the group, in bytes
   */
  public boolean allowsTenant(MessageQueue queue, String tenant, long bytesMax) {
    if (flowBytes < bytesMax / 2 || queue.flows.containsKey(tenant)) {
      return true;
    }
    // Other tenants' messages may have become dead letters.
    long used = 0;
    MessageQueue next = queue;
    for (int i = 0; next != null && i <= DEAD_LETTER_QUEUES_MAX; i++) {
      used += next.flowBytes;
      next = next.deadLetterQueue();
    }
    return allows(queue, used, flowBytes, bytesMax);
  }

  /** Stops counting everything that belongs to a deleted queue. */
  void forget(MessageQueue queue) {
    if (!linked.containsKey(queue.id)) {
      count(queue, -1);
    }
    unlink(queue);
    leaseUnits -= queue.leaseUnits;
    flowBytes -= queue.flowBytes;
  }
}
