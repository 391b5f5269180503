package dev.vez.simulation.workload;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.admin.AdminOptions;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.group.GroupOptions;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.engine.hooks.OnScriptError;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.cluster.ClusterRates;
import dev.vez.simulation.world.FaultRates;
import dev.vez.simulation.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a run, drawn from its seed. Each seed has its own mix of clients and faults
 * (swarm testing: Groce et al., 2012), because runs in which everything happens all the time reach
 * fewer states.
 *
 * @param features the optional parts of the workload, in ascending order
 * @param millis virtual time until faults end
 * @param sharedLimits shared limits that may be used
 * @param rateChangeEveryMillis longest interval between changes of rate limits, 0 for none
 * @param queues that may exist
 * @param producers number of producers
 * @param messagesMax total number of messages
 * @param sendEveryMicros longest interval between two messages of a producer
 * @param bodyBytesMax largest body
 * @param keyedPercent messages with an idempotency key, 0 for none
 * @param consumers number of concurrent consumers
 * @param manners behaviour of consumers
 * @param churnEveryMillis longest interval between deletions or creations of queues, 0 for none
 * @param redriveEveryMillis longest interval between redrives, 0 for none
 * @param deadLettersPercent subscriptions to dead-letter queues
 * @param faults frequency of faults
 * @param nodes number of nodes, 1 for a standalone node
 * @param cluster frequency of faults between nodes
 * @param options of the engine
 * @param workers honest workers, which are then the only consumers; null for none
 */
