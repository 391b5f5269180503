package dev.vez.simulation.workload;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.cluster.ClusterView;
import dev.vez.simulation.cluster.NodeReplacement;
import dev.vez.simulation.cluster.SimulatedCluster;
import dev.vez.simulation.world.Endpoint;
import dev.vez.simulation.world.World;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Creates the Raft groups of a run one after the other, and starts the {@link Workload} of each as
 * soon as it exists.
 */
public final class GroupWorkloads {

  private static final long RETRY_MICROS_MAX = 500_000;

  /**
   * A call that is repeated until it is accepted, and what follows it.
   *
   * @param queue the queue whose group gets the call; empty for {@code default}
   */
  private record Step<T>(
      String queue, Function<Endpoint, CompletionStage<Result<T>>> call, Runnable then) {}

  private final World world;
  private final SimulatedCluster cluster;
  private final GroupPlan plan;
  private final Map<Integer, RecordImage> restored;
  private final ArrayDeque<Step<?>> steps = new ArrayDeque<>();
  private final Map<Integer, Workload> workloads = new TreeMap<>();
  private final Workload ofDefault;

  /**
   * @param restored the backup with which the broker starts, by group number; empty for none
   */
  public GroupWorkloads(
      World world, SimulatedCluster cluster, GroupPlan plan, Map<Integer, RecordImage> restored) {
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    this.restored = restored;
    ofDefault = add(plan.parts().getFirst(), "");
  }

  private Workload add(Scenario part, String queue) {
    World own = world.of(world.groups().ownerOf(queue).number());
    Workload workload = new Workload(own, new ClusterView(own, cluster, queue), part);
    workloads.put(own.group(), workload);
    RecordImage copy = restored.get(own.group());
    if (copy != null) {
      workload.startLost(copy);
    }
    return workload;
  }

  /** Starts all clients and operators. */
  public void start() {
    ofDefault.start();
    if (plan.isPerQueue()) {
      plan.parts().getFirst().queues().forEach(queue -> addAnchor(queue.name(), () -> {}));
      steps.add(
          new Step<>(
              "",
              node -> node.config().setConfig(DirectoryRecord.PER_QUEUE_KEY, "true"),
              () -> {}));
    }
    IntStream.range(1, plan.parts().size()).forEach(this::addCreation);
    repeatNextStep();
    if (plan.replacesNode()) {
      new NodeReplacement(world, cluster).start();
    }
    if (plan.revokesKeys()) {
      new KeyAdministrator(world, cluster).start();
    }
  }

  private void addCreation(int number) {
    Scenario part = plan.parts().get(number);
    String queue = part.queues().getFirst().name();
    Runnable start = () -> add(part, queue).start();
    if (plan.isPerQueue()) {
      addAnchor(queue, start);
    } else {
      steps.add(
          new Step<>(
              "",
              node ->
                  node.groups()
                      .create(GroupPlan.nameOf(number), plan.patternsOf(number), List.of()),
              start));
    }
  }

  /**
   * Leaves the override of a deleted queue behind. It decides the group of {@code queue}, and keeps
   * the name there while that queue is deleted.
   */
  private void addAnchor(String queue, Runnable then) {
    Target anchor = Target.ofQueue(queue + RunFacts.ANCHOR);
    for (SettingsChange change :
        List.of(
            SettingsChange.declare(anchor, Settings.of(Setting.VISIBILITY_TIMEOUT, 5_000)),
            SettingsChange.override(anchor, Settings.of(Setting.PAUSED, true)))) {
      steps.add(new Step<>(queue, node -> node.settings().change(change, false), () -> {}));
    }
    steps.add(new Step<>(queue, node -> deleteIfExists(node, anchor.queue()), then));
  }

  private static CompletionStage<Result<Done>> deleteIfExists(Endpoint node, String queue) {
    return node.admin()
        .deleteQueue(queue)
        .thenApply(
            result ->
                result instanceof Result.Rejected<Done>(Rejection.QueueNotFound _)
                    ? Result.accepted(Done.INSTANCE)
                    : result);
  }

  private void repeatNextStep() {
    Step<?> step = steps.peek();
    if (step != null) {
      new ShortCalls(world, new ClusterView(world, cluster, step.queue()))
          .call(step.call(), _ -> complete(step));
      world.afterMicros(world.chance().between(1, RETRY_MICROS_MAX), this::repeatNextStep);
    }
  }

  private void complete(Step<?> step) {
    if (steps.remove(step)) {
      step.then().run();
      if (steps.isEmpty()) {
        new GroupOperator(world, cluster, plan).start();
      }
    }
  }

  /** Describes a creation, move or deletion of a group that is not complete, if there is one. */
  public Optional<String> unfinishedChange() {
    return steps.isEmpty()
        ? cluster.unfinishedChange()
        : Optional.of("Only these groups were created: " + workloads.keySet());
  }

  /**
   * Starts to empty all queues.
   *
   * @param isQuiet whether all calls to the group with a number have been answered
   */
  public void drain(IntPredicate isQuiet) {
    workloads.forEach((group, workload) -> workload.drain(() -> isQuiet.test(group)));
  }

  /** Whether all queues are empty. */
  public boolean isDrained() {
    for (Workload each : workloads.values()) {
      if (!each.isDrained()) {
        return false;
      }
    }
    return true;
  }

  /** Reports each group whose queues are not empty. */
  public void reportRemaining() {
    workloads.forEach(
        (group, workload) -> {
          if (!workload.isDrained()) {
            world.of(group).happened(new Event.NotDrained(workload.remaining()));
          }
        });
  }
}
