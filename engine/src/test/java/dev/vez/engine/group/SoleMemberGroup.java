package dev.vez.engine.group;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ReplicatedLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A consensus group with one member that cannot be changed. */
public abstract class SoleMemberGroup implements ReplicatedLog {

  private static final ChangeResult ALONE = new ChangeResult.Failed("the group has one member");

  @Override
  public final CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    return CompletableFuture.completedFuture(ALONE);
  }

  @Override
  public final CompletionStage<ChangeResult> transferLeadership(long nodeId) {
    return CompletableFuture.completedFuture(ALONE);
  }

  @Override
  public final void reportLeaderDown(long nodeId) {}

  @Override
  public final CompletionStage<ChangeResult> takeSnapshot() {
    return CompletableFuture.completedFuture(ALONE);
  }

  @Override
  public final GroupView view() {
    return new GroupView(0, 0, List.of(), 0, 0, 0);
  }
}
