package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.ports.api.QueueSummary;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.SettingOf;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
  private final List<SettingOf> settings = new ArrayList<>();

  /** Overrides that are removed for good. */
  private final Set<SettingOf> calm = new HashSet<>();

  /** Overrides that could not be removed because their queue was missing. They may outlast it. */
  private final Set<SettingOf> withoutQueue = new HashSet<>();

  TenantSettingAdministrator(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.declarer = new Declarer(world, cluster, gateway, scenario);
    if (scenario.hasTenantSettings()) {
      scenario.queues().forEach(this::addSettings);
      scenario.limitNames().forEach(name -> add(Target.ofLimit(name), Setting.CONCURRENCY));
    }
    if (scenario.hasTenantRates()) {
      scenario.queues().forEach(this::addRates);
    }
  }

  private void addSettings(QueuePlan queue) {
    add(
        Target.ofQueue(queue.name()),
        Setting.PAUSED,
        Setting.PER_TENANT_CONCURRENCY,
        Setting.FAIR_BY);
    for (FlowPlan flow : queue.flows()) {
      add(
          Target.ofTenant(queue.name(), flow.tenant()),
          Setting.CONCURRENCY,
          Setting.WEIGHT,
          Setting.PAUSED);
    }
  }

  private void addRates(QueuePlan queue) {
    add(Target.ofQueue(queue.name()), Setting.PER_TENANT_RATE);
    queue.flows().forEach(flow -> add(Target.ofTenant(queue.name(), flow.tenant()), Setting.RATE));
  }

  private void add(Target target, Setting... ofTarget) {
    Stream.of(ofTarget).forEach(setting -> settings.add(new SettingOf(target, setting)));
  }

  /** Changes settings until faults end. */
  void start() {
    declarer.start();
    changeLater();
  }

  private void changeLater() {
    if (!settings.isEmpty()) {
      world.afterMicros(chance().between(1, CHANGE_MICROS_MAX), this::changeNext);
    }
  }

  /** Removes all settings, so that all queues drain. */
  void calmDown() {
    declarer.calmDown();
    settings.forEach(this::calmDown);
  }

  /** Removes all settings again, since an earlier forwarded call may have taken effect. */
  void calmDownAgain() {
    calm.clear();
    withoutQueue.clear();
    calmDown();
  }

  /** Removes the overrides of queues that exist again, and returns whether no settings apply. */
  boolean drain(List<QueueSummary> queues) {
    Set<String> names = queues.stream().map(QueueSummary::name).collect(Collectors.toSet());
    for (SettingOf each : settings) {
      if (names.contains(each.target().queue()) && withoutQueue.remove(each)) {
        calmDown(each);
      }
    }
    return settings.stream().allMatch(this::isCalm) && declarer.isCalm();
  }

  private boolean isCalm(SettingOf setting) {
    return calm.contains(setting) || withoutQueue.contains(setting);
  }

  private void calmDown(SettingOf setting) {
    if (!isCalm(setting)) {
      override(
          setting,
          Settings.NONE,
          answer -> {
            if (answer == AuditedAnswer.ACCEPTED) {
              calm.add(setting);
            } else if (answer == AuditedAnswer.QUEUE_NOT_FOUND) {
              withoutQueue.add(setting);
            }
          });
      world.afterMicros(chance().between(1, RETRY_MICROS_MAX), () -> calmDown(setting));
    }
  }

  private void changeNext() {
    if (!world.faults().areOver()) {
      SettingOf next = chance().any(settings);
      override(next, draw(next.setting()), _ -> {});
      changeLater();
    }
  }

  private Settings draw(Setting setting) {
    if (chance().percent(30)) {
      return Settings.NONE;
    }
    Setting burst = setting.burst();
    if (burst != null) {
      return Settings.of(setting, chance().skewed(TOKEN / 5, 20 * TOKEN))
          .with(burst, chance().skewed(TOKEN, 9 * TOKEN));
    }
    return switch (setting) {
      case FAIR_BY -> Settings.of(setting, chance().percent(80) ? "time" : "messages");
      case PAUSED -> Settings.of(setting, true);
      default -> Settings.of(setting, chance().skewed(1, VALUE_MAX));
    };
  }

  private void override(SettingOf setting, Settings values, Consumer<AuditedAnswer> onAnswer) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      gateway.override(new Connection(world, node), setting, values, onAnswer);
    }
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
