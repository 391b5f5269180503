package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * An application that is redeployed repeatedly, and declares different limits each time. The {@link
 * TenantSettingAdministrator} overrides the same settings. Declares no limits when faults end.
 */
final class Declarer {

  private static final long DEPLOY_MICROS_MAX = 5_000_000;
  private static final long RETRY_MICROS_MAX = 1_000_000;
  private static final long TOKEN = 1_000_000;

  /** A target, and its declaration without limits. */
  private record Plain(Target target, Settings settings) {}

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final boolean hasRates;
  private final List<Plain> targets = new ArrayList<>();
  private final Set<Plain> calm = new HashSet<>();

  Declarer(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.hasRates = scenario.hasTenantRates();
    for (QueuePlan queue :
        scenario.hasTenantSettings() ? scenario.queues() : List.<QueuePlan>of()) {
      // A declaration would create a deleted queue again, which the audit does not expect.
      if (scenario.churnEveryMillis() == 0) {
        Settings withoutScripts = queue.settings().only(setting -> !setting.isScript());
        targets.add(new Plain(Target.ofQueue(queue.name()), withoutScripts));
      }
      queue.flows().stream()
          .limit(3)
          .forEach(
              flow ->
                  targets.add(
                      new Plain(Target.ofTenant(queue.name(), flow.tenant()), Settings.NONE)));
    }
  }

  /** Declares settings until faults end. */
  void start() {
    if (!targets.isEmpty()) {
      world.afterMicros(
          chance().between(1, DEPLOY_MICROS_MAX),
          () -> {
            if (!world.faults().areOver()) {
              Plain plain = chance().any(targets);
              declare(plain.target(), plain.settings().withAll(draw(plain.target())), () -> {});
              start();
            }
          });
    }
  }

  private Settings draw(Target target) {
    Settings limits = Settings.NONE;
    boolean isQueue = target.kind() == Target.Kind.QUEUE;
    int max = TenantSettingAdministrator.VALUE_MAX;
    if (chance().percent(70)) {
      limits =
          limits.with(
              isQueue ? Setting.PER_TENANT_CONCURRENCY : Setting.CONCURRENCY,
              chance().skewed(1, max));
    }
    if (chance().percent(30)) {
      limits =
          isQueue
              ? limits.with(Setting.FAIR_BY, "time")
              : limits.with(Setting.WEIGHT, chance().skewed(1, max));
    }
    if (hasRates && chance().percent(50)) {
      limits =
          limits.with(
              isQueue ? Setting.PER_TENANT_RATE : Setting.RATE,
              chance().skewed(TOKEN / 5, 20 * TOKEN));
    }
    return limits;
  }

  /** Declares all targets without limits, so that all queues drain. */
  void calmDown() {
    calm.clear();
    targets.forEach(this::calmDown);
  }

  boolean isCalm() {
    return calm.size() == targets.size();
  }

  private void calmDown(Plain plain) {
    if (!calm.contains(plain)) {
      declare(plain.target(), plain.settings(), () -> calm.add(plain));
      world.afterMicros(chance().between(1, RETRY_MICROS_MAX), () -> calmDown(plain));
    }
  }

  /** Declares a target if its queue exists. Runs {@code onDone} unless the outcome is uncertain. */
  private void declare(Target target, Settings settings, Runnable onDone) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      gateway.declare(
          new Connection(world, node),
          SettingsChange.declare(target, settings),
          answer -> {
            if (answer == AuditedAnswer.ACCEPTED || answer == AuditedAnswer.QUEUE_NOT_FOUND) {
              onDone.run();
            }
          });
    }
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