public record Scenario(
    List<Feature> features,
    long millis,
    List<String> sharedLimits,
    long rateChangeEveryMillis,
    List<QueuePlan> queues,
    int producers,
    int messagesMax,
    long sendEveryMicros,
    int bodyBytesMax,
    int keyedPercent,
    int consumers,
    ConsumerBehaviour manners,
    long churnEveryMillis,
    long redriveEveryMillis,
    int deadLettersPercent,
    FaultRates faults,
    int nodes,
    ClusterRates cluster,
    EngineOptions options,
    @Nullable WorkerPlan workers) {

  private static final int MESSAGES_MAX = 2_400;

  private static final int WORKER_JOBS_MAX = 150;

  /** After several failures, a message may be delayed for minutes. */
  private static final long DRAIN_MILLIS_MAX = 600_000;

  /** A lease may be lost after faults have ended, and only then does its delay begin. */
  private static final long LOST_LEASE_MILLIS_MAX = 120_000;

  /** How long a worker can pause a shared limit. */
  private static final long LIMIT_PAUSE_MILLIS_MAX = 600_000;

  private static final long DRAIN_MILLIS_PER_MESSAGE = 10;

  /** A job that always fails becomes a dead letter after about an hour and a half. */
  private static final long WORKERS_DRAIN_MILLIS_MAX = 10_000_000;

  /** Half of the runs without named groups use a standalone node. */
  private static final List<Integer> NODES = List.of(1, 1, 1, 1, 1, 1, 2, 3, 3, 3, 4, 5);

  /** Groups can only move among four or more nodes. */
  private static final List<Integer> NODES_WITH_GROUPS = List.of(1, 1, 1, 2, 3, 3, 4, 4, 4, 5);

  private static final int NAMED_GROUPS_MAX = 3;

  /** Draws a scenario. */
  public static Scenario draw(SeededRandom chance, Set<Feature> features) {
    List<String> sharedLimits =
        IntStream.rangeClosed(1, chance.percent(45) ? chance.skewed(1, 4) : 0)
            .mapToObj(number -> "bucket-" + number)
            .toList();
    int queueCount = chance.skewed(1, 5);
    List<QueuePlan> queues = new ArrayList<>();
    for (int i = 1; i <= queueCount; i++) {
      QueuePlan queue = QueuePlan.draw(chance, i, sharedLimits);
      queues.add(features.contains(Feature.LANES) ? queue.withLanes(chance) : queue);
    }
    long millis = chance.between(20_000L, 200_000L);
    int producers = chance.skewed(1, 6);
    int messagesMax = chance.between(50, MESSAGES_MAX);
    Scenario scenario =
        new Scenario(
            features.stream().sorted().toList(),
            millis,
            sharedLimits,
            chance.percent(60) ? chance.skewed(100L, 20_000L) : 0,
            List.copyOf(queues),
            producers,
            messagesMax,
            2_000 * millis * producers / messagesMax,
            chance.skewed(SentMessage.SIZE_MIN, 2_000),
            chance.percent(45) ? chance.between(1, 100) : 0,
            chance.skewed(1, 8),
            ConsumerBehaviour.draw(chance),
            chance.percent(40) ? chance.between(200L, 10_000L) : 0,
            chance.percent(50) ? chance.skewed(200L, 20_000L) : 0,
            chance.percent(50) ? chance.between(1, 40) : 0,
            FaultRates.draw(chance),
            chance.any(NODES),
            ClusterRates.draw(chance),
            options(chance),
            null);
    if (scenario.has(Feature.GROUPS)) {
      return scenario.withGroups(chance);
    }
    if (scenario.isAboutWorkers()) {
      return scenario.with(WorkerPlan.draw(chance), chance.between(1, WORKER_JOBS_MAX));
    }
    if (scenario.isAboutKeys()) {
      return scenario.withoutMessages();
    }
    return scenario.isAboutLimits() ? scenario.withTwoLimits() : scenario;
  }

  /** Returns a shorter copy that allows named groups, whose nodes always call each other. */
  private Scenario withGroups(SeededRandom chance) {
    long shorter = 2 * chance.between(6_000L, 20_000L);
    int fewer = chance.between(50, MESSAGES_MAX / 4);
    return new Scenario(
        features,
        shorter,
        sharedLimits,
        rateChangeEveryMillis,
        queues,
        producers,
        fewer,
        2_000 * shorter * producers / fewer,
        bodyBytesMax,
        keyedPercent,
        consumers,
        manners,
        churnEveryMillis,
        redriveEveryMillis,
        deadLettersPercent,
        faults,
        chance.any(NODES_WITH_GROUPS),
        cluster.withoutMembershipChanges(),
        options.withGroupsMax(NAMED_GROUPS_MAX),
        null);
  }

  /** Returns one of several parts of the workload, with its own features and names. */
  Scenario part(
      int parts, List<Feature> ownFeatures, List<String> ownLimits, List<QueuePlan> ownQueues) {
    int ownProducers = Math.ceilDiv(producers, parts);
    return new Scenario(
        ownFeatures,
        millis,
        ownLimits,
        rateChangeEveryMillis * parts,
        ownQueues,
        ownProducers,
        messagesMax / parts,
        sendEveryMicros * parts * ownProducers / producers,
        bodyBytesMax,
        keyedPercent,
        Math.ceilDiv(consumers, parts),
        manners,
        churnEveryMillis * parts,
        redriveEveryMillis * parts,
        deadLettersPercent,
        faults,
        nodes,
        cluster,
        options,
        null);
  }

  /** Whether the workload uses a feature. Runs about workers, API keys or two limits use none. */
  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** Whether an admin of only some queues creates and changes this queue. */
  boolean isRestricted(String queue) {
    return has(Feature.UNUSUAL_REQUESTS) && queue.equals(queues.getFirst().name());
  }

  /**
   * Whether nodes forward calls to each other and manage their members. This is the case in half of
   * all clusters.
   */
  public boolean isRouted() {
    return nodes > 1 && millis % 2 == 0; // A random bit that has no other effect.
  }

  /**
   * Whether nodes are upgraded to a newer machine version during the run. Nodes of a cluster can
   * agree on a version only if they call each other.
   */
  public boolean isUpgraded() {
    return (nodes == 1 || isRouted()) && millis / 2 % 3 == 0; // Random, like isRouted().
  }

  /**
   * After how much virtual time the state is copied. After the run, the copy is restored to a new
   * broker, which continues. 0 for most runs. Upgraded nodes would need newer ones for that, and
   * the jobs of honest workers would be done twice.
   */
  public long copyAfterMillis() {
    return producers > 0 && workers == null && !isUpgraded() && millis / 7 % 4 == 0
        ? millis * (millis / 28 % 10 + 1) / 11 // Random, like isRouted().
        : 0;
  }

  /**
   * Number of administrators that create and revoke API keys during the run. Only nodes that call
   * each other can agree on them.
   */
  int keyAdministrators() {
    if (has(Feature.GROUPS)) {
      return 0; // The GroupPlan decides.
    }
    return isAboutKeys() ? 5 : isRouted() ? 1 : 0;
  }

  /**
   * Whether clients only use and revoke API keys. Such runs reach rare orders of revocations and
   * catalogue leases.
   */
  private boolean isAboutKeys() {
    return isRouted() && millis / 18 % 3 == 1; // Random, like isRouted().
  }

  /**
   * Whether the only consumers are honest workers, which use a broker with default settings. Their
   * jobs take longer than the messages of other runs.
   */
  private boolean isAboutWorkers() {
    return nodes == 1 && millis / 1_296 % 5 == 2; // Random, like isRouted().
  }

  private Scenario with(WorkerPlan plan, int jobs) {
    return new Scenario(
        List.of(),
        millis,
        List.of(),
        0,
        List.of(queues.getFirst().withLeases(plan.leaseMillis())),
        producers,
        jobs + producers,
        2_000 * millis * producers / (jobs + producers),
        bodyBytesMax,
        keyedPercent,
        0,
        manners,
        0,
        0,
        0,
        faults.withCrashes(plan.downMillisMax()),
        nodes,
        cluster,
        EngineOptions.DEFAULT,
        plan);
  }

  private Scenario withoutMessages() {
    return new Scenario(
        List.of(),
        millis,
        List.of(),
        0,
        queues,
        0,
        messagesMax,
        sendEveryMicros,
        bodyBytesMax,
        0,
        0,
        manners,
        0,
        0,
        0,
        faults,
        nodes,
        cluster.withStalls(10),
        options,
        null);
  }

  /**
   * Whether more messages are sent than two limits allow, and some need both. Other runs rarely get
   * so far that these would starve.
   */
  public boolean isAboutLimits() {
    return workers == null
        && !has(Feature.GROUPS)
        && !hasTenantSettings()
        && millis / 54 % 2 == 1 // Without hasSharedLimits().
        && millis / 432 % 4 == 3; // Random, like isRouted().
  }

  /** Returns a copy with one queue that has two limits, and healthy consumers. */
  private Scenario withTwoLimits() {
    List<String> both = List.of("bucket-1", "bucket-2");
    return new Scenario(
        List.of(),
        millis,
        both,
        3_000,
        List.of(queues.getFirst().withLimits(both)),
        producers,
        MESSAGES_MAX,
        2_000 * millis * producers / MESSAGES_MAX,
        bodyBytesMax,
        keyedPercent,
        consumers,
        ConsumerBehaviour.HEALTHY,
        0,
        0,
        0,
        faults,
        nodes,
        cluster,
        options,
        null);
  }

  /** Whether settings of tenants change during the run. */
  public boolean hasTenantSettings() {
    return workers == null && millis / 6 % 3 == 0; // Random, like isRouted().
  }

  /** Whether these settings include rates. */
  boolean hasTenantRates() {
    return hasTenantSettings() && millis / 216 % 6 == 0; // Random, like isRouted().
  }

  /**
   * Whether messages take amounts from their limits, shared limits inherit from patterns, and
   * scripts request pauses.
   */
  boolean hasSharedLimits() {
    return !sharedLimits.isEmpty() && millis / 54 % 2 == 0; // Random, like isRouted().
  }

  /** Returns a shared limit that inherits from the pattern {@code key:*}. */
  static String underPattern(String key, int number) {
    return key + LimitName.PREFIX_END + number;
  }

  /** Returns the names of all limits that may be set: of shared limits and patterns. */
  List<String> limitNames() {
    if (!hasSharedLimits()) {
      return sharedLimits;
    }
    List<String> names = new ArrayList<>(sharedLimits);
    for (String key : sharedLimits) {
      names.add(key + LimitName.PREFIX_END + TenantSettings.EACH_TENANT);
      names.add(underPattern(key, 1)); // Has precedence over the pattern.
    }
    return names;
  }

  /**
   * Whether some messages are delayed, expire, replace each other or are cancelled. Many are still
   * delivered at once.
   */
  public boolean hasSchedules() {
    return workers == null && !isAboutLimits() && millis / 5 % 3 == 1; // Random, like isRouted().
  }

  /** Whether queues are repaired during the run: messages purged, configurations changed. */
  public boolean hasMaintenance() {
    return workers == null && millis / 18 % 3 == 0; // Random, like isRouted().
  }

  /** Returns how long it may take until all queues are empty once faults have ended. */
  public long drainMillisMax() {
    return workers == null
        ? DRAIN_MILLIS_MAX
            + LOST_LEASE_MILLIS_MAX
            + DRAIN_MILLIS_PER_MESSAGE * messagesMax
            + (has(Feature.UNUSUAL_REQUESTS) ? LIMIT_PAUSE_MILLIS_MAX : 0)
        : WORKERS_DRAIN_MILLIS_MAX + messagesMax * workers.jobMicrosMax() / 1_000;
  }

  /** Returns the settings that the auditor needs. */
  public RunFacts facts() {
    HookOptions hooks = options.hooks();
    return new RunFacts(
        options.initialSettings().quantum(),
        options.initialSettings().quantum() * weightsMax(),
        nodes > 1,
        isRouted(),
        faults.clockDriftPpmMax(),
        hooks.onError() == OnScriptError.REJECT,
        options.initialSettings().idempotencyWindowMillis(),
        workers != null,
        has(Feature.SHARED_DEAD_LETTERS));
  }

  /** Returns the greatest sum of the weights of a queue's tenants. */
  private int weightsMax() {
    int configured = hasTenantSettings() ? TenantSettingAdministrator.VALUE_MAX : 1;
    return queues.stream()
        .mapToInt(
            queue ->
                queue.flows().stream().mapToInt(flow -> Math.max(flow.weight(), configured)).sum())
        .max()
        .orElseThrow();
  }

  /** Draws small limits, so that runs reach them. */
  private static EngineOptions options(SeededRandom chance) {
    return new EngineOptions(
        new GroupOptions(
            chance.skewed(1, 64),
            chance.skewed(200, 20_000),
            chance.between(1, 4),
            chance.between(4, 16),
            // Never reached: the simulated library checks only the number of entries before a
            // delivery.
            GroupOptions.UNAPPLIED_BYTES_LIMIT,
            chance.skewed(1L, 200L),
            GroupOptions.DEFAULT.lingerMillis(),
            /* syncsOnGroupThread= */ chance.percent(50)),
        chance.skewed(0L, 100_000L),
        RequestLimits.DEFAULT,
        new HookOptions(
            chance.between(1, 3),
            chance.skewed(3, 200),
            chance.skewed(3_000L, 500_000L),
            chance.percent(30) ? OnScriptError.REJECT : OnScriptError.DEFAULT,
            true),
        AdminOptions.DEFAULT,
        new GroupSettings(
            chance.percent(50) ? 1 : chance.skewed(1, 10),
            chance.percent(50) ? 10_000 : chance.skewed(1, 100),
            chance.percent(50) ? 10_000 : chance.skewed(1, 300),
            chance.skewed(1, 200),
            chance.skewed(1, 200),
            chance.skewed(1, 200),
            chance.percent(70) ? 0 : chance.skewed(1, 6),
            chance.percent(50) ? 600_000 : chance.skewed(1_000L, 60_000L)),
        chance.skewed(1L, 100_000L),
        0,
        chance.skewed(10L, 5_000L),
        MachineVersion.NEWEST);
  }
}
