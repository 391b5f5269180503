package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.ports.api.Purge;
import dev.vez.simulation.audit.Event.Verb;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;

/** Repairs queues and stops jobs while messages are being delivered, until faults end. */
final class Janitor {

  private static final long PAUSE_MICROS_MAX = 20_000_000;
  private static final int STOP_PERCENT = 3;
  private static final long STOP_AFTER_MICROS_MAX = 2_000_000;

  /** Up to twice the grace period of a stopped job. */
  private static final long EXTENSION_MILLIS_MAX = 60_000;

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Scenario scenario;

  Janitor(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.scenario = scenario;
  }

  void start() {
    if (scenario.hasMaintenance()) {
      world.afterMicros(
          world.chance().between(1, PAUSE_MICROS_MAX),
          () -> {
            if (!world.faults().areOver()) {
              QueuePlan queue = world.chance().any(scenario.queues());
              if (world.chance().between(0, 1) == 0) {
                purge(queue);
              } else {
                update(queue);
              }
              start();
            }
          });
    }
  }

  /** Sometimes stops a job that a consumer has received, or cancels its tenant. */
  void watch(ConsumerMessage job) {
    SeededRandom chance = world.chance();
    if (scenario.hasMaintenance() && chance.percent(STOP_PERCENT)) {
      world.afterMicros(chance.skewed(0, STOP_AFTER_MICROS_MAX), () -> stop(job));
    }
  }

  private void stop(ConsumerMessage job) {
    Endpoint node = cluster.nodeToCall();
    SeededRandom chance = world.chance();
    if (node == null || world.faults().areOver()) {
      return;
    }
    Connection connection = new Connection(world, node);
    if (chance.percent(30)) {
      gateway.settle(connection, job, Verb.EXTEND, job.lease(), EXTENSION_MILLIS_MAX, _ -> {});
    }
    if (chance.percent(25)) {
      if (chance.percent(50)) {
        // The retry may be due, and have a consumer, just as the cancellation begins.
        gateway.settle(connection, job, Verb.NACK, job.lease(), 0, _ -> {});
      }
      gateway.cancelAll(connection, job.queue(), job.tenant());
    } else {
      gateway.stop(connection, job, chance.percent(40), chance.skewed(1, EXTENSION_MILLIS_MAX));
    }
  }

  /** Replaces scripts by equivalent ones, and prolongs new leases. */
  private void update(QueuePlan queue) {
    Endpoint node = cluster.nodeToCall();
    SeededRandom chance = world.chance();
    if (node != null) {
      Settings all =
          queue
              .settings()
              .only(Setting::isScript)
              .with(
                  Setting.VISIBILITY_TIMEOUT, queue.visibilityMillis() + chance.skewed(0L, 5_000L));
      gateway.update(
          new Connection(world, node),
          SettingsChange.override(Target.ofQueue(queue.name()), all.only(_ -> chance.percent(50))));
    }
  }

  /** Removes all messages, or filters them by tenant or age. */
  private void purge(QueuePlan queue) {
    Endpoint node = cluster.nodeToCall();
    SeededRandom chance = world.chance();
    if (node != null) {
      gateway.purge(
          new Connection(world, node),
          new Purge(
              chance.percent(80) ? queue.name() : queue.deadLetters(),
              chance.percent(50) ? null : chance.any(queue.flows()).tenant(),
              chance.percent(40) ? 0 : chance.skewed(1L, 20_000L)));
    }
  }
}
