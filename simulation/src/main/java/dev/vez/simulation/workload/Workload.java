package dev.vez.simulation.workload;

import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.world.Connection;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * All clients of one Raft group. Once faults have ended, healthy consumers replace the others and
 * empty all queues.
 */
public final class Workload {

  private static final long LOOK_EVERY_MICROS = 250_000;

  private static final long LOST_MICROS_MAX = 10_000_000;

  /** Time between two suspensions of the broker. */
  private static final long STEADY_MICROS_MIN = 10_000_000;

  private static final long STEADY_MICROS_MAX = 60_000_000;

  private final World world;
  private final ClusterView cluster;
  private final Scenario scenario;
  private final Gateway gateway;
  private final Janitor janitor;
  private final BatchClient batches;
  private final KeyedJobClient namedJobs;
  private final LeavingTenants leaving;
  private final LaneAdministrator lanes;
  private final RateAdministrator rates;
  private final TenantSettingAdministrator keys;
  private final List<ConsumerClient> consumers = new ArrayList<>();
  private final Map<String, ConsumerClient> healthy = new TreeMap<>();
  private String remaining = "";
  private boolean hasCalmedAgain;
  private boolean drained;

  public Workload(World world, ClusterView cluster, Scenario scenario) {
    this.world = world;
    this.cluster = cluster;
    this.scenario = scenario;
    this.gateway = new Gateway(world, scenario);
    this.janitor = new Janitor(world, cluster, gateway, scenario);
    this.batches = new BatchClient(world, cluster, scenario);
    this.namedJobs = new KeyedJobClient(world, cluster, scenario);
    this.leaving = new LeavingTenants(world, cluster, scenario);
    this.lanes = new LaneAdministrator(world, cluster, gateway, scenario);
    this.rates = new RateAdministrator(world, cluster, gateway, scenario);
    this.keys = new TenantSettingAdministrator(world, cluster, gateway, scenario);
  }

  /** Starts all clients. */
  public void start() {
    new Administrator(world, cluster, gateway, scenario).start();
    janitor.start();
    rates.start();
    keys.start();
    for (int i = 0; i < scenario.keyAdministrators(); i++) {
      new KeyAdministrator(world, cluster.whole()).start();
    }
    for (int i = 0; i < scenario.producers(); i++) {
      new ProducerClient(world, cluster, gateway, scenario).start();
    }
    for (int i = 0; i < scenario.consumers(); i++) {
      ConsumerClient consumer =
          new ConsumerClient(
              world, cluster, gateway, scenario, scenario.manners(), this::anyQueue, janitor);
      consumers.add(consumer);
      consumer.start();
    }
    if (scenario.has(Feature.SHARED_DEAD_LETTERS)) {
      new DeadLetterAdministrator(world, cluster, gateway, scenario).start();
    }
    batches.start();
    namedJobs.start();
    leaving.start();
    if (scenario.has(Feature.LANES)) {
      lanes.start();
    }
    WorkerPlan workers = scenario.workers();
    if (workers != null) {
      startWorkers(workers);
    }
  }

  /** Starts the consumers of a lost broker, which still use its leases. */
  public void startLost(RecordImage copy) {
    Map<QueueId, String> names = new HashMap<>();
    for (StateRecord each : copy.all(RecordKey.Type.CATALOGUE)) {
      CatalogueRecord queue = (CatalogueRecord) each;
      names.put(queue.id(), queue.name());
    }
    for (StateRecord each : copy.all(RecordKey.Type.LEASE)) {
      LeaseRecord lease = (LeaseRecord) each;
      String queue = names.getOrDefault(lease.queue(), "");
      world.afterMicros(
          world.chance().skewed(0, LOST_MICROS_MAX),
          () -> {
            Endpoint node = cluster.nodeToCall();
            if (node != null) {
              gateway.extendLost(
                  new Connection(world, node),
                  queue,
                  new LeasedMessage(lease.message().id(), lease.id()));
            }
          });
    }
  }

  private void startWorkers(WorkerPlan plan) {
    String queue = scenario.queues().getFirst().name();
    for (int i = 0; i < plan.workers(); i++) {
      new HonestWorker(world, cluster, gateway, queue, plan, /* isOld= */ i % 2 == 1).start();
    }
    if (plan.brokerSuspendedMillisMax() > 0) {
      suspendLater(plan);
    }
  }

  /** Stops the broker for a while, again and again. */
  private void suspendLater(WorkerPlan plan) {
    world.afterMicros(
        world.chance().between(STEADY_MICROS_MIN, STEADY_MICROS_MAX),
        () -> {
          if (!world.faults().areOver()) {
            long micros =
                TimeUnit.MILLISECONDS.toMicros(
                    world.chance().between(1, plan.brokerSuspendedMillisMax()));
            cluster.whole().readyNodes().forEach(node -> node.suspend(micros));
            world.afterMicros(micros, () -> suspendLater(plan));
          }
        });
  }

