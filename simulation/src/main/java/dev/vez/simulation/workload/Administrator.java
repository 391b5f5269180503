package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.ports.api.Redrive;
import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.SettingOf;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Creates all queues. In some runs it also deletes and recreates them, redrives dead letters and
 * limits attempts.
 */
final class Administrator {

  private static final long RETRY_MICROS_MAX = 1_000_000;

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Scenario scenario;
  private final Set<String> created = new HashSet<>();

  Administrator(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.scenario = scenario;
  }

  /** Creates all queues, and continues until faults end. */
  void start() {
    scenario.queues().forEach(this::create);
    churnLater();
    redriveLater();
  }

  /** Retries until the queue exists. */
  private void create(QueuePlan queue) {
    if (created.contains(queue.name()) || world.faults().areOver()) {
      return;
    }
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      gateway.create(
          new Connection(world, node),
          queue,
          answer -> {
            if (answer == AuditedAnswer.ACCEPTED || answer == AuditedAnswer.QUEUE_EXISTS) {
              created.add(queue.name());
            }
          });
    }
    world.afterMicros(chance().between(1, RETRY_MICROS_MAX), () -> create(queue));
  }

  private void churnLater() {
    if (scenario.churnEveryMillis() > 0) {
      world.afterMicros(
          chance().between(1, TimeUnit.MILLISECONDS.toMicros(scenario.churnEveryMillis())),
          () -> {
            if (!world.faults().areOver()) {
              churn(chance().any(scenario.queues()));
              churnLater();
            }
          });
    }
  }

  private void redriveLater() {
    if (scenario.redriveEveryMillis() > 0) {
      world.afterMicros(
          chance().between(1, TimeUnit.MILLISECONDS.toMicros(scenario.redriveEveryMillis())),
          () -> {
            if (!world.faults().areOver()) {
              if (chance().percent(15)) {
                limitAttempts(chance().any(scenario.queues()));
              } else {
                redrive(chance().any(scenario.queues()));
              }
              redriveLater();
            }
          });
    }
  }

  /** Redrives all or some messages, of all tenants or one, immediately or at a limited rate. */
  private void redrive(QueuePlan queue) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      gateway.redrive(
          new Connection(world, node),
          new Redrive(
              queue.deadLetters(),
              chance().percent(50) ? 0 : chance().skewed(1L, 20L),
              chance().percent(75) ? null : chance().any(queue.flows()).tenant(),
              null,
              chance().percent(75) ? 0 : chance().skewed(2L, 100L),
              chance().percent(5)));
    }
  }

  private void limitAttempts(QueuePlan queue) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      gateway.override(
          new Connection(world, node),
          new SettingOf(Target.ofQueue(queue.name()), Setting.MAX_ATTEMPTS),
          chance().percent(20)
              ? Settings.NONE
              : Settings.of(Setting.MAX_ATTEMPTS, chance().skewed(0, 4)),
          _ -> {});
    }
  }

  private void churn(QueuePlan queue) {
    Endpoint node = cluster.nodeToCall();
    if (node == null) {
      return;
    }
    Connection connection = new Connection(world, node);
    switch (chance().between(0, 3)) {
      case 0 -> gateway.delete(connection, queue.name());
      case 1 -> gateway.list(connection, (_, _) -> {});
      default -> gateway.create(connection, queue, _ -> {});
    }
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
