package dev.vez.engine.cluster.leadership;

import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Which node is the leader, as far as the replica on this node knows. */
public final class LeaderDirectory {

  /** No leader is known. */
  public static final long NOBODY = 0;

  private final long nodeId;
  private final Supplier<GroupStatus> status;
  private final MemberView members;

  /**
   * @param status status of this node's replica
   */
  public LeaderDirectory(long nodeId, Supplier<GroupStatus> status, MemberView members) {
    this.nodeId = nodeId;
    this.status = status;
    this.members = members;
  }

  /** ID of this node. */
  public long nodeId() {
    return nodeId;
  }

  /** Whether this node is the leader and ready for requests. */
  public boolean isHere() {
    return status.get() instanceof GroupStatus.Leading;
  }

  /** The leader, or {@link #NOBODY} if this node does not know it. */
  public long known() {
    return switch (status.get()) {
      case GroupStatus.Leading _ -> nodeId;
      case GroupStatus.Following(var leader) -> leader;
      case GroupStatus.Starting(),
          GroupStatus.LeaderUnknown(),
          GroupStatus.Failed _,
          GroupStatus.Stopped() ->
          NOBODY;
    };
  }

  /** Peer address of a node as {@code host:port}, empty if unknown. */
  public String addressOf(long node) {
    return members.addressOf(node);
  }

  /** The client address of the leader. Empty if the leader is unknown or is this node. */
  public String hint() {
    MemberRecord leader = members.find(known());
    return leader == null || leader.nodeId() == nodeId ? "" : leader.clientAddress();
  }

  /** Adds the leader's address to a rejection that lacks it. */
  public Rejection hinted(Rejection reason) {
    return reason instanceof Rejection.LeaderUnknown ? Rejection.NotLeader.of(hint()) : reason;
  }

  /** Does the same for the result of a call. */
  public <T> CompletionStage<Result<T>> hinted(CompletionStage<Result<T>> result) {
    return result.thenApply(
        each ->
            each instanceof Result.Rejected<T>(var reason)
                ? Result.rejected(hinted(reason))
                : each);
  }

  /** Executes a call if this node is the leader. Otherwise, rejects it and names the leader. */
  public <T> CompletionStage<Result<T>> ifHere(Supplier<CompletionStage<Result<T>>> call) {
    return isHere() ? hinted(call.get()) : Result.completed(Rejection.NotLeader.of(hint()));
  }
}
