package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.Setting;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LimitAmount;
import dev.vez.simulation.audit.Event.Backlog;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.Scheduled;
import dev.vez.simulation.audit.Event.Waiting;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that messages which need several limits do not starve behind messages of the same queue
 * that need only some of those limits.
 *
 * <p>Limits keep capacity for such messages only while each missing limit frees capacity at least
 * once a second. If one of their limits has delivered nothing for longer, the count restarts.
 * Nothing is counted while shared limits have concurrency limits, because these can keep capacity
 * for other messages for a long time.
 */
final class StarvationAudit extends EntryAudit {

  private static final long PAUSE_MICROS_MAX = 1_000_000;

  /**
   * How often each limit may deliver others first before it keeps capacity, or while it does so for
   * others that starve. The greatest number observed was 11.
   */
  private static final int OVERTAKING_MAX = 20;

  private record FlowId(QueueId queue, String tenant) {}

  /** What the next messages of some tenants of a queue need. */
  private record Needs(QueueId queue, List<String> sharedLimits) {}

  private final int mostOvertaking;
  private final Findings findings;

  /**
   * @param rotation messages that all tenants of a queue deliver if each has a turn. Some tenants
   *     may have waited for longer than those that starve.
   */
  StarvationAudit(int rotation, Findings findings) {
    this.mostOvertaking = 2 * rotation + OVERTAKING_MAX;
    this.findings = findings;
  }

  @Override
  void judge(List<Scheduled> events) {
    WaitingTenants tenants = new WaitingTenants();
    for (Scheduled event : events) {
      tenants.follow(event);
      tenants.overtaking.forEach(
          (needs, counts) -> {
            if (counts.rounds > mostOvertaking) {
              findings.breach(
                  Invariant.NO_TENANT_STARVES,
                  "Up to entry %d, messages of queue %s that need %s have waited while each of these limits has delivered others %d times"
                      .formatted(event.index(), needs.queue, needs.sharedLimits, counts.rounds));
            }
          });
    }
  }

  /** Messages with smaller needs that were delivered first. */
  private static final class Overtaking {
    private final Set<String> limits = new HashSet<>();

    /** How often each of the limits has delivered at least one of them. */
    int rounds;

    void count(Needs needs, Set<String> taken) {
      needs.sharedLimits.stream().filter(taken::contains).forEach(limits::add);
      if (limits.size() == needs.sharedLimits.size()) {
        limits.clear();
        rounds++;
      }
    }
  }

  /** The tenants that wait for several limits. The order of its maps has no effect. */
  private static final class WaitingTenants {

    private final Map<FlowId, Needs> needs = new HashMap<>();

    /** What their limits have delivered to other tenants since they began to wait. */
    final Map<Needs, Overtaking> overtaking = new HashMap<>();

    /** Log time of the last delivery, by shared limit. */
    private final Map<String, Long> lastMicros = new HashMap<>();

    private final Set<String> withConcurrency = new HashSet<>();

    void follow(Scheduled event) {
      for (CatalogueChange.SetConcurrency change : event.slots()) {
        if (change.max() == Setting.UNSET) {
          withConcurrency.remove(change.sharedLimit());
        } else {
          withConcurrency.add(change.sharedLimit());
        }
      }
      if (!withConcurrency.isEmpty()) {
        overtaking.clear();
      }
      event.leases().forEach(lease -> delivered(lease, event.logTimeMicros()));
      for (Backlog backlog : event.backlogs()) {
        needs.remove(new FlowId(backlog.queue(), backlog.key()));
      }
      for (Waiting each : event.waiting()) {
        needs.put(
            new FlowId(each.queue(), each.key()), new Needs(each.queue(), each.sharedLimits()));
      }
      if (!overtaking.isEmpty()) {
        overtaking.keySet().retainAll(Set.copyOf(needs.values()));
      }
    }

    private void delivered(LeaseBegun lease, long nowMicros) {
      Set<String> taken =
          lease.amounts().stream().map(LimitAmount::sharedLimit).collect(Collectors.toSet());
      for (String sharedLimit : taken) {
        Long last = lastMicros.put(sharedLimit, nowMicros);
        if (last == null || nowMicros - last > PAUSE_MICROS_MAX) {
          overtaking.keySet().removeIf(each -> each.sharedLimits.contains(sharedLimit));
        }
      }
      if (taken.isEmpty() || !withConcurrency.isEmpty()) {
        return;
      }
      for (Needs each : Set.copyOf(needs.values())) {
        if (!each.queue.equals(lease.queue())) {
          continue;
        }
        if (taken.containsAll(each.sharedLimits)) {
          overtaking.remove(each);
        } else {
          overtaking.computeIfAbsent(each, _ -> new Overtaking()).count(each, taken);
        }
      }
    }
  }
}
