package dev.vez.engine.cluster.membership;

import dev.vez.domain.command.AddMember;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.Placement;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.runtime.Timers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes replicas of {@code default} until every member of the cluster has one. This
 * completes the steps that let a node join a cluster or leave it. Also passes the nodes' states to
 * the {@link MachineVersionUpgrader} and the {@link DivergenceDetector}.
 *
 * <p>Runs on the leader. It executes one step at a time and then compares the actual and desired
 * state again, so that nothing is lost if the leader changes.
 */
public final class MembershipReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);

  private static final long BUSY_INTERVAL_MILLIS = 200;
  private static final long IDLE_INTERVAL_MILLIS = 1_000;

  /** Checks between two warnings that this node has no contact with the cluster. */
  private static final int ISOLATED_CHECKS = 30;

  /** Checks between two reports of the progress of a snapshot. */
  private static final int PROGRESS_CHECKS = 10;

  /** Time after which a step counts as failed, although it may still succeed. */
  private static final long STEP_MILLIS = 15_000;

  private static final ChangeResult NO_RESULT =
      new ChangeResult.Failed("no result after " + STEP_MILLIS + " ms");

  private final ClusterSetup setup;
  private final QueueRuntime runtime;
  private final BooleanSupplier isLeading;
  private final RaftAdminClient control;
  private final Runnable announce;
  private final Consumer<Map<Long, NodeState>> onStates;
  private final Timers timers;
  private final MachineVersionUpgrader upgrader;
  private final DivergenceDetector divergence = new DivergenceDetector();

  private final StallDetector stall = new StallDetector();
  private volatile boolean stopped;

  /** Number of steps that have failed. */
  private final AtomicInteger failures = new AtomicInteger();

  /** Completes when the last step that exceeded {@link #STEP_MILLIS} has ended. */
  private volatile CompletableFuture<?> slowStep = CompletableFuture.completedFuture(null);

  /** Consecutive checks in which this node had no leader, or was not a member of the group. */
  private int isolatedChecks;

  /** Consecutive checks in which this node was copying a snapshot. */
  private int copying;

  /** Applied index at the last check. */
  private long appliedIndex;

  /**
   * Creates a reconciler. {@link #start} starts it.
   *
   * @param isLeading whether this node leads the group
   * @param announce sends the addresses of this node to the leader
   * @param onStates called on the leader with the states of the nodes that answer
   */
  public MembershipReconciler(
      ClusterSetup setup,
      QueueRuntime runtime,
      BooleanSupplier isLeading,
      RaftAdminClient control,
      Runnable announce,
      Consumer<Map<Long, NodeState>> onStates,
      Timers timers) {
    this.setup = setup;
    this.runtime = runtime;
    this.isLeading = isLeading;
    this.control = control;
    this.announce = announce;
    this.onStates = onStates;
    this.timers = timers;
    this.upgrader = new MachineVersionUpgrader(runtime, isLeading, timers);
  }

  /** Starts the periodic checks. To be called once. */
  public void start() {
    scheduleCheck(BUSY_INTERVAL_MILLIS);
  }

  /** Stops the periodic checks. */
  public void stop() {
    stopped = true;
  }

  /** Whether this node is the leader, and its last check has found that replicas have diverged. */
  public boolean hasFoundDivergence() {
    return divergence.hasDiverged();
  }

  private void scheduleCheck(long delayMillis) {
    if (!stopped) {
      timers.schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), this::check);
    }
  }

  /**
   * Checks once. Schedules the next check even after a failure; otherwise no more nodes could join.
   */
  private void check() {
    if (stopped) {
      return;
    }
    try {
      reconcile();
    } catch (RuntimeException | Error e) {
      onFailure(e);
    }
  }

  private void onFailure(Throwable failure) {
    LOG.warn("Membership check failed; retrying in {} ms", IDLE_INTERVAL_MILLIS, failure);
    scheduleCheck(IDLE_INTERVAL_MILLIS);
  }

  private void reconcile() {
    MemberRecord entered = runtime.catalogue().members().find(setup.nodeId());
    if (entered != null && !entered.equals(setup.self())) {
      announce.run();
    }
    if (!isLeading.getAsBoolean()) {
      divergence.reset();
      reportCopy();
      warnIfIsolated();
      scheduleCheck(IDLE_INTERVAL_MILLIS);
      return;
    }
    isolatedChecks = 0;
    if (entered == null && isAlone()) {
      addFounder();
      return;
    }
    // A node that is being rebuilt joins again with the release that it had.
    Set<Long> nodes = new TreeSet<>();
    runtime.catalogue().members().withAway().forEach(member -> nodes.add(member.nodeId()));
    control.viewHere().members().forEach(member -> nodes.add(member.nodeId()));
    Set<Long> asked = new TreeSet<>(nodes);
    removedReplicas().forEach(replica -> asked.add(replica.nodeId()));
    CompletionStage<Void> _ =
        control
            .states(asked)
            .thenCompose(
                states -> {
                  divergence.check(GroupId.DEFAULT, states);
                  onStates.accept(states);
                  upgrader.upgradeCluster(nodes, states);
                  return takeStep(states);
                })
            .handle(
                (busy, failure) -> {
                  if (failure == null) {
                    scheduleCheck(busy ? BUSY_INTERVAL_MILLIS : IDLE_INTERVAL_MILLIS);
                  } else {
                    onFailure(failure);
                  }
                  return null;
                });
  }

  private void reportCopy() {
    SnapshotCopy copy = runtime.replica().snapshotCopy().orElse(null);
    copying = copy == null ? 0 : copying + 1;
    if (copy != null && copying % PROGRESS_CHECKS == 1) {
      LOG.info("Node {} is catching up with the leader, {}", setup.nodeId(), copy.describe());
    }
  }

  /**
   * Logs a warning if this node has no contact with the cluster. A removed node gets no other
   * notice. A new node is not a member until it has caught up, but receives a snapshot or entries.
   */
  private void warnIfIsolated() {
    boolean hasContact =
        runtime.replica().consensus() == null
            || (runtime.replica().leaderNodeId() != 0
                && control.viewHere().members().stream()
                    .anyMatch(member -> member.nodeId() == setup.nodeId()));
    long before = appliedIndex;
    appliedIndex = runtime.replica().appliedIndex();
    isolatedChecks = hasContact || copying > 0 || appliedIndex > before ? 0 : isolatedChecks + 1;
    if (isolatedChecks == 0 || isolatedChecks % ISOLATED_CHECKS != 0) {
      return;
    }
    if (control.viewHere().lastIndex() == 0) {
      LOG.info(
          "Node {} is waiting for the leader to add it. Nodes are added one at a time. If vez"
              + " cluster status shows no node that is copying, check that the cluster has a leader"
              + " that can reach this node's cluster.advertise_addr. If the status does not list"
              + " this node, the node was removed: start it with an empty data folder",
          setup.nodeId());
    } else {
      LOG.warn(
          "Node {} has no contact with a leader. Either most other nodes are down or unreachable,"
              + " or the cluster has removed this node or knows it by a different"
              + " cluster.advertise_addr. To rejoin after a removal or an address change, start"
              + " the node with an"
              + " empty data folder and cluster.peers",
          setup.nodeId());
    }
  }

  /** Whether this node is the only member of the group, and therefore its founder. */
  private boolean isAlone() {
    return control.viewHere().members().stream()
        .allMatch(member -> member.nodeId() == setup.nodeId());
  }

  private void addFounder() {
    CompletionStage<Void> _ =
        runtime
            .submit(new AddMember(setup.self()))
            .thenAccept(_ -> scheduleCheck(BUSY_INTERVAL_MILLIS));
  }

  /**
   * Executes the next step. After a failure, tries a different step if possible, so that a node
   * that is down does not block the others.
   *
   * @return whether the next check should follow soon
   */
  private CompletionStage<Boolean> takeStep(Map<Long, NodeState> states) {
    GroupView view = control.viewHere();
    // The node may have lost leadership since the view was taken, or before. The steps are only
    // valid for the leader: another node would remove itself.
    if (view.leaderNodeId() != setup.nodeId() || !isLeading.getAsBoolean()) {
      return CompletableFuture.completedFuture(false);
    }
    List<MembershipStep> steps =
        stall
            .check(GroupId.DEFAULT, view, states)
            .map(List::of)
            .orElseGet(
                MembershipPlanner.ofDefault(
                        runtime.catalogue().members().all(),
                        runtime.catalogue().directory(),
                        view,
                        states)
                    ::steps);
    if (steps.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    MembershipStep step = steps.get(failures.get() % steps.size());
    CompletionStage<ChangeResult> result = step.take(control);
    return timers
        .within(STEP_MILLIS, result, NO_RESULT)
        .thenApply(outcome -> report(step, outcome, result, states));
  }

  /** The replicas of named groups on nodes that are no longer members of the cluster. */
  private Stream<Placement.Replica> removedReplicas() {
    return runtime.catalogue().directory().groups().stream()
        .flatMap(group -> group.placement().leaving().stream())
        .filter(each -> runtime.catalogue().members().find(each.nodeId()) == null);
  }

  private boolean report(
      MembershipStep step,
      ChangeResult result,
      CompletionStage<ChangeResult> finalResult,
      Map<Long, NodeState> states) {
    switch (result) {
      case ChangeResult.Done() -> LOG.info("Completed: {}", step);
      case ChangeResult.NotLeader() ->
          LOG.debug("Skipped because the leader has changed: {}", step);
      case ChangeResult.Behind(var entries) ->
          LOG.debug("Postponed because the node is {} entries behind: {}", entries, step);
      case ChangeResult.Failed(var why) -> {
        if (result.equals(NO_RESULT)) {
          LOG.info("Still in progress after {} ms: {}; see vez cluster status", STEP_MILLIS, step);
          slowStep = finalResult.thenAccept(late -> reportLate(step, late)).toCompletableFuture();
        } else if (!slowStep.isDone()
            || states.values().stream().anyMatch(state -> state.snapshotCopy().isPresent())) {
          // The members cannot change while a new node catches up.
          LOG.debug("Postponed while a node catches up: {}: {}", step, why);
        } else {
          LOG.warn("Failed, will retry: {}: {}", step, why);
        }
        failures.incrementAndGet();
      }
    }
    return result instanceof ChangeResult.Done;
  }

  private static void reportLate(MembershipStep step, ChangeResult result) {
    if (result instanceof ChangeResult.Failed(var why)) {
      LOG.warn("Failed, will retry: {}: {}; see vez cluster status", step, why);
    } else if (result instanceof ChangeResult.Done) {
      LOG.info("Completed: {}", step);
    }
  }
}