  private String anyQueue() {
    if (scenario.has(Feature.SHARED_DEAD_LETTERS)
        && world.chance().percent(scenario.deadLettersPercent())) {
      return RunFacts.SHARED_DEAD_LETTERS;
    }
    QueuePlan queue = world.chance().any(scenario.queues());
    return world.chance().percent(scenario.deadLettersPercent())
        ? queue.deadLetters()
        : queue.name();
  }

  /**
   * Stops all consumers and starts healthy ones that empty all queues.
   *
   * @param isQuiet whether all calls have been answered
   */
  public void drain(BooleanSupplier isQuiet) {
    consumers.forEach(ConsumerClient::stop);
    rates.calmDown();
    keys.calmDown();
    if (scenario.has(Feature.LANES)) {
      lanes.calmDown(this::isDrained);
    }
    check(isQuiet);
  }

  /** Whether all queues are empty. */
  public boolean isDrained() {
    return drained;
  }

  /** Describes what is left to do. */
  public String remaining() {
    return remaining;
  }

  private void check(BooleanSupplier isQuiet) {
    Endpoint node = cluster.nodeToCall();
    if (node != null) {
      Connection connection = new Connection(world, node);
      if (healthy.isEmpty()) {
        remaining = "node " + node.id() + " has not listed its queues" + cluster.whole().describe();
      }
      gateway.list(
          connection,
          (queues, index) -> judge(connection, withoutTemporary(queues), index, isQuiet));
    } else {
      remaining = "no node is ready" + cluster.whole().describe();
    }
    world.afterMicros(
        // Jobs of workers take much longer.
        scenario.workers() == null ? LOOK_EVERY_MICROS : 20 * LOOK_EVERY_MICROS,
        () -> {
          if (!drained) {
            check(isQuiet);
          }
        });
  }

  private static List<QueueSummary> withoutTemporary(List<QueueSummary> queues) {
    return queues.stream().filter(queue -> !RunFacts.isTemporary(queue.name())).toList();
  }

  private void judge(
      Connection connection, List<QueueSummary> queues, long index, BooleanSupplier isQuiet) {
    for (QueueSummary queue : queues) {
      if (BatchClient.owns(queue.name())
          || KeyedJobClient.owns(queue.name())
          || LeavingTenants.owns(queue.name())) {
        continue;
      }
      if (scenario.workers() == null || !queue.name().equals(scenario.queues().getFirst().name())) {
        healthy.computeIfAbsent(queue.name(), this::healthyConsumer);
      }
    }
    List<QueueSummary> filled = queues.stream().filter(queue -> queue.depth() > 0).toList();
    boolean hasNoBatches = batches.drain(queues);
    boolean hasNoNames = namedJobs.drain(queues);
    boolean areErased = leaving.drain(queues);
    boolean hasNoOverrides = keys.drain(queues);
    boolean quiet =
        hasNoBatches
            && hasNoNames
            && areErased
            && isQuiet.getAsBoolean()
            && rates.isCalm()
            && hasNoOverrides;
    if (quiet && scenario.isRouted() && !hasCalmedAgain) {
      hasCalmedAgain = true;
      rates.calmDownAgain();
      keys.calmDownAgain();
      return;
    }
    boolean inStep = cluster.hasApplied(index);
    remaining =
        "queues with messages: "
            + filled
            + "; all calls answered: "
            + quiet
            + "; all nodes at the same index: "
            + inStep
            + (inStep ? "" : cluster.whole().describe());
    if (filled.isEmpty() && quiet && inStep && !drained) {
      List<String> names = queues.stream().map(QueueSummary::name).toList();
      gateway.listConfig(
          connection,
          entries ->
              gateway.listOverrides(
                  connection, overrides -> finish(names, index, entries, overrides, isQuiet)));
    }
  }

  private void finish(
      List<String> queues,
      long index,
      List<ConfigEntry> config,
      Map<Target, Settings> overrides,
      BooleanSupplier isQuiet) {
    // Messages that were on their way may have arrived in the meantime.
    if (!drained && isQuiet.getAsBoolean() && cluster.hasApplied(index)) {
      drained = true;
      Map<String, String> shown = new TreeMap<>();
      config.forEach(entry -> shown.put(entry.key(), entry.value()));
      world.happened(new Event.ConfigListed(shown));
      world.happened(new Event.OverridesListed(overrides));
      world.happened(new Event.Drained(queues));
      batches.finish();
    }
  }

  private ConsumerClient healthyConsumer(String queue) {
    ConsumerClient consumer =
        new ConsumerClient(
            world, cluster, gateway, scenario, ConsumerBehaviour.HEALTHY, () -> queue, janitor);
    consumer.start();
    return consumer;
  }
}
