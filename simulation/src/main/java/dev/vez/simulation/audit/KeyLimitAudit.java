package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.KeySettings;
import dev.vez.domain.config.Setting;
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
 * Checks the limits of fairness keys over all leases: concurrency, rate, and pauses. An entry
 * starts its leases after everything else, so no key for which it has started one may be above its
 * concurrency limit after the entry. A key may be above its limit if the limit was lowered.
 */
final class KeyLimitAudit extends EntryAudit {

  private record KeyOf(QueueId queue, String key) {}

  private final Findings findings;

  KeyLimitAudit(Findings findings) {
    this.findings = findings;
  }

  @Override
  void judge(List<Scheduled> events) {
    Map<KeyOf, KeySettings> settings = new HashMap<>();
    Map<KeyOf, TokenAllowance> allowances = new HashMap<>();
    for (Scheduled event : events) {
      for (CatalogueChange.SetKeySettings change : event.keySettings()) {
        for (CatalogueChange.KeyValue each : change.values()) {
          settings.merge(
              new KeyOf(change.queue(), each.fairnessKey()),
              KeySettings.NONE.with(each.setting(), each.value()),
              (earlier, _) -> earlier.with(each.setting(), each.value()));
          if (each.setting() == Setting.RATE) {
            // The new rate applies from the last delivery on, so nothing is known about its tokens.
            allowances
                .keySet()
                .removeIf(
                    key ->
                        key.queue.equals(change.queue())
                            && (each.fairnessKey().equals(key.key)
                                || each.fairnessKey().equals(KeySettings.EACH_KEY)));
          }
        }
      }
      Set<KeyOf> served = new HashSet<>();
      for (LeaseBegun lease : event.leases()) {
        KeyOf key = new KeyOf(lease.queue(), lease.key());
        served.add(key);
        RateLimit rate = rate(key, settings);
        if (rate != null
            && !allowances
                .computeIfAbsent(key, _ -> TokenAllowance.full(rate, event.logTimeMicros()))
                .take(1, event.logTimeMicros())) {
          findings.breach(
              Invariant.THROTTLE_NEVER_EXCEEDED,
              "Entry %d, at %d us, started more leases of key %s in queue %s than %s allows"
                  .formatted(event.index(), event.logTimeMicros(), key.key(), key.queue(), rate));
        }
      }
      for (Backlog backlog : event.backlogs()) {
        KeyOf key = new KeyOf(backlog.queue(), backlog.key());
        long limit = concurrency(key, settings);
        if (served.contains(key) && backlog.leased() > limit) {
          findings.breach(
              Invariant.CONCURRENCY_NEVER_EXCEEDED,
              "Entry %d started a lease of key %s in queue %s, which now has %d, but its limit is %d"
                  .formatted(event.index(), key.key(), key.queue(), backlog.leased(), limit));
        }
      }
    }
  }

  private static long concurrency(KeyOf key, Map<KeyOf, KeySettings> settings) {
    KeySettings own = settings.getOrDefault(key, KeySettings.NONE);
    KeySettings each = ofEach(key, settings);
    if (own.isPaused() || each.isPaused()) {
      return 0;
    }
    long limit = own.concurrency() == Setting.UNSET ? each.concurrency() : own.concurrency();
    return limit == Setting.UNSET ? Long.MAX_VALUE : limit;
  }

  private static @Nullable RateLimit rate(KeyOf key, Map<KeyOf, KeySettings> settings) {
    var own = settings.getOrDefault(key, KeySettings.NONE).rate();
    var limit = own == null ? ofEach(key, settings).rate() : own;
    return limit == null ? null : new RateLimit(limit.rateMicros(), limit.burstMicros());
  }

  private static KeySettings ofEach(KeyOf key, Map<KeyOf, KeySettings> settings) {
    return settings.getOrDefault(new KeyOf(key.queue(), KeySettings.EACH_KEY), KeySettings.NONE);
  }
}
