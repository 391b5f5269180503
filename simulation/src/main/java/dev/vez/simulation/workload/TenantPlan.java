package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.message.LimitAmount;
import dev.vez.simulation.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings of a queue without a script, whose producers name tenants and limits. It also
 * predicts their effects, independently of the broker.
 *
 * @param required limits that apply to every message
 * @param ofEachTenant prefixes of limits that apply to every message, followed by its tenant
 * @param voluntary prefixes of limits that messages may name
 * @param delayMillis delay of messages that have none of their own
 * @param requiresTenant whether messages without a tenant are rejected
 * @param sharesIdempotencyKeys whether idempotency keys are unique in the queue, not in the tenant
 */
record TenantPlan(
    List<String> required,
    List<String> ofEachTenant,
    List<String> voluntary,
    long delayMillis,
    boolean requiresTenant,
    boolean sharesIdempotencyKeys) {

  /** Its producers have an API key that is bound to it. */
  static final String BOUND_TENANT = "key-1";

  /** Has neither limits nor a delay. */
  static final TenantPlan PLAIN = new TenantPlan(List.of(), List.of(), List.of(), 0, false, false);

  static TenantPlan draw(SeededRandom chance, List<String> sharedLimits) {
    List<String> prefixes = sharedLimits.stream().map(key -> key + ":").toList();
    return new TenantPlan(
        oneOrNone(chance, sharedLimits),
        oneOrNone(chance, prefixes),
        prefixes,
        chance.percent(20) ? chance.skewed(1L, 5_000L) : 0,
        chance.percent(50),
        chance.percent(40));
  }

  private static List<String> oneOrNone(SeededRandom chance, List<String> all) {
    return all.isEmpty() || chance.percent(50) ? List.of() : List.of(chance.any(all));
  }

  Settings settings() {
    Settings settings =
        Settings.of(Setting.DELAY, delayMillis)
            .with(Setting.REQUIRE_TENANT, requiresTenant)
            .with(Setting.IDEMPOTENCY_SCOPE, sharesIdempotencyKeys ? "queue" : "tenant");
    List<String> entries = new ArrayList<>(required);
    ofEachTenant.forEach(prefix -> entries.add(prefix + "{tenant}"));
    voluntary.forEach(prefix -> entries.add(prefix + "*"));
    return entries.isEmpty() ? settings : settings.with(Setting.SHARED_LIMITS, entries);
  }

  /** Returns the wanted amounts that a producer of this tenant may send. */
  Map<String, Integer> toSend(String tenant, List<LimitAmount> wanted) {
    Map<String, Integer> limits = new TreeMap<>();
    for (LimitAmount each : wanted) {
      String name = each.sharedLimit();
      if (!tenant.equals(BOUND_TENANT)
          && (required.contains(name) || voluntary.stream().anyMatch(name::startsWith))) {
        limits.put(name, (int) each.amount());
      }
    }
    return limits;
  }

  /** Returns the amounts with which a message must be delivered. */
  List<LimitAmount> expected(String tenant, Map<String, Integer> sent) {
    Map<String, Integer> all = new TreeMap<>(sent);
    Stream.concat(required.stream(), ofEachTenant.stream().map(prefix -> prefix + tenant))
        .forEach(name -> all.putIfAbsent(name, 1));
    return all.entrySet().stream()
        .map(each -> new LimitAmount(each.getKey(), each.getValue()))
        .toList();
  }
}
