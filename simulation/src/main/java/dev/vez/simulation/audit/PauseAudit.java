package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.Setting;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LimitAmount;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.LimitStep;
import dev.vez.simulation.audit.Event.Paused;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that paused tenants, shared limits and lanes deliver nothing until the pause has ended. A
 * later failure never shortens a pause, but removing a limit of a shared limit ends it, and so does
 * resuming a tenant. An administrator can replace the pause of a lane.
 */
final class PauseAudit extends EntryAudit {

  /** A tenant or shared limit, or a tenant's lane. */
  private record FlowId(QueueId queue, String key, String lane) {
    FlowId(QueueId queue, String key) {
      this(queue, key, "");
    }
  }

  private final Findings findings;

  PauseAudit(Findings findings) {
    this.findings = findings;
  }

  @Override
  void judge(List<Scheduled> events) {
    Map<FlowId, Long> ends = new HashMap<>();
    for (Scheduled event : events) {
      for (Paused pause : event.pauses()) {
        ends.merge(
            new FlowId(pause.queue(), pause.key(), pause.lane()),
            pause.untilMicros(),
            (earlier, later) -> pause.isReplacing() ? later : Math.max(earlier, later));
      }
      removedLimits(event).forEach(key -> ends.remove(new FlowId(QueueId.NONE, key)));
      for (CatalogueChange.SetTenantSettings change : event.tenantSettings()) {
        change.values().stream()
            .filter(each -> each.setting() == Setting.PAUSED && each.value() == Setting.UNSET)
            .forEach(each -> ends.remove(new FlowId(change.queue(), each.tenant())));
      }
      if (ends.isEmpty()) {
        continue;
      }
      for (LeaseBegun lease : event.leases()) {
        judge(event, new FlowId(lease.queue(), lease.key()), ends);
        judge(event, new FlowId(lease.queue(), lease.key(), lease.lane()), ends);
        for (LimitAmount each : lease.amounts()) {
          judge(event, new FlowId(QueueId.NONE, each.sharedLimit()), ends);
        }
      }
    }
  }

  /** Returns the shared limits whose pause the entry has ended by removing one of their limits. */
  private static List<String> removedLimits(Scheduled event) {
    List<String> keys = new ArrayList<>();
    for (LimitStep step : event.limits()) {
      if (step instanceof LimitStep.Set(var key, var limits) && limits == null) {
        keys.add(key);
      }
    }
    for (CatalogueChange.SetConcurrency change : event.slots()) {
      if (change.max() == Setting.UNSET) {
        keys.add(change.sharedLimit());
      }
    }
    return keys;
  }

  private void judge(Scheduled event, FlowId key, Map<FlowId, Long> ends) {
    long leftMicros = ends.getOrDefault(key, 0L) - event.logTimeMicros();
    if (leftMicros > 0) {
      findings.breach(
          Invariant.PAUSE_KEPT,
          "Entry %d started a lease of %s, which is paused for another %d us"
              .formatted(event.index(), key, leftMicros));
    }
  }
}
