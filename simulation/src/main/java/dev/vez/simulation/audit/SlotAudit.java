package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.Setting;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.ThrottleAmount;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the concurrency limits of throttle keys over all leases. Leases that started before a key
 * had a limit do not count. An entry starts its leases after everything else, so no key for which
 * it has started one may be above its limit after the entry.
 */
final class SlotAudit extends EntryAudit {

  private final Findings findings;

  SlotAudit(Findings findings) {
    this.findings = findings;
  }

  @Override
  void judge(List<Scheduled> events) {
    ConfiguredLimits<Long> limits = new ConfiguredLimits<>();
    Map<String, Set<LeaseId>> occupied = new HashMap<>();
    Map<LeaseId, LeaseBegun> leases = new HashMap<>();
    for (Scheduled event : events) {
      for (CatalogueChange.SetConcurrency change : event.slots()) {
        limits.set(change.throttleKey(), change.max() == Setting.UNSET ? null : change.max());
        occupied.keySet().removeIf(key -> limits.of(key) == null);
      }
      leases.keySet().removeAll(event.endedLeases());
      leases.values().removeIf(lease -> event.deletedQueues().contains(lease.queue()));
      occupied.values().forEach(each -> each.retainAll(leases.keySet()));
      for (LeaseBegun lease : event.leases()) {
        leases.put(lease.lease(), lease);
        for (ThrottleAmount each : lease.amounts()) {
          String key = each.throttleKey();
          Long max = limits.of(key);
          if (max != null) {
            Set<LeaseId> slots = occupied.computeIfAbsent(key, _ -> new HashSet<>());
            slots.add(lease.lease());
            if (slots.size() > max) {
              findings.breach(
                  Invariant.CONCURRENCY_NEVER_EXCEEDED,
                  "Entry %d started a lease with throttle key %s, which now has %d, but its limit is %d"
                      .formatted(event.index(), key, slots.size(), max));
            }
          }
        }
      }
    }
  }
}
