package dev.vez.engine.node;

import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.admission.KeyedOperationLimit;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * On the leader of {@code default}: serializes the commands that assign nodes to groups, and the
 * removals of nodes. Otherwise, a group could come to depend on a node between the check that no
 * group needs the node and its removal. Thread-safe.
 */
final class DirectoryChanges {

  /** The state of {@code default} on which the check of a removal is based. */
  private record Basis(List<NamedGroup> groupsOnNode, List<MemberRecord> members) {}

  private final QueueGroup ofDefault;
  private final GroupCommands commands;
  private final KeyedOperationLimit<GroupId> oneAtATime = new KeyedOperationLimit<>(1);

  DirectoryChanges(QueueGroup ofDefault, GroupCommands commands) {
    this.ofDefault = ofDefault;
    this.commands = commands;
  }

  /** Commits a command if this node leads {@code default}. */
  CompletionStage<Result<Done>> commit(GroupCommand command) {
    return oneAtATime.run(
        GroupId.DEFAULT, () -> commands.commitHere(GroupId.DEFAULT.number(), command));
  }

  /**
   * Removes a node if a check passes. The check may wait for other nodes, so it blocks no other
   * change, and is repeated if its basis has changed.
   */
  CompletionStage<Result<Done>> removeChecked(
      long nodeId,
      Supplier<CompletionStage<Result<Done>>> check,
      Supplier<CompletionStage<Result<Done>>> removal) {
    Basis checked = basisOf(nodeId);
    Supplier<CompletionStage<Result<Boolean>>> removeIfUnchanged =
        () ->
            Result.then(
                readBarrier(),
                _ ->
                    basisOf(nodeId).equals(checked)
                        ? removal.get().thenApply(result -> result.map(_ -> true))
                        : CompletableFuture.completedFuture(Result.accepted(false)));
    return Result.then(
        Result.then(check.get(), _ -> oneAtATime.run(GroupId.DEFAULT, removeIfUnchanged)),
        isRemoved ->
            isRemoved
                ? CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE))
                : removeChecked(nodeId, check, removal));
  }

  /** Waits for changes that are in the log but not applied, such as one that has timed out. */
  private CompletionStage<Result<Long>> readBarrier() {
    boolean wereGroupsEnabled = ofDefault.catalogue().directory().index() > 0;
    return wereGroupsEnabled
        ? ofDefault.catalogueIndex()
        : CompletableFuture.completedFuture(Result.accepted(0L));
  }

  private Basis basisOf(long nodeId) {
    PublishedCatalogue catalogue = ofDefault.catalogue();
    return new Basis(catalogue.directory().groupsOn(nodeId), catalogue.members().all());
  }
}
