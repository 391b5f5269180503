package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.simulation.audit.Event.Backlog;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the limits of tenants over all leases: concurrency, rate, and pauses. An entry starts its
 * leases after everything else, so no tenant for which it started a lease may be above its
 * concurrency limit after the entry. A tenant may be above its limit if the limit was lowered.
 */
final class TenantLimitAudit extends EntryAudit {

  private record FlowId(QueueId queue, String tenant) {}

  private final Findings findings;

  TenantLimitAudit(Findings findings) {
    this.findings = findings;
  }

  @Override
  void judge(List<Scheduled> events) {
    Map<FlowId, TenantSettings> settings = new HashMap<>();
    Map<FlowId, TokenAllowance> allowances = new HashMap<>();
    for (Scheduled event : events) {
      for (CatalogueChange.SetTenantSettings change : event.tenantSettings()) {
        for (CatalogueChange.TenantValue each : change.values()) {
          settings.merge(
              new FlowId(change.queue(), each.tenant()),
              TenantSettings.NONE.with(each.setting(), each.value()),
              (earlier, _) -> earlier.with(each.setting(), each.value()));
          if (each.setting() == Setting.RATE) {
            // The new rate applies from the last delivery on, so nothing is known about its tokens.
            allowances
                .keySet()
                .removeIf(
                    tenant ->
                        tenant.queue.equals(change.queue())
                            && (each.tenant().equals(tenant.tenant)
                                || each.tenant().equals(TenantSettings.EACH_TENANT)));
          }
        }
      }
      Set<FlowId> served = new HashSet<>();
      for (LeaseBegun lease : event.leases()) {
        FlowId tenant = new FlowId(lease.queue(), lease.key());
        served.add(tenant);
        RateLimit rate = rate(tenant, settings);
        if (rate != null
            && !allowances
                .computeIfAbsent(tenant, _ -> TokenAllowance.full(rate, event.logTimeMicros()))
                .take(1, event.logTimeMicros())) {
          findings.breach(
              Invariant.THROTTLE_NEVER_EXCEEDED,
              "Entry %d, at %d us, started more leases of tenant %s in queue %s than %s allows"
                  .formatted(
                      event.index(), event.logTimeMicros(), tenant.tenant(), tenant.queue(), rate));
        }
      }
      for (Backlog backlog : event.backlogs()) {
        FlowId tenant = new FlowId(backlog.queue(), backlog.key());
        long limit = concurrency(tenant, settings);
        if (served.contains(tenant) && backlog.leased() > limit) {
          findings.breach(
              Invariant.CONCURRENCY_NEVER_EXCEEDED,
              "Entry %d started a lease of tenant %s in queue %s, which now has %d, but its limit is %d"
                  .formatted(
                      event.index(), tenant.tenant(), tenant.queue(), backlog.leased(), limit));
        }
      }
    }
  }

  private static long concurrency(FlowId tenant, Map<FlowId, TenantSettings> settings) {
    TenantSettings own = settings.getOrDefault(tenant, TenantSettings.NONE);
    TenantSettings each = ofEach(tenant, settings);
    if (own.isPaused() || each.isPaused()) {
      return 0;
    }
    long limit = own.concurrency() == Setting.UNSET ? each.concurrency() : own.concurrency();
    return limit == Setting.UNSET ? Long.MAX_VALUE : limit;
  }

  private static @Nullable RateLimit rate(FlowId tenant, Map<FlowId, TenantSettings> settings) {
    var own = settings.getOrDefault(tenant, TenantSettings.NONE).rate();
    var limit = own == null ? ofEach(tenant, settings).rate() : own;
    return limit == null ? null : new RateLimit(limit.rateMicros(), limit.burstMicros());
  }

  private static TenantSettings ofEach(FlowId tenant, Map<FlowId, TenantSettings> settings) {
    return settings.getOrDefault(
        new FlowId(tenant.queue(), TenantSettings.EACH_TENANT), TenantSettings.NONE);
  }
}
