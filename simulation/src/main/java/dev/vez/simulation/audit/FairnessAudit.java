package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.id.QueueId;
import dev.vez.simulation.audit.Event.Backlog;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks fair scheduling over all leases, across leader changes: a new leader continues each visit
 * and the order of the tenants where its predecessor stopped.
 */
final class FairnessAudit extends EntryAudit {

  private record FlowId(String queue, String tenant) {}

  private final int quantum;
  private final Findings findings;
  private final Map<FlowId, Integer> weights = new HashMap<>();

  /**
   * Tenants with throttled messages, or that workers or scripts pause. It cannot be known from
   * outside when these are eligible, so they are not checked.
   */
  private final Set<FlowId> throttled = new HashSet<>();

  /** Queues in which every retry may pause a tenant. */
  private final Set<String> ordered = new HashSet<>();

  private final Map<QueueId, String> names = new HashMap<>();

  FairnessAudit(int quantum, Findings findings) {
    this.quantum = quantum;
    this.findings = findings;
  }

  /** A message is being published. */
  void sent(Event.PublishCalled call) {
    FlowId tenant = new FlowId(call.queue(), call.key());
    weights.put(tenant, call.weight());
    FailurePlan failure = call.failure();
    if (!call.amounts().isEmpty() || (failure != null && failure.paused() != null)) {
      throttled.add(tenant);
    }
  }

  /** A worker may pause a tenant. */
  void paused(String queue, String tenant) {
    throttled.add(new FlowId(queue, tenant));
  }

  /** A queue is being created. */
  void created(Event.CreateCalled call) {
    if (call.keepsOrder()) {
      ordered.add(call.queue());
    }
  }

  /**
   * The name of a queue ID has become known. A name can be used again after its queue was deleted.
   */
  void named(QueueId queue, String name) {
    names.put(queue, name);
  }

  @Override
  void judge(List<Scheduled> events) {
    Set<QueueId> changed = new HashSet<>();
    for (Scheduled event : events) {
      event.tenantSettings().forEach(change -> changed.add(change.queue()));
    }
    Map<QueueId, Turns> queues = new HashMap<>();
    for (Scheduled event : events) {
      Map<QueueId, List<LeaseBegun>> leases = new HashMap<>();
      event
          .leases()
          .forEach(
              lease -> leases.computeIfAbsent(lease.queue(), _ -> new ArrayList<>()).add(lease));
      Map<QueueId, List<Backlog>> backlogs = new TreeMap<>();
      event
          .backlogs()
          .forEach(
              backlog ->
                  backlogs.computeIfAbsent(backlog.queue(), _ -> new ArrayList<>()).add(backlog));
      backlogs.forEach(
          (queue, ofQueue) -> {
            String name = names.get(queue);
            // Messages also leave a dead-letter queue through redrives. Concurrency limits make
            // tenants miss turns, and weights can change: a model covers these queues.
            if (name != null
                && !changed.contains(queue)
                && !ordered.contains(name)
                && !name.endsWith(Catalogue.DEAD_LETTER_SUFFIX)
                && !QueueStories.isShared(name)) {
              queues
                  .computeIfAbsent(queue, _ -> new Turns(name))
                  .follow(ofQueue, leases.getOrDefault(queue, List.of()));
            }
          });
    }
  }

  /** One queue: its pending tenants, and the difference in service between each pair. */
  private final class Turns {

    /**
     * Current difference in service per weight between two tenants while both are pending, with its
     * minimum and maximum.
     */
    private static final class Pair {
      long difference;
      long least;
      long most;
    }

    private final String queue;
    private final TreeMap<String, Long> waiting = new TreeMap<>();
    private final Map<String, Map<String, Pair>> pairs = new HashMap<>();

    Turns(String queue) {
      this.queue = queue;
    }

    /**
     * Evaluates an entry. Leases start after all its other changes.
     *
     * @param backlogs number of pending messages after the entry, for each tenant that it changed
     * @param leases leases that it has started, in order
     */
    void follow(List<Backlog> backlogs, List<LeaseBegun> leases) {
      List<Backlog> followed =
          backlogs.stream()
              .filter(backlog -> !throttled.contains(new FlowId(queue, backlog.key())))
              .toList();
      for (Backlog backlog : followed) {
        long started = leases.stream().filter(lease -> lease.key().equals(backlog.key())).count();
        // For a moment, a purged tenant may have had no message. An expired message took a turn.
        setWaiting(backlog.key(), backlog.isPurged() ? 0 : backlog.pending() + started);
      }
      for (LeaseBegun lease : leases) {
        Long left = waiting.get(lease.key());
        if (left != null) {
          served(lease);
          setWaiting(lease.key(), left - 1);
        }
      }
      followed.stream()
          .filter(Backlog::isPurged)
          .forEach(backlog -> setWaiting(backlog.key(), backlog.pending()));
    }

    private void setWaiting(String tenant, long count) {
      if (count > 0) {
        waiting.put(tenant, count);
      } else if (waiting.remove(tenant) != null) {
        pairs.remove(tenant);
        pairs.values().forEach(ofOther -> ofOther.remove(tenant));
      }
    }

    private void served(LeaseBegun lease) {
      for (String other : waiting.keySet()) {
        if (!other.equals(lease.key())) {
          served(lease, other);
        }
      }
    }

    /**
     * With a cost of 1 per message, a complete visit serves exactly weight times quantum messages,
     * and between two visits of one tenant there is exactly one visit of each other pending tenant.
     * Over any period, the service per weight of two tenants therefore differs by at most one
     * quantum.
     */
    private void served(LeaseBegun lease, String other) {
      boolean isFirst = lease.key().compareTo(other) < 0;
      String left = isFirst ? lease.key() : other;
      String right = isFirst ? other : lease.key();
      Pair pair =
          pairs.computeIfAbsent(left, _ -> new HashMap<>()).computeIfAbsent(right, _ -> new Pair());
      long leftWeight = weight(left);
      long rightWeight = weight(right);
      pair.difference += isFirst ? rightWeight : -leftWeight;
      pair.least = Math.min(pair.least, pair.difference);
      pair.most = Math.max(pair.most, pair.difference);
      if (pair.most - pair.least > quantum * leftWeight * rightWeight) {
        findings.breach(
            Invariant.FAIRNESS_BOUND,
            "In queue "
                + queue
                + ", at lease "
                + lease.lease()
                + ", tenants "
                + left
                + " and "
                + right
                + " with weights "
                + leftWeight
                + " and "
                + rightWeight
                + " both had pending messages, but their service per weight differed by more"
                + " than the quantum of "
                + quantum);
      }
    }

    private long weight(String tenant) {
      return weights.getOrDefault(new FlowId(queue, tenant), 1);
    }
  }
}
