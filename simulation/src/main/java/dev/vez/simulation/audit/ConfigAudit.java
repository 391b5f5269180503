package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.simulation.audit.Event.LimitStep;
import dev.vez.simulation.audit.Event.OverrideCalled;
import dev.vez.simulation.audit.Event.Scheduled;
import dev.vez.simulation.audit.Event.SetConfigCalled;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the runtime configuration and overrides: the values that the broker lists, and the limits
 * that apply, which must be exactly those that are configured.
 */
final class ConfigAudit {

  private static final String THROTTLE_PREFIX = "throttle.";

  private final ThrottleAudit throttles;
  private final Findings findings;
  private final ConfigStories<String> stories;
  private final ConfigStories<SettingOf> overrides;

  /** Queues that may have been deleted at some time. */
  private final Set<String> deleted = new HashSet<>();

  ConfigAudit(boolean isReplicated, ThrottleAudit throttles, Findings findings) {
    this.throttles = throttles;
    this.findings = findings;
    this.stories = new ConfigStories<>(isReplicated);
    this.overrides = new ConfigStories<>(isReplicated);
  }

  void called(SetConfigCalled call, long at) {
    stories.called(call, call.key(), call.value(), at);
  }

  void called(OverrideCalled call, long at) {
    overrides.called(call, call.setting(), call.setting().valueIn(call.values()), at);
  }

  void deleted(String queue) {
    deleted.add(queue);
  }

  void over(OverrideCalled call, AuditedAnswer answer, long at) {
    overrides.over(call, call.setting(), answer, at);
  }

  void over(SetConfigCalled call, AuditedAnswer answer, long at) {
    stories.over(call, call.key(), answer, at);
    if (answer == AuditedAnswer.ACCEPTED) {
      checkRates(call.key());
    }
  }

  /** An entry was applied, and other limits may apply from now on. */
  void scheduled(Scheduled event) {
    for (LimitStep step : event.limits()) {
      if (step instanceof LimitStep.Set(var key, var limits)) {
        checkRate(THROTTLE_PREFIX + key, limits);
      }
    }
    for (CatalogueChange.SetConcurrency change : event.slots()) {
      SettingOf key = new SettingOf(Target.ofLimit(change.sharedLimit()), Setting.CONCURRENCY);
      String value = change.max() == Setting.UNSET ? "" : Long.toString(change.max());
      Set<String> expected = overrides.values(key);
      if (!expected.contains(value)) {
        breach(value, key.toString(), expected);
      }
    }
  }

  void listed(Map<String, String> entries) {
    for (String key : stories.keys()) {
      checkListed(key, entries.getOrDefault(key, ""), stories.values(key));
      checkRates(key);
    }
  }

  void listedOverrides(Map<Target, Settings> listed) {
    for (SettingOf key : overrides.keys()) {
      String queue = key.target().queue();
      String shown = key.valueIn(listed.getOrDefault(key.target(), Settings.NONE));
      // The overrides of a missing queue are not listed, and only some of them outlast it.
      boolean mayBeGone =
          !queue.isEmpty()
              && (!listed.containsKey(Target.ofQueue(queue))
                  || (deleted.contains(queue) && !key.setting().requiresGlobalAdmin()));
      if (!shown.isEmpty() || !mayBeGone) {
        checkListed(key.toString(), shown, overrides.values(key));
      }
    }
  }

  private void checkListed(String key, String shown, Set<String> expected) {
    if (!expected.contains(shown)) {
      findings.breach(
          Invariant.ACCEPTED_CONFIG_STAYS,
          "The value of " + key + " is listed as " + shown + ", but must be one of " + expected);
    }
  }

  private void checkRates(String key) {
    if (key.startsWith(THROTTLE_PREFIX)) {
      checkRate(key, throttles.limits(key.substring(THROTTLE_PREFIX.length())));
    }
  }

  private void checkRate(String key, @Nullable RateLimit limits) {
    Set<String> expected = stories.values(key);
    boolean isExpected =
        expected.stream()
            .anyMatch(
                value -> value.isEmpty() ? limits == null : RateLimit.of(value).equals(limits));
    if (!isExpected) {
      breach(String.valueOf(limits), key, expected);
    }
  }

  private void breach(String applied, String key, Set<String> expected) {
    findings.breach(
        Invariant.ACCEPTED_CONFIG_STAYS,
        "The broker applies \"%s\" for %s, but the value must be one of %s"
            .formatted(applied, key, expected));
  }
}
