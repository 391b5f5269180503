package dev.vez.engine.cluster.membership;

import dev.vez.domain.command.AddMember;
import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.RemoveMember;
import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Adds and removes members of the cluster, if this node leads the group. */
public final class MembershipService {

  private final QueueGroup queueGroup;

  public MembershipService(QueueGroup queueGroup) {
    this.queueGroup = queueGroup;
  }

  /**
   * Adds a node. Returns the existing member that conflicts with it, or empty if the node is a
   * member now.
   */
  public CompletionStage<Result<Optional<MemberRecord>>> join(MemberRecord member) {
    return submit(
        new AddMember(member),
        outcome ->
            switch ((AddMember.Outcome) outcome) {
              case AddMember.Added() -> Result.accepted(Optional.<MemberRecord>empty());
              case AddMember.Conflict(var existing) -> Result.accepted(Optional.of(existing));
            });
  }

  /**
   * Removes a node from the cluster.
   *
   * @param returns whether the node has lost its data and will join again
   */
  public CompletionStage<Result<Done>> remove(long nodeId, boolean returns) {
    if (nodeId < 1) {
      return CompletableFuture.completedFuture(Result.rejected(unknown(nodeId)));
    }
    return submit(
        new RemoveMember(nodeId, returns),
        outcome ->
            switch ((RemoveMember.Outcome) outcome) {
              case RemoveMember.Removed() -> Result.accepted(Done.INSTANCE);
              case RemoveMember.MemberNotFound() -> Result.rejected(unknown(nodeId));
              case RemoveMember.LastVoter() ->
                  Result.rejected(
                      new Rejection.InvalidArgument("node_id", "the last voter cannot be removed"));
            });
  }

  static Rejection unknown(long nodeId) {
    return new Rejection.InvalidArgument(
        "node_id", "node " + nodeId + " is not a member of the cluster");
  }

  private <T> CompletionStage<Result<T>> submit(
      Command command, Function<CommandOutcome, Result<T>> reader) {
    return queueGroup
        .submit(command)
        .thenApply(
            result ->
                switch (result) {
                  case Result.Accepted<CommandOutcome>(var outcome) -> reader.apply(outcome);
                  case Result.Rejected<CommandOutcome>(var reason) -> Result.rejected(reason);
                });
  }
}
