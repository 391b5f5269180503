package dev.vez.engine.standalone;

import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.storage.AppliedPosition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The log of a standalone broker, that is, of a single node. It keeps no entries: the store is the
 * log. {@link #propose} passes a proposal to the listener on the caller's thread, under the next
 * log index.
 *
 * <p>A crash may lose entries whose store write was not synced. Their indexes are then used again,
 * and so is the term if its first entry was among them. None of these entries was ever acknowledged
 * or delivered.
 */
public final class StandaloneLog implements InProcessLog {

  private static final ProposalResult NOT_LEADER = new ProposalResult.NotLeader();

  private static final ChangeResult ALONE =
      new ChangeResult.Failed("a standalone node has no other members");

  private final long term;
  private @Nullable ConsensusListener listener;
  private long lastIndex;

  /**
   * @param applied last entry in the store; the group leads in the next term
   */
  public StandaloneLog(AppliedPosition applied) {
    this.term = applied.term() + 1;
  }

  @Override
  public synchronized void start(long appliedIndex, ConsensusListener newListener) {
    lastIndex = appliedIndex;
    listener = newListener;
    newListener.onLeaderReady(term);
  }

  @Override
  public synchronized CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    ReplicatedLog.checkEntry(entry, Integer.MAX_VALUE);
    ConsensusListener current = listener;
    if (current == null || expectedTerm != term) {
      return CompletableFuture.completedFuture(NOT_LEADER);
    }
    lastIndex++;
    current.onCommitted(lastIndex, term, entry);
    return CompletableFuture.completedFuture(new ProposalResult.Committed(lastIndex, term));
  }

  /** Saves encoding and decoding, which would take about as long as applying the entry. */
  @Override
  public synchronized boolean commit(Proposal proposal) {
    if (proposal.expectedTerm() != term
        || !(listener instanceof InProcessConsensusListener current)) {
      return false;
    }
    lastIndex++;
    current.onCommitted(lastIndex, term, proposal);
    return true;
  }

  /** Always false, so the store must be synced. */
  @Override
  public boolean isDurableOnCommit() {
    return false;
  }

  /** Always fails, because a standalone node cannot have other members. */
  @Override
  public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    return CompletableFuture.completedFuture(ALONE);
  }

  @Override
  public CompletionStage<ChangeResult> transferLeadership(long nodeId) {
    return CompletableFuture.completedFuture(ALONE);
  }

  /** Does nothing, because there are no other nodes. */
  @Override
  public void reportLeaderDown(long nodeId) {}

  @Override
  public CompletionStage<ChangeResult> takeSnapshot() {
    return CompletableFuture.completedFuture(
        new ChangeResult.Failed("a standalone node has no log, so it needs no snapshots"));
  }

  @Override
  public synchronized GroupView view() {
    return new GroupView(term, 0, List.of(), lastIndex, lastIndex, 0);
  }

  @Override
  public synchronized void stop(String cause) {
    listener = null;
  }
}
