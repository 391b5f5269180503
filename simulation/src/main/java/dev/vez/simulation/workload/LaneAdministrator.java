package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.ports.api.Purge;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Changes the limits of lanes, and pauses, resumes and purges lanes, until faults end. */
final class LaneAdministrator {

  private static final long PAUSE_MICROS_MAX = 5_000_000;
  private static final long LANE_PAUSE_MILLIS_MAX = 20_000;
  private static final long RATE_MICROS_MIN = 200_000;
  private static final long RATE_MICROS_MAX = 20_000_000;

  /** When the rates are removed after faults have ended. Nodes may still be starting at first. */
  private static final List<Long> CALM_MICROS = List.of(1L, 10_000_000L, 60_000_000L);

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Scenario scenario;

  LaneAdministrator(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.scenario = scenario;
  }

  /** Gives most messages one of a few lanes, in runs that have lanes. */
  static MessageContent inAnyLane(MessageContent content, Scenario scenario, SeededRandom chance) {
    return scenario.has(Feature.LANES) && chance.percent(70)
        ? content.withLane(QueuePlan.laneName(chance.between(0, 2)))
        : content;
  }

  void start() {
    // In most runs, only failures pause lanes, and nothing shortens these pauses.
    actLater(/* pauses= */ world.chance().percent(40));
  }

  /** Removes the rates, so that the queues can be drained in time. */
  void calmDown(BooleanSupplier isDrained) {
    for (long micros : CALM_MICROS) {
      world.afterMicros(
          micros,
          () -> {
            Endpoint node = isDrained.getAsBoolean() ? null : cluster.nodeToCall();
            if (node != null) {
              for (QueuePlan queue : scenario.queues()) {
                gateway.update(
                    new Connection(world, node),
                    SettingsChange.override(
                        Target.ofQueue(queue.name()), Settings.NONE, Setting.PER_LANE_RATE));
              }
            }
          });
    }
  }

  private void actLater(boolean pauses) {
    world.afterMicros(
        world.chance().between(1, PAUSE_MICROS_MAX),
        () -> {
          if (!world.faults().areOver()) {
            Endpoint node = cluster.nodeToCall();
            if (node != null) {
              act(new Connection(world, node), world.chance(), pauses);
            }
            actLater(pauses);
          }
        });
  }

  private void act(Connection connection, SeededRandom chance, boolean pauses) {
    QueuePlan queue = chance.any(scenario.queues());
    Target target = Target.ofQueue(queue.name());
    String tenant = chance.any(queue.flows()).tenant();
    String lane = QueuePlan.laneName(chance.between(0, queue.lanes()));
    switch (chance.between(0, pauses ? 11 : 6)) {
      case 0, 1 ->
          gateway.update(
              connection,
              SettingsChange.override(
                  target, Settings.of(Setting.PER_LANE_CONCURRENCY, chance.skewed(1, 4))));
      case 2, 3 ->
          gateway.update(
              connection,
              SettingsChange.override(
                  target,
                  Settings.of(
                      Setting.PER_LANE_RATE, chance.skewed(RATE_MICROS_MIN, RATE_MICROS_MAX))));
      case 4, 5 ->
          gateway.update(
              connection,
              SettingsChange.override(
                  target,
                  Settings.NONE,
                  chance.percent(50) ? Setting.PER_LANE_RATE : Setting.PER_LANE_CONCURRENCY));
      case 6 -> {
        if (scenario.hasMaintenance()) {
          gateway.purge(
              connection,
              new Purge(chance.percent(80) ? queue.name() : queue.deadLetters(), tenant, 0, lane));
        }
      }
      default ->
          gateway.pause(
              connection,
              queue.name(),
              tenant,
              lane,
              chance.percent(30) ? 0 : chance.skewed(1L, LANE_PAUSE_MILLIS_MAX));
    }
  }
}
