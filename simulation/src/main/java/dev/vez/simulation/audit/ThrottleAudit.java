package dev.vez.simulation.audit;

import dev.vez.domain.config.LimitName;
import dev.vez.domain.message.LimitAmount;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.LimitStep;
import dev.vez.simulation.audit.Event.Scheduled;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks rate limits in log time, over all leases. Neither a leader change nor a restart may return
 * tokens that were taken.
 */
final class ThrottleAudit {

  private final Findings findings;
  private final List<Scheduled> told = new ArrayList<>();
  private Buckets buckets = new Buckets();

  ThrottleAudit(Findings findings) {
    this.findings = findings;
  }

  /** Returns the limits that apply under this name, or null if there are none. */
  @Nullable RateLimit limits(String each) {
    return buckets.configured.named(each);
  }

  void scheduled(Scheduled event) {
    told.add(event);
    String exceeded = buckets.follow(event);
    if (exceeded != null) {
      findings.breach(
          Invariant.THROTTLE_NEVER_EXCEEDED,
          "At entry "
              + event.index()
              + ", "
              + event.logTimeMicros()
              + " us, more was leased under "
              + exceeded
              + " than "
              + buckets.configured.of(exceeded)
              + " allows");
    }
  }

  /** A standalone node has lost the entries above {@code index}, and reuses their indices. */
  void reopened(long index) {
    if (!told.isEmpty() && told.getLast().index() > index) {
      told.removeIf(event -> event.index() > index);
      buckets = new Buckets();
      told.forEach(buckets::follow);
    }
  }

  /** The limits, and what may be taken from each shared limit. */
  private static final class Buckets {

    final ConfiguredLimits<RateLimit> configured = new ConfiguredLimits<>();
    private final Map<String, TokenAllowance> allowances = new TreeMap<>();

    /** Returns a shared limit whose limit was exceeded, or null. */
    @Nullable String follow(Scheduled event) {
      for (LimitStep step : event.limits()) {
        switch (step) {
          case LimitStep.Set(var each, var limits) -> set(each, limits, event);
          case LimitStep.Used(var lease, var name, var returned) ->
              allowance(name, event).correct(returned, lease.index(), event.logTimeMicros());
        }
      }
      String exceeded = null;
      for (LeaseBegun lease : event.leases()) {
        Set<String> taken = new HashSet<>();
        for (LimitAmount each : lease.amounts()) {
          String name = each.sharedLimit();
          if (taken.add(name)
              && !allowance(name, event).take(each.amount(), event.logTimeMicros())) {
            exceeded = name;
          }
        }
      }
      return exceeded;
    }

    private void set(String each, @Nullable RateLimit limits, Scheduled event) {
      TokenAllowance own = allowance(each, event);
      configured.set(each, limits);
      if (LimitName.isPattern(each)) {
        allowances.forEach(
            (name, allowance) -> {
              if (configured.named(name) == null && ConfiguredLimits.patternOf(name).equals(each)) {
                allowance.inherit(limits, event.index(), event.logTimeMicros());
              }
            });
      } else if (limits == null) {
        own.inherit(configured.of(each), event.index(), event.logTimeMicros());
      } else {
        own.set(limits, event.index(), event.logTimeMicros());
      }
    }

    /** A bucket starts full, since it has taken nothing before. */
    private TokenAllowance allowance(String name, Scheduled event) {
      return allowances.computeIfAbsent(
          name,
          _ -> {
            TokenAllowance created = new TokenAllowance();
            created.inherit(configured.of(name), 0, event.logTimeMicros());
            return created;
          });
    }
  }
}
