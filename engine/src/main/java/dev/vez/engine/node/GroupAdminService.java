package dev.vez.engine.node;

import dev.vez.domain.catalogue.ReplicaPlacementPolicy;
import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.command.GroupCommand.Candidate;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.admin.GroupCoordinator;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates, moves and deletes named groups, on the leader of {@code default}.
 *
 * @param groupsMax this node's {@code groups.max}
 */
record GroupAdminService(NamedGroups groups, GroupStatusReader statuses, int groupsMax)
    implements GroupAdmin, GroupCoordinator {

  /** How long the creation of a group waits for its first election. */
  private static final long ELECTION_MILLIS = 3_000;

  @Override
  public CompletionStage<Result<Done>> create(
      String name, NamePatterns patterns, List<Long> nodes) {
    return ifValid(
        GroupValidator.newName(name, patterns)
            .or(() -> GroupValidator.patterns(patterns))
            .or(
                () ->
                    nodes.isEmpty()
                        ? Optional.empty()
                        : GroupValidator.nodes(nodes, groups.isInCluster())),
        () -> found(name, patterns, nodes));
  }

  @Override
  public CompletionStage<Result<Done>> createGroupFor(String queue) {
    // The queue itself was not created, so routing the call again is safe whatever else has
    // happened.
    return found(GroupId.PER_QUEUE_PREFIX + queue, NamePatterns.ofQueues(queue), List.of())
        .thenApply(
            result ->
                result instanceof Result.Rejected<Done>(Rejection.ResourceExhausted _)
                    ? result
                    : Result.accepted(Done.INSTANCE));
  }

  private CompletionStage<Result<Done>> found(
      String name, NamePatterns patterns, List<Long> nodes) {
    CompletionStage<Result<Done>> created =
        Result.then(
            candidates(),
            candidates -> commit(new GroupCommand.CreateGroup(name, patterns, nodes, candidates)));
    return Result.then(
        created,
        _ -> groups.await(() -> !isElecting(name), ELECTION_MILLIS).thenCompose(_ -> created));
  }

  private boolean isElecting(String name) {
    NamedGroup group = groups.directory().find(name);
    return group != null && !groups.hasLeader(group.id());
  }

  @Override
  public CompletionStage<Result<Done>> addPatterns(String name, NamePatterns patterns) {
    return ifValid(
        GroupValidator.existingName(name).or(() -> GroupValidator.patterns(patterns)),
        () ->
            Result.then(
                commit(new GroupCommand.AddPatterns(name, patterns)),
                _ -> groups.awaitFences(group -> group.name().equals(name))));
  }

  @Override
  public CompletionStage<Result<Done>> move(String name, List<Long> nodes) {
    return ifValid(
        GroupValidator.existingName(name)
            .or(() -> GroupValidator.nodes(nodes, groups.isInCluster())),
        () ->
            Result.then(
                candidates(),
                candidates -> commit(new GroupCommand.MoveGroup(name, nodes, candidates))));
  }

  @Override
  public CompletionStage<Result<Done>> delete(String name, boolean isForced) {
    return ifValid(
        GroupValidator.existingName(name),
        () ->
            Result.then(
                groups.router().currentGroups(),
                _ -> {
                  NamedGroup group = groups.directory().find(name);
                  return group == null
                      ? Result.completed(new Rejection.GroupNotFound(name))
                      : Result.then(
                          isForced ? statuses.requireLost(group) : close(group.id()),
                          _ ->
                              groups
                                  .commands()
                                  .commit(
                                      GroupId.DEFAULT,
                                      new GroupCommand.RemoveGroup(group.number(), isForced)));
                }));
  }

  /**
   * If the group were removed first, a node with a stale directory could accept messages into it.
   */
  private CompletionStage<Result<Done>> close(GroupId group) {
    return groups
        .commands()
        .commit(group, new GroupCommand.CloseGroup(/* onlyWithoutSettings= */ false));
  }

  @Override
  public CompletionStage<Result<Listing>> list() {
    return statuses
        .list()
        .thenApply(all -> Result.accepted(new Listing(groups.directory().groupsMax(), all)));
  }

  @Override
  public CompletionStage<Result<Done>> requireEnabled() {
    return Result.then(
        candidates(),
        _ ->
            groups.directory().groupsMax() == 0
                ? Result.completed(GroupCommands.tooMany(0))
                : CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE)));
  }

  @Override
  public CompletionStage<Result<Done>> awaitFences() {
    return groups.awaitFences(_ -> true);
  }

  /** Asks all nodes, updates the directory's capacity, and returns the nodes that answer. */
  CompletionStage<Result<List<Candidate>>> candidates() {
    return groups.isInCluster()
        ? groups
            .control(GroupId.DEFAULT.number())
            .states(groups.nodesOf(GroupId.DEFAULT))
            .thenCompose(this::updateCapacity)
        : updateCapacity(groupsMax, List.of());
  }

  /**
   * Commits the smallest {@code groups.max}, and gives nodes to groups that lack some. A silent
   * node may have memory for no more than the current number.
   */
  CompletionStage<Result<List<Candidate>>> updateCapacity(Map<Long, NodeState> states) {
    int smallest = groupsMax;
    List<Candidate> candidates = new ArrayList<>();
    for (long node : groups.nodesOf(GroupId.DEFAULT)) {
      NodeState state = states.get(node);
      smallest =
          Math.min(smallest, state == null ? groups.directory().groupsMax() : state.groupsMax());
      if (state != null && state.hasLog()) {
        candidates.add(new Candidate(node, state.groupsMax()));
      }
    }
    return updateCapacity(smallest, candidates);
  }

  private CompletionStage<Result<List<Candidate>>> updateCapacity(
      int smallest, List<Candidate> candidates) {
    DirectoryRecord directory = groups.directory();
    ReplicaPlacementPolicy policy =
        new ReplicaPlacementPolicy(directory.groups(), groups.members().all(), candidates);
    return smallest == directory.groupsMax()
            && directory.groups().stream().map(NamedGroup::placement).noneMatch(policy::canGrow)
        ? CompletableFuture.completedFuture(Result.accepted(candidates))
        : commit(new GroupCommand.UpdateCapacity(smallest, candidates))
            .thenApply(result -> result.map(_ -> candidates));
  }

  private CompletionStage<Result<Done>> commit(GroupCommand command) {
    return groups.commands().commitHere(GroupId.DEFAULT.number(), command);
  }

  private static CompletionStage<Result<Done>> ifValid(
      Optional<Rejection> problem, Supplier<CompletionStage<Result<Done>>> call) {
    return problem.isPresent() ? Result.completed(problem.get()) : call.get();
  }
}
