package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.ports.api.Redrive;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.List;

/**
 * Behaves like an SQS user, until faults end: lets queues share a dead-letter queue, which it also
 * redrives, deletes and creates again, and gives them a fixed window for idempotency keys.
 */
final class DeadLetterAdministrator {

  private static final long PAUSE_MICROS_MAX = 4_000_000;

  private static final QueuePlan SHARED =
      new QueuePlan(RunFacts.SHARED_DEAD_LETTERS, 5_000, false, false, false, List.of(), null);

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Scenario scenario;

  /** Most runs never delete the shared queue, because a deletion excuses lost messages. */
  private final boolean deletes;

  DeadLetterAdministrator(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.scenario = scenario;
    this.deletes = world.chance().percent(40);
  }

  void start() {
    world.afterMicros(
        world.chance().between(1, PAUSE_MICROS_MAX),
        () -> {
          if (!world.faults().areOver()) {
            Endpoint node = cluster.nodeToCall();
            if (node != null) {
              act(new Connection(world, node), world.chance());
            }
            start();
          }
        });
  }

  private void act(Connection connection, SeededRandom chance) {
    Target queue = Target.ofQueue(chance.any(scenario.queues()).name());
    switch (chance.between(0, deletes ? 10 : 9)) {
      case 0, 1, 2 -> gateway.create(connection, SHARED, _ -> {});
      case 3, 4, 5 ->
          gateway.update(
              connection,
              SettingsChange.override(
                  queue, Settings.of(Setting.DEAD_LETTER_QUEUE, SHARED.name())));
      case 6 ->
          gateway.update(
              connection, SettingsChange.override(queue, Settings.NONE, Setting.DEAD_LETTER_QUEUE));
      case 7 ->
          gateway.update(
              connection,
              SettingsChange.override(
                  queue, Settings.of(Setting.IDEMPOTENCY_WINDOW, chance.skewed(1_000L, 20_000L))));
      case 8, 9 ->
          gateway.redrive(
              connection,
              new Redrive(
                  SHARED.name(),
                  chance.percent(50) ? 0 : chance.skewed(1L, 20L),
                  null,
                  null,
                  chance.percent(75) ? 0 : chance.skewed(2L, 100L),
                  false));
      default -> gateway.delete(connection, SHARED.name());
    }
  }
}
