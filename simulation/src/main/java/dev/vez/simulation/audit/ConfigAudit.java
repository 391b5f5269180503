package dev.vez.simulation.audit;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.config.Setting;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.simulation.audit.Event.LimitStep;
import dev.vez.simulation.audit.Event.Scheduled;
import dev.vez.simulation.audit.Event.SetConfigCalled;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the runtime configuration: the values that the broker lists, and the limits that apply,
 * which must be exactly those that are configured.
 */
final class ConfigAudit {

  private static final String THROTTLE_PREFIX = "throttle.";

  private final ThrottleAudit throttles;
  private final Findings findings;
  private final ConfigStories stories;

  /** Values that may have been declared. A key without an override lists its declared value. */
  private final Set<ConfigRecord> declared = new HashSet<>();

  ConfigAudit(boolean isReplicated, ThrottleAudit throttles, Findings findings) {
    this.throttles = throttles;
    this.findings = findings;
    this.stories = new ConfigStories(isReplicated);
  }

  void called(SetConfigCalled call, long at) {
    stories.called(call, at);
  }

  void declared(List<ConfigRecord> values) {
    declared.addAll(values);
  }

  void over(SetConfigCalled call, AuditedAnswer answer, long at) {
    stories.over(call, answer, at);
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
      String key = "concurrency." + change.sharedLimit();
      String value = change.max() == Setting.UNSET ? "" : Long.toString(change.max());
      Set<String> expected = stories.values(key);
      if (!expected.contains(value)) {
        breach(value, key, expected);
      }
    }
  }

  void listed(Map<String, String> entries) {
    for (String key : stories.keys()) {
      String shown = entries.getOrDefault(key, "");
      Set<String> expected = stories.values(key);
      if (!expected.contains(shown)
          && !(expected.contains("") && declared.contains(new ConfigRecord(key, shown)))) {
        findings.breach(
            Invariant.ACCEPTED_CONFIG_STAYS,
            "The value of " + key + " is listed as " + shown + ", but must be one of " + expected);
      }
      checkRates(key);
    }
  }

  private void checkRates(String key) {
    // The rates of tenants are settings of their queues.
    if (key.startsWith(THROTTLE_PREFIX) && !key.contains("/")) {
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
