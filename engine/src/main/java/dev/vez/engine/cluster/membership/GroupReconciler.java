package dev.vez.engine.cluster.membership;

import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.peer.NodeReports;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader of a named group: moves the group to its wanted nodes, releases the replicas that
 * have left, returns leadership to the preferred leader, and compares the replicas. It takes one
 * step at a time from the current state, so any new leader can continue. Only its executor may call
 * it.
 */
public final class GroupReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(GroupReconciler.class);

  private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long this node's directory may lag before another replica takes over. */
  private static final long LAG_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long the preferred leader must have been up to date, so that a node that keeps crashing
   * does not lead.
   */
  private static final long PREFERRED_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * What the reconcilers of a node share.
   *
   * @param directory commits a command in {@code default}
   */
  public record Context(
      long nodeId,
      MemberView members,
      NodeReports reports,
      Function<GroupCommand, CompletionStage<Result<Done>>> directory,
      Clock clock,
      Executor executor) {}

  private final Context context;
  private final QueueRuntime group;
  private final RaftAdminClient control;
  private final DivergenceDetector divergence = new DivergenceDetector();
  private final StallDetector stall = new StallDetector();
  private final Streak lagging;
  private final Streak preferredInSync;

  /** The term in which a step is in progress, or 0. A change of members cannot outlast its term. */
  private long busyTerm;

  private long nextNanos;

  /** Steps started since the last success. */
  private int attempts;

  /** The directory index that this node is catching up with. */
  private long awaitedIndex;

  /**
   * The commit index at the last check. A replica that has reached it by the next check is up to
   * date.
   */
  private long committedBefore;

  public GroupReconciler(Context context, QueueRuntime group, RaftAdminClient control) {
    this.context = context;
    this.group = group;
    this.control = control;
    lagging = new Streak(context.clock());
    preferredInSync = new Streak(context.clock());
    nextNanos = context.clock().monotonicNanos();
  }

  /**
   * Whether this node is the leader, and its last check has found that replicas have diverged.
   * Thread-safe.
   */
  public boolean hasFoundDivergence() {
    return divergence.hasDiverged();
  }

  /** Starts the next step, unless one is in progress or has just failed. */
  public void check() {
    if (!control.isLeading() && !group.replica().isWaitingToLead()) {
      divergence.reset();
      lagging.reset();
      preferredInSync.reset();
      return;
    }
    GroupView view = control.viewHere();
    handOverIfLagging(view);
    if (busyTerm == view.term() || context.clock().monotonicNanos() - nextNanos < 0) {
      return;
    }
    busyTerm = view.term();
    Set<Long> nodes = new TreeSet<>(view.nodes());
    Optional.ofNullable(group.catalogue().directory().find(group.id().number()))
        .ifPresent(listed -> nodes.addAll(listed.placement().wantedNodes()));
    var _ =
        control
            .states(nodes)
            .thenComposeAsync(states -> step(view.term(), states), context.executor())
            .exceptionally(
                failure -> {
                  LOG.warn(
                      "{}Membership check failed; will retry", group.id().logPrefix(), failure);
                  return false;
                })
            .thenAcceptAsync(isDone -> finish(view.term(), isDone), context.executor());
  }

  private void finish(long term, boolean isDone) {
    if (busyTerm == term) {
      busyTerm = 0;
      attempts = isDone ? 0 : attempts;
      nextNanos = context.clock().monotonicNanos() + (isDone ? 0 : IDLE_INTERVAL_NANOS);
    }
  }

  /**
   * A leader with a stale directory delays revocations and moves, and cannot serve at all if it is
   * behind the fence.
   */
  private void handOverIfLagging(GroupView view) {
    long ownIndex = group.catalogue().directory().index();
    long best =
        view.voters().stream()
            .filter(node -> context.reports().of(node, group.id().number()).getSince() > 0)
            .max(Comparator.comparingLong(this::directoryIndexOf))
            .orElse(context.nodeId());
    long bestIndex = directoryIndexOf(best);
    if (ownIndex >= awaitedIndex) {
      awaitedIndex = bestIndex;
      lagging.reset();
    }
    ReplicatedLog consensus = group.replica().consensus();
    if (lagging.hasLasted(bestIndex > ownIndex && hasReachedFence(best), LAG_NANOS_MAX)
        && consensus != null) {
      LOG.warn(
          "{}Transferring leadership to node {}, because this node lags behind in group default",
          group.id().logPrefix(),
          best);
      lagging.reset();
      var _ = consensus.transferLeadership(best);
    }
  }

  private long directoryIndexOf(long node) {
    return context.reports().of(node).getDirectoryIndex();
  }

  private boolean hasReachedFence(long node) {
    return directoryIndexOf(node) >= group.catalogue().fence().index();
  }

  /** Returns whether a step has succeeded. */
  private CompletionStage<Boolean> step(long term, Map<Long, NodeState> states) {
    boolean isLeading = control.isLeading();
    GroupView view = control.viewHere();
    NamedGroup listed = group.catalogue().directory().find(group.id().number());
    if (!isLeading
        || view.term() != term
        || view.leaderNodeId() != context.nodeId()
        || listed == null) {
      return CompletableFuture.completedFuture(false);
    }
    Optional<MembershipStep> handover = stall.check(group.id(), view, states);
    if (handover.isPresent()) {
      return take(handover.get());
    }
    // Once the fence includes a placement, no later leader can act on an older one.
    if (group.catalogue().fence().index() < listed.placement().changedIndex()) {
      return CompletableFuture.completedFuture(false);
    }
    divergence.check(group.id(), states);
    Placement placement = listed.placement();
    List<Supplier<CompletionStage<Boolean>>> steps = new ArrayList<>();
    placement.leaving().stream()
        .filter(each -> !view.nodes().contains(each.nodeId()))
        .forEach(each -> steps.add(() -> release(each.nodeId(), placement, term)));
    MembershipPlanner.ofNamed(context.members().all(), placement, view, states).steps().stream()
        // A node behind the fence could not serve, and would only hand the leadership back.
        .filter(
            each -> !(each instanceof MembershipStep.Transfer(var node)) || hasReachedFence(node))
        .forEach(each -> steps.add(() -> take(each)));
    if (isPreferredReady(placement.preferredLeader(), view, states) && steps.isEmpty()) {
      steps.add(() -> take(new MembershipStep.Transfer(placement.preferredLeader())));
    }
    if (steps.isEmpty()) {
      attempts = 0;
      return CompletableFuture.completedFuture(false);
    }
    // After a failure, another step is tried, so that one node does not block the others.
    return steps.get(Math.floorMod(attempts++, steps.size())).get();
  }

  private boolean isPreferredReady(long preferred, GroupView view, Map<Long, NodeState> states) {
    NodeState state = states.get(preferred);
    boolean isInSync =
        preferred != context.nodeId()
            && view.voters().contains(preferred)
            && state != null
            && state.replica().isPresent()
            && state.view().committedIndex() >= committedBefore;
    committedBefore = view.committedIndex();
    return preferredInSync.hasLasted(isInSync, PREFERRED_NANOS) && hasReachedFence(preferred);
  }

  /**
   * The node must never become a member again. Its removal succeeds only if no other change is
   * pending, not even one that has timed out. A later entry then keeps it from winning an election.
   */
  private CompletionStage<Boolean> release(long node, Placement placement, long term) {
    return Result.then(
            control
                .change(new MembershipChange.Remove(node))
                .thenCompose(
                    removal ->
                        removal instanceof ChangeResult.Done
                            ? group.catalogueIndex()
                            : Result.completed(new Rejection.LeaderUnknown())),
            _ ->
                control.viewHere().term() == term && !control.viewHere().nodes().contains(node)
                    ? context
                        .directory()
                        .apply(
                            new GroupCommand.ReleaseReplica(
                                group.id().number(), node, placement.changedIndex()))
                    : Result.<Done>completed(new Rejection.LeaderUnknown()))
        .thenApply(result -> result instanceof Result.Accepted<Done>);
  }

  private CompletionStage<Boolean> take(MembershipStep step) {
    return step.take(control)
        .thenApply(
            result -> {
              if (result instanceof ChangeResult.Done) {
                LOG.info("{}Completed: {}", group.id().logPrefix(), step);
              } else if (result instanceof ChangeResult.Failed(var why)) {
                LOG.warn("{}Failed, will retry: {}: {}", group.id().logPrefix(), step, why);
              }
              return result instanceof ChangeResult.Done;
            });
  }
}
