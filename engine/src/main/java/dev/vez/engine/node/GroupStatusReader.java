package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.engine.cluster.membership.DivergenceDetector;
import dev.vez.engine.cluster.membership.MembershipPlanner;
import dev.vez.engine.cluster.membership.MembershipService;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.cluster.routing.ClusterAdminService;
import dev.vez.ports.api.GroupAdmin.Status;
import dev.vez.ports.api.Problem;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Asks the replicas of named groups for their state. Works on any node, even without a leader. */
record GroupStatusReader(NamedGroups groups, Timers timers) {

  private static final long REFRESH_MILLIS_MAX = 500;

  /**
   * Returns the state of all named groups, from an up-to-date directory if {@code default} has a
   * leader.
   */
  CompletionStage<List<Status>> list() {
    return groups.router().hasGroups()
        ? timers
            .within(REFRESH_MILLIS_MAX, groups.router().currentGroups().thenApply(_ -> true), false)
            .thenCompose(_ -> readAll())
        : readAll();
  }

  private CompletionStage<List<Status>> readAll() {
    List<CompletableFuture<Status>> all =
        groups.directory().groups().stream().map(each -> read(each).toCompletableFuture()).toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  private CompletionStage<Status> read(NamedGroup group) {
    if (!groups.isInCluster()) {
      return CompletableFuture.completedFuture(
          new Status(group, groups.hasLeader(group.id()), Optional.empty(), ""));
    }
    return states(group)
        .thenApply(
            states -> {
              boolean hasLeader = groups.hasLeader(group.id());
              GroupView view = hasLeader ? newestView(states) : newestView(states).withLeader(0);
              return new Status(
                  group,
                  hasLeader,
                  Optional.of(
                      ClusterAdminService.group(view, states, group.placement().wanted().size())),
                  planner(group, view, states).progress());
            });
  }

  private CompletionStage<Map<Long, NodeState>> states(NamedGroup group) {
    return groups
        .control(group.number())
        .states(group.placement().replicas().stream().map(Placement.Replica::nodeId).toList());
  }

  private static GroupView newestView(Map<Long, NodeState> states) {
    return states.values().stream()
        .map(NodeState::view)
        .filter(view -> !view.members().isEmpty())
        .max(
            Comparator.comparingLong(GroupView::committedIndex)
                .thenComparingLong(GroupView::term)
                .thenComparingLong(GroupView::lastIndex))
        .orElse(GroupView.UNKNOWN);
  }

  /** Adds the problems of named groups to those of the nodes and of {@code default}. */
  CompletionStage<List<Problem>> withGroupProblems(CompletionStage<List<Problem>> ofNodes) {
    CompletionStage<Stream<Problem>> all =
        ofNodes.thenApply(problems -> problems.stream().map(this::narrowed));
    for (NamedGroup group : groups.directory().groups()) {
      all =
          all.thenCombine(
              states(group).thenApply(states -> problems(group.id(), states).stream()),
              Stream::concat);
    }
    return all.thenApply(Stream::toList);
  }

  /** The cluster is not unavailable while any group has a leader. */
  private Problem narrowed(Problem problem) {
    return problem.kind() == Problem.Kind.NO_LEADER && groups.hasAnyLeader()
        ? unavailable(GroupId.DEFAULT)
        : problem;
  }

  private static Problem unavailable(GroupId group) {
    return new Problem(
        Problem.Kind.GROUP_UNAVAILABLE, true, group.publicLabel() + " has no leader", 0);
  }

  private List<Problem> problems(GroupId group, Map<Long, NodeState> states) {
    List<Problem> problems = new ArrayList<>();
    if (!groups.hasLeader(group)) {
      problems.add(unavailable(group));
    }
    List<Long> diverged = DivergenceDetector.divergedNodes(states);
    if (!diverged.isEmpty()) {
      String summary = group.publicLabel() + ": " + DivergenceDetector.summary(diverged);
      problems.add(new Problem(Problem.Kind.REPLICAS_DIVERGED, true, summary, 0));
    }
    problems.addAll(ClusterAdminService.failedReplicas(group, states));
    return problems;
  }

  /** Is rejected unless a group can never commit again: its remaining voters are not a majority. */
  CompletionStage<Result<Done>> requireLost(NamedGroup group) {
    Rejection notLost =
        new Rejection.InvalidArgument(
            "force",
            "is only for a group that has lost its majority for good: first stop those nodes and remove them from the cluster, and start the group's other nodes");
    if (!groups.isInCluster() || groups.hasLeader(group.id())) {
      return Result.completed(notLost);
    }
    return states(group)
        .thenApply(
            states -> {
              List<Long> silent =
                  group.placement().replicas().stream()
                      .map(Placement.Replica::nodeId)
                      .filter(node -> !states.containsKey(node))
                      .toList();
              List<Long> voters = newestView(states).voters();
              boolean isLost =
                  !silent.isEmpty()
                      && silent.stream().allMatch(node -> groups.members().find(node) == null)
                      && (voters.isEmpty()
                          ? states.values().stream().allMatch(each -> each.replica().isPresent())
                          : voters.stream().filter(states::containsKey).count()
                              <= voters.size() / 2);
              return isLost ? Result.accepted(Done.INSTANCE) : Result.rejected(notLost);
            });
  }

  /** Is rejected if a named group {@linkplain MembershipPlanner#needs needs} a node. */
  CompletionStage<Result<Done>> requireRemovable(long nodeId) {
    CompletionStage<Result<Done>> all =
        CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE));
    for (NamedGroup group : groups.directory().groupsOn(nodeId)) {
      all =
          all.thenCombine(
              states(group),
              (result, states) ->
                  planner(group, newestView(states), states).needs(nodeId)
                      ? Result.rejected(MembershipService.needed(group.id()))
                      : result);
    }
    return all;
  }

  private MembershipPlanner planner(NamedGroup group, GroupView view, Map<Long, NodeState> states) {
    return MembershipPlanner.ofNamed(groups.members().all(), group.placement(), view, states);
  }
}
