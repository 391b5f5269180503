package dev.vez.simulation.world;

import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.standalone.InProcessConsensusListener;
import dev.vez.engine.standalone.InProcessLog;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

/** Reports each committed entry to the {@link LogWatch} before the node receives it. */
final class WatchedLog implements InProcessLog {

  private final ReplicatedLog group;
  private final LogWatch watch;

  WatchedLog(ReplicatedLog group, LogWatch watch) {
    this.group = group;
    this.watch = watch;
  }

  @Override
  public void start(long appliedIndex, ConsensusListener listener) {
    group.start(appliedIndex, new Watcher(listener));
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    return group.propose(expectedTerm, entry);
  }

  @Override
  public boolean commit(Proposal proposal) {
    return group instanceof InProcessLog alone && alone.commit(proposal);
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

  private final class Watcher implements InProcessConsensusListener {

    private final ConsensusListener listener;

    Watcher(ConsensusListener listener) {
      this.listener = listener;
    }

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
      watch.committed(index, term, entry);
      listener.onCommitted(index, term, entry);
    }

    @Override
    public void onCommitted(long index, long term, Proposal proposal) {
      watch.committed(index, term, LogEntryCodec.encode(proposal));
      if (listener instanceof InProcessConsensusListener direct) {
        direct.onCommitted(index, term, proposal);
      } else {
        listener.onCommitted(index, term, LogEntryCodec.encode(proposal));
      }
    }

    @Override
    public void onLeaderReady(long term) {
      listener.onLeaderReady(term);
    }

    @Override
    public void onLeadershipLost(long term) {
      listener.onLeadershipLost(term);
    }

    @Override
    public void onLeaderKnown(long nodeId) {
      listener.onLeaderKnown(nodeId);
    }

    @Override
    public CompletionStage<AppliedPosition> onSnapshotRequested(Path folder) {
      return listener.onSnapshotRequested(folder);
    }

    @Override
    public CompletionStage<AppliedPosition> onSnapshotInstalled(Path folder) {
      return listener.onSnapshotInstalled(folder);
    }

    @Override
    public void onFailed(Throwable cause) {
      listener.onFailed(cause);
    }
  }
}
