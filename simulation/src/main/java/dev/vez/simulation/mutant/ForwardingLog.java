package dev.vez.simulation.mutant;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Delegates to another consensus group. Mutants override single methods. */
class ForwardingLog implements ReplicatedLog {

  private final ReplicatedLog group;
  private @Nullable ConsensusListener listener;

  ForwardingLog(ReplicatedLog group) {
    this.group = group;
  }

  private ConsensusListener listener() {
    ConsensusListener current = listener;
    if (current == null) {
      throw new IllegalStateException("The group has not been started");
    }
    return current;
  }

  void onCommitted(long index, long term, byte[] entry) {
    listener().onCommitted(index, term, entry);
  }

  @Override
  public void start(long appliedIndex, ConsensusListener newListener) {
    listener = newListener;
    group.start(appliedIndex, new Hook());
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    return group.propose(expectedTerm, entry);
  }

  @Override
  public boolean isDurableOnCommit() {
    return group.isDurableOnCommit();
  }

  @Override
  public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    return group.changeMembers(change);
  }

  @Override
  public CompletionStage<ChangeResult> transferLeadership(long nodeId) {
    return group.transferLeadership(nodeId);
  }

  @Override
  public void reportLeaderDown(long nodeId) {
    group.reportLeaderDown(nodeId);
  }

  @Override
  public CompletionStage<ChangeResult> takeSnapshot() {
    return group.takeSnapshot();
  }

  @Override
  public GroupView view() {
    return group.view();
  }

  @Override
  public void stop(String cause) {
    group.stop(cause);
  }

  /** Sits between the library and the engine. */
  private final class Hook implements ConsensusListener {

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
      ForwardingLog.this.onCommitted(index, term, entry);
    }

    @Override
    public void onLeaderReady(long term) {
      listener().onLeaderReady(term);
    }

    @Override
    public void onLeadershipLost(long term) {
      listener().onLeadershipLost(term);
    }

    @Override
    public void onLeaderKnown(long nodeId) {
      listener().onLeaderKnown(nodeId);
    }

    @Override
    public CompletionStage<AppliedPosition> onSnapshotRequested(Path folder) {
      return listener().onSnapshotRequested(folder);
    }

    @Override
    public CompletionStage<AppliedPosition> onSnapshotInstalled(Path folder) {
      return listener().onSnapshotInstalled(folder);
    }

    @Override
    public void onFailed(Throwable cause) {
      listener().onFailed(cause);
    }
  }
}
