package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.Setting;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LimitAmount;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the concurrency limits of shared limits over all leases. Leases that started before the
 * limit was set do not count. An entry starts its leases after everything else, so no shared limit
 * under which it started a lease may be exceeded after the entry.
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
        limits.set(change.sharedLimit(), change.max() == Setting.UNSET ? null : change.max());
        occupied.keySet().removeIf(name -> limits.of(name) == null);
      }
      leases.keySet().removeAll(event.endedLeases());
      leases.values().removeIf(lease -> event.deletedQueues().contains(lease.queue()));
      occupied.values().forEach(each -> each.retainAll(leases.keySet()));
      for (LeaseBegun lease : event.leases()) {
        leases.put(lease.lease(), lease);
        for (LimitAmount each : lease.amounts()) {
          String name = each.sharedLimit();
          Long max = limits.of(name);
          if (max != null) {
            Set<LeaseId> slots = occupied.computeIfAbsent(name, _ -> new HashSet<>());
            slots.add(lease.lease());
            if (slots.size() > max) {
              findings.breach(
                  Invariant.CONCURRENCY_NEVER_EXCEEDED,
                  "Entry %d started a lease with shared limit %s, which now has %d, but its limit is %d"
                      .formatted(event.index(), name, slots.size(), max));
            }
          }
        }
      }
    }
  }
}
