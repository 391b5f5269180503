package dev.vez.engine.cluster.membership;

import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Adds and removes members of the cluster, if this node leads the group. */
public final class MembershipService {

  private final QueueRuntime runtime;

  public MembershipService(QueueRuntime runtime) {
    this.runtime = runtime;
  }

  /**
   * Adds a node. Returns the existing member that conflicts with it, or empty if the node is a
   * member now.
   */
  public CompletionStage<Result<Optional<MemberRecord>>> join(MemberRecord member) {
    return runtime
        .submit(new AddMember(member))
        .thenApply(
            result ->
                result.map(
                    outcome ->
                        outcome instanceof AddMember.Conflict(var existing)
                            ? Optional.of(existing)
                            : Optional.empty()));
  }

  /**
   * Removes a node from the cluster.
   *
   * @param returns whether the node has lost its data and will join again
   * @param check is rejected if a group needs the node. It is repeated if the members or the node's
   *     groups change before the removal is in the log
   */
  public CompletionStage<Result<Done>> remove(
      long nodeId, boolean returns, Supplier<CompletionStage<Result<Done>>> check) {
    if (nodeId < 1) {
      return Result.completed(unknown(nodeId));
    }
    long basis =
        RemoveMember.basis(
            nodeId, runtime.catalogue().members().all(), runtime.catalogue().directory());
    return Result.then(
        Result.then(check.get(), _ -> runtime.submit(new RemoveMember(nodeId, returns, basis))),
        outcome ->
            switch ((RemoveMember.Outcome) outcome) {
              case RemoveMember.Removed() ->
                  CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE));
              case RemoveMember.Outdated() -> remove(nodeId, returns, check);
              case RemoveMember.MemberNotFound() -> Result.completed(unknown(nodeId));
              case RemoveMember.LastVoter() ->
                  Result.completed(
                      new Rejection.InvalidArgument("node_id", "the last voter cannot be removed"));
            });
  }

  /** Returns the rejection of a removal that a group would not survive. */
  public static Rejection needed(GroupId group) {
    return new Rejection.InvalidArgument(
        "node_id",
        "group \"%s\" would lose its majority; start or remove any node that is down, and wait until vez cluster status shows that the removed nodes no longer vote"
            .formatted(group.name()));
  }

  static Rejection unknown(long nodeId) {
    return new Rejection.InvalidArgument(
        "node_id", "node " + nodeId + " is not a member of the cluster");
  }
}
