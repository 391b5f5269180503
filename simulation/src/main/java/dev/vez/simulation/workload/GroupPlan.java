package dev.vez.simulation.workload;

import dev.vez.domain.config.NamePatterns;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.world.SeededRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * How a run divides its workload among Raft groups, and what happens to the groups.
 *
 * @param parts the workloads of {@code default} and of each named group that lasts for the whole
 *     run
 * @param isPerQueue whether {@code groups.per_queue} creates the groups
 * @param churnEveryMillis longest interval between calls that create, use or delete a temporary
 *     group, 0 for none
 * @param moveEveryMillis longest interval between moves, 0 for none
 * @param delayEveryMillis longest interval between delays of {@code default} on a node, 0 for none
 * @param replacesNode whether a node is replaced
 * @param revokesKeys whether API keys are revoked while clients use them in all groups
 * @param endsWithOutage whether {@code default} fails when the other faults end
 */
public record GroupPlan(
    List<Scenario> parts,
    boolean isPerQueue,
    long churnEveryMillis,
    long moveEveryMillis,
    long delayEveryMillis,
    boolean replacesNode,
    boolean revokesKeys,
    boolean endsWithOutage) {

  /** These features use queues with fixed names, so only one group can have them. */
  private static final Set<Feature> WITH_OWN_QUEUES =
      EnumSet.of(
          Feature.SHARED_DEAD_LETTERS,
          Feature.BATCHES,
          Feature.SCHEDULES,
          Feature.RESULTS,
          Feature.ERASURES);

  /** Draws a plan. Without {@link Feature#GROUPS}, the whole scenario runs in {@code default}. */
  public static GroupPlan draw(SeededRandom chance, Scenario whole) {
    if (!whole.has(Feature.GROUPS)) {
      return new GroupPlan(List.of(whole), false, 0, 0, 0, false, false, false);
    }
    boolean isPerQueue = chance.percent(20);
    boolean isCluster = whole.nodes() > 1;
    return new GroupPlan(
        divide(chance, whole, isPerQueue),
        isPerQueue,
        chance.percent(50) ? chance.between(100L, 1_500L) : 0,
        whole.nodes() > 2 && chance.percent(70) ? chance.between(500L, 8_000L) : 0,
        isCluster && chance.percent(60) ? chance.between(2_000L, 20_000L) : 0,
        whole.nodes() > 2 && chance.percent(40),
        isCluster && chance.percent(30),
        isCluster && chance.percent(50));
  }

  private static List<Scenario> divide(SeededRandom chance, Scenario whole, boolean isPerQueue) {
    int count = chance.between(2, 3);
    int withAllFeatures = isPerQueue ? -1 : chance.between(0, count - 1);
    List<Feature> common =
        whole.features().stream().filter(each -> !WITH_OWN_QUEUES.contains(each)).toList();
    List<Scenario> parts = new ArrayList<>();
    for (int part = 0; part < count; part++) {
      boolean isOneQueue = isPerQueue && part > 0;
      String prefix = nameOf(part) + "-";
      List<String> limits =
          isOneQueue ? List.of() : whole.sharedLimits().stream().map(prefix::concat).toList();
      List<QueuePlan> queues = new ArrayList<>();
      for (int i = 1; i <= (isOneQueue ? 1 : Math.ceilDiv(whole.queues().size(), count)); i++) {
        QueuePlan queue = QueuePlan.draw(chance, 10 * part + i, limits);
        queues.add(whole.has(Feature.LANES) ? queue.withLanes(chance) : queue);
      }
      parts.add(
          whole.part(count, part == withAllFeatures ? whole.features() : common, limits, queues));
    }
    return parts;
  }

  static String nameOf(int part) {
    return "part" + part;
  }

  /** Returns the patterns of the queues and limits that a part uses. */
  NamePatterns patternsOf(int part) {
    Scenario own = parts.get(part);
    List<String> queues = new ArrayList<>(own.queues().stream().map(QueuePlan::name).toList());
    if (WITH_OWN_QUEUES.stream().anyMatch(own::has)) {
      queues.addAll(
          List.of(RunFacts.SHARED_DEAD_LETTERS, BatchClient.PREFIX + "*", KeyedJobClient.QUEUE));
    }
    if (own.has(Feature.ERASURES)) {
      queues.add(RunFacts.ERASURE_QUEUES + "*");
    }
    return new NamePatterns(queues, List.of(nameOf(part) + "-*"));
  }

  /** Returns settings for the auditors that hold in every group of a scenario. */
  public RunFacts facts(Scenario whole) {
    return parts.size() == 1
        ? whole.facts()
        : whole
            .part(
                1,
                whole.features(),
                List.of(),
                parts.stream().flatMap(part -> part.queues().stream()).toList())
            .facts();
  }
}
