package dev.vez.simulation.workload;

import dev.vez.domain.config.TenantSettings;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.RateLimit;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Changes settings of tenants while messages are being delivered: concurrency limits, rates,
 * weights, pauses, and whether turns are fair by time. Removes them all when faults end.
 */
final class TenantSettingAdministrator {

  /** The greatest weight and concurrency limit that are set. */
  static final int VALUE_MAX = 6;

  private static final long CHANGE_MICROS_MAX = 5_000_000;
  private static final long RETRY_MICROS_MAX = 1_000_000;
  private static final long TOKEN = 1_000_000;

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Declarer declarer;
  private final List<String> names = new ArrayList<>();

  /** Names of entries that are removed for good. */
  private final Set<String> calm = new HashSet<>();

  TenantSettingAdministrator(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.declarer = new Declarer(world, cluster, gateway, scenario);
    if (scenario.hasTenantSettings()) {
      scenario.queues().forEach(this::addNames);
      scenario.limitNames().forEach(tenant -> names.add("concurrency." + tenant));
    }
    if (scenario.hasTenantRates()) {
      scenario.queues().forEach(this::addRates);
    }
  }

  private void addNames(QueuePlan queue) {
    names.add("paused." + queue.name());
    names.add("concurrency." + queue.name() + "/*");
    names.add(fairBy(queue.name()));
    for (FlowPlan flow : queue.flows()) {
      String target = queue.name() + "/" + flow.tenant();
      names.add("concurrency." + target);
      names.add("weight." + target);
      names.add("paused." + target);
    }
  }

  private void addRates(QueuePlan queue) {
    String prefix = "throttle." + queue.name() + "/";
    names.add(prefix + TenantSettings.EACH_TENANT);
    queue.flows().forEach(flow -> names.add(prefix + flow.tenant()));
  }

  private static String fairBy(String queue) {
    return "queue." + queue + ".fair_by";
  }

  /** Changes settings until faults end. */
  void start() {
    declarer.start();
    changeLater();
  }

  private void changeLater() {
    if (!names.isEmpty()) {
      world.afterMicros(chance().between(1, CHANGE_MICROS_MAX), this::changeNext);
    }
  }

  /** Removes all settings, so that all queues drain. */
  void calmDown() {
    declarer.calmDown();
    names.forEach(this::calmDown);
  }

  /** Removes all settings again, since an earlier forwarded call may have taken effect. */
  void calmDownAgain() {
    calm.clear();
    calmDown();
  }

  boolean isCalm() {
    return calm.size() == names.size() && declarer.isCalm();
  }

  private void calmDown(String name) {
    if (!calm.contains(name)) {
      set(
          name,
          "",
          answer -> {
            if (answer == AuditedAnswer.ACCEPTED) {
              calm.add(name);
            }
          });
      world.afterMicros(chance().between(1, RETRY_MICROS_MAX), () -> calmDown(name));
    }
  }

  private void changeNext() {
    if (!world.faults().areOver()) {
      String name = chance().any(names);
      set(name, draw(name), _ -> {});
      changeLater();
    }
  }

  private String draw(String name) {
    if (chance().percent(30)) {
      return "";
    }
    if (name.startsWith("queue.")) {
      return chance().percent(80) ? "time" : "messages";
    }
    if (name.startsWith("throttle.")) {
      return new RateLimit(
              chance().skewed(TOKEN / 5, 20 * TOKEN), chance().skewed(TOKEN, 9 * TOKEN))
          .value();
    }
    return name.startsWith("paused.") ? "true" : Integer.toString(chance().skewed(1, VALUE_MAX));
  }

  private void set(String name, String value, Consumer<AuditedAnswer> onAnswer) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      gateway.setConfig(new Connection(world, node), name, value, onAnswer);
    }
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
