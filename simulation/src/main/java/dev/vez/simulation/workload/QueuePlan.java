package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.simulation.audit.FailurePlan;
import dev.vez.simulation.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Properties of a queue in a scenario.
 *
 * @param name its name
 * @param visibilityMillis duration of its leases
 * @param hasScript whether a script chooses tenants and weights
 * @param hasFailureScript whether a script decides on failed attempts
 * @param keepsOrder whether it has the setting keep_order
 * @param flows tenants that producers use
 * @param tenants how producers name tenants; null if a script chooses them, or if there is only the
 *     default tenant
 * @param lanes number of lanes that the messages of each tenant use
 */
record QueuePlan(
    String name,
    long visibilityMillis,
    boolean hasScript,
    boolean hasFailureScript,
    boolean keepsOrder,
    List<FlowPlan> flows,
    @Nullable TenantPlan tenants,
    int lanes) {

  /** Creates a queue without lanes. */
  QueuePlan(
      String name,
      long visibilityMillis,
      boolean hasScript,
      boolean hasFailureScript,
      boolean keepsOrder,
      List<FlowPlan> flows,
      @Nullable TenantPlan tenants) {
    this(name, visibilityMillis, hasScript, hasFailureScript, keepsOrder, flows, tenants, 0);
  }

  /**
   * Draws a queue.
   *
   * @param sharedLimits shared limits to choose from
   */
  static QueuePlan draw(SeededRandom chance, int number, List<String> sharedLimits) {
    boolean hasScript = chance.percent(60);
    TenantPlan tenants =
        !hasScript && chance.percent(75) ? TenantPlan.draw(chance, sharedLimits) : null;
    boolean hasWeights = hasScript && chance.percent(50);
    int throttledPercent = sharedLimits.isEmpty() ? 0 : chance.between(0, 100);
    List<FlowPlan> flows = new ArrayList<>();
    if (hasScript || tenants != null) {
      int count = chance.skewed(1, 12);
      for (int i = 0; i < count; i++) {
        flows.add(
            new FlowPlan(
                "key-" + i,
                hasWeights ? chance.skewed(1, 5) : 1,
                chance.percent(throttledPercent) ? some(chance, sharedLimits) : List.of()));
      }
    } else {
      flows.add(new FlowPlan(EnqueueHookOutput.DEFAULT_TENANT, 1, List.of()));
    }
    return new QueuePlan(
        nameOf(number),
        chance.skewed(1_000L, 20_000L),
        hasScript,
        chance.percent(60),
        chance.percent(25),
        flows,
        tenants);
  }

  /** Returns a similar queue without limits, failure script and keep_order. */
  QueuePlan withLeases(long newVisibilityMillis) {
    return new QueuePlan(
        name,
        newVisibilityMillis,
        hasScript,
        false,
        /* keepsOrder= */ false,
        flows.stream().map(each -> new FlowPlan(each.tenant(), each.weight(), List.of())).toList(),
        tenants == null ? null : TenantPlan.PLAIN);
  }

  /**
   * Returns a similar queue with tenants that need both limits, and others that need one of them.
   */
  QueuePlan withLimits(List<String> both) {
    List<List<String>> needs = List.of(both, both.subList(0, 1), both.subList(1, 2));
    return new QueuePlan(
        name,
        visibilityMillis,
        true,
        hasFailureScript,
        keepsOrder,
        IntStream.range(0, 2 * needs.size())
            .mapToObj(i -> new FlowPlan("key-" + i, 1, needs.get(i % needs.size())))
            .toList(),
        /* tenants= */ null);
  }

  /** Returns the same queue with lanes. Few tenants let messages meet in a lane more often. */
  QueuePlan withLanes(SeededRandom chance) {
    List<FlowPlan> fewer = flows.subList(0, Math.min(flows.size(), chance.skewed(1, 12)));
    return new QueuePlan(
        name,
        visibilityMillis,
        hasScript,
        hasFailureScript,
        keepsOrder,
        fewer,
        tenants,
        chance.skewed(1, 12));
  }

  /** Returns the lane of the message with this number; empty for none. */
  String laneOf(long number) {
    int mixed = Long.hashCode(number * 0x9E3779B97F4A7C15L) >>> 8;
    return lanes == 0 || mixed % 5 == 0 ? "" : laneName(mixed / 5 % lanes);
  }

  static String laneName(int lane) {
    return "lane-" + lane;
  }

  /** Draws one or two shared limits, sometimes the same one twice. */
  private static List<String> some(SeededRandom chance, List<String> sharedLimits) {
    String first = chance.any(sharedLimits);
    return chance.percent(60) ? List.of(first) : List.of(first, chance.any(sharedLimits));
  }

  private static String nameOf(int number) {
    return "queue-" + number;
  }

  /** Returns the name of the dead-letter queue, which is created with the queue. */
  String deadLetters() {
    return name + ".dlq";
  }

  /** Returns the settings with which the queue is created. */
  Settings settings() {
    return (tenants == null ? Settings.NONE : tenants.settings())
        .with(Setting.ON_ENQUEUE, hasScript ? Scripts.BY_HEADERS : "")
        .with(Setting.ON_FAILURE, hasFailureScript ? Scripts.FAILURE_BY_HEADERS : "")
        .with(Setting.KEEP_ORDER, keepsOrder)
        .with(Setting.RETRY_DELAYS, FailurePlan.RETRY_DELAYS)
        .with(Setting.VISIBILITY_TIMEOUT, visibilityMillis);
  }
}
