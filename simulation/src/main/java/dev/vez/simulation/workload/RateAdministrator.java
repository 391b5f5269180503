package dev.vez.simulation.workload;

import dev.vez.simulation.audit.AuditedAnswer;
import dev.vez.simulation.audit.RateLimit;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Sets, changes and removes rate limits while messages are being delivered. */
final class RateAdministrator {

  private static final long RETRY_MICROS_MAX = 1_000_000;
  private static final String PREFIX = "throttle.";
  private static final long TOKEN = 1_000_000;

  /** A rate with which all queues drain in time if each message takes one token. */
  private static final RateLimit GENEROUS = new RateLimit(200 * TOKEN, 20 * TOKEN);

  /** The same for messages that take larger amounts. */
  private static final RateLimit MORE_GENEROUS = new RateLimit(4_000 * TOKEN, 20 * TOKEN);

  private final World world;
  private final ClusterView cluster;
  private final Gateway gateway;
  private final Scenario scenario;

  /** Shared limits that have their final value. */
  private final Set<String> calm = new HashSet<>();

  RateAdministrator(World world, ClusterView cluster, Gateway gateway, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.gateway = gateway;
    this.scenario = scenario;
  }

  /** Sets some rate limits, and continues to change them until faults end. */
  void start() {
    for (String name : scenario.limitNames()) {
      if (chance().percent(80)) {
        world.afterMicros(chance().skewed(0, RETRY_MICROS_MAX), () -> change(name));
      }
    }
    changeLater();
  }

  /**
   * Sets final values that let all queues drain: a high rate for some shared limits, none for
   * others.
   */
  void calmDown() {
    scenario.limitNames().forEach(name -> calmDown(name, chance().percent(60)));
  }

  /**
   * Sets the final values again, since an earlier forwarded call may have taken effect after the
   * first time.
   */
  void calmDownAgain() {
    calm.clear();
    calmDown();
  }

  boolean isCalm() {
    return calm.size() == scenario.limitNames().size();
  }

  private void calmDown(String name, boolean hasRate) {
    if (calm.contains(name)) {
      return;
    }
    RateLimit generous = scenario.hasSharedLimits() ? MORE_GENEROUS : GENEROUS;
    set(
        name,
        hasRate ? generous.value() : "",
        answer -> {
          if (answer == AuditedAnswer.ACCEPTED) {
            calm.add(name);
          }
        });
    world.afterMicros(chance().between(1, RETRY_MICROS_MAX), () -> calmDown(name, hasRate));
  }

  private void changeLater() {
    if (scenario.rateChangeEveryMillis() > 0 && !scenario.limitNames().isEmpty()) {
      world.afterMicros(
          chance().between(1, TimeUnit.MILLISECONDS.toMicros(scenario.rateChangeEveryMillis())),
          () -> {
            if (!world.faults().areOver()) {
              change(chance().any(scenario.limitNames()));
              changeLater();
            }
          });
    }
  }

  private void change(String name) {
    set(name, draw(), _ -> {});
  }

  /**
   * Draws a value: usually a rate that is reached, sometimes one that blocks all messages, or none.
   */
  private String draw() {
    if (scenario.isAboutLimits()) {
      return new RateLimit(chance().between(2 * TOKEN, 7 * TOKEN), TOKEN).value();
    }
    if (chance().percent(15)) {
      return "";
    }
    long rate = chance().skewed(TOKEN / 5, 20 * TOKEN);
    long burst =
        chance().percent(10) ? chance().between(0, TOKEN - 1) : chance().skewed(TOKEN, 20 * TOKEN);
    return new RateLimit(chance().percent(5) ? 0 : rate, burst).value();
  }

  private void set(String name, String value, Consumer<AuditedAnswer> onAnswer) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      gateway.setConfig(new Connection(world, node), PREFIX + name, value, onAnswer);
    }
  }

  private SeededRandom chance() {
    return world.chance();
  }
}
