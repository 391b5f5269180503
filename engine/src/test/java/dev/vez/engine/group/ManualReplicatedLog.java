package dev.vez.engine.group;

import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A log with one member, in which the test decides the outcome of each proposal. */
final class ManualReplicatedLog implements ReplicatedLog {

  private static final ChangeResult ALONE = new ChangeResult.Failed("the group has one member");

  private static final class Pending {
    final byte[] bytes;
    final CompletableFuture<ProposalResult> answer = new CompletableFuture<>();

    Pending(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  private final boolean durableOnCommit;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final List<Pending> lost = new ArrayList<>();
  private final List<Proposal> proposed = new ArrayList<>();
  private @Nullable ConsensusListener listener;
  private @Nullable String stopCause;
  private Runnable onStop = () -> {};
  private int entryBytesMax = Integer.MAX_VALUE;
  private boolean committing;
  private long lastIndex;
  private long term;

  ManualReplicatedLog(boolean durableOnCommit) {
    this.durableOnCommit = durableOnCommit;
  }

  @Override
  public void start(long appliedIndex, ConsensusListener newListener) {
    lastIndex = appliedIndex;
    listener = newListener;
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    ReplicatedLog.checkEntry(entry, entryBytesMax);
    Pending proposal = new Pending(entry);
    proposed.add(LogEntryCodec.decode(entry.clone()));
    pending.add(proposal);
    if (committing) {
      commit();
    }
    return proposal.answer;
  }

  @Override
  public boolean isDurableOnCommit() {
    return durableOnCommit;
  }

  @Override
  public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    return CompletableFuture.completedFuture(ALONE);
  }

  @Override
  public CompletionStage<ChangeResult> transferLeadership(long nodeId) {
    return CompletableFuture.completedFuture(ALONE);
  }

  @Override
  public void reportLeaderDown(long nodeId) {}

  @Override
  public CompletionStage<ChangeResult> takeSnapshot() {
    return CompletableFuture.completedFuture(ALONE);
  }

  @Override
  public GroupView view() {
    return new GroupView(0, 0, List.of(), 0, 0, 0);
  }

  @Override
  public void stop(String cause) {
    stopCause = cause;
    onStop.run();
  }

  /** Rejects larger entries from now on. */
  void limitEntries(int bytesMax) {
    entryBytesMax = bytesMax;
  }

  /** All proposals so far. */
  List<Proposal> proposed() {
    return List.copyOf(proposed);
  }

  /** The newest proposal. */
  Proposal lastProposed() {
    return proposed.getLast();
  }

  /** Number of proposals without an outcome. */
  int undecided() {
    return pending.size();
  }

  @Nullable String stopCause() {
    return stopCause;
  }

  /** Sets a task that runs when the group is stopped. */
  void whenStopped(Runnable newOnStop) {
    onStop = newOnStop;
  }

  void lead(long newTerm) {
    term = newTerm;
    listener().onLeaderReady(newTerm);
  }

  void loseLeadership() {
    listener().onLeadershipLost(term);
  }

  void fail(Throwable cause) {
    listener().onFailed(cause);
  }

  CompletionStage<AppliedPosition> requestSnapshot(Path folder) {
    return listener().onSnapshotRequested(folder);
  }

  CompletionStage<AppliedPosition> installSnapshot(Path folder) {
    return listener().onSnapshotInstalled(folder);
  }

  /** Commits every proposal at once from now on. */
  void commitAll() {
    committing = true;
    while (!pending.isEmpty()) {
      commit();
    }
  }

  /** Commits the oldest proposal. */
  void commit() {
    commitInTerm(term);
  }

  /** Commits the oldest proposal in the given term. Leaves a gap before its index. */
  void commitInTerm(long stampedTerm) {
    Pending proposal = pending.remove();
    lastIndex += 2;
    listener().onCommitted(lastIndex, stampedTerm, proposal.bytes);
    proposal.answer.complete(new ProposalResult.Committed(lastIndex, stampedTerm));
  }

  /**
   * Reports that the oldest proposal was committed in the given term, before its entry is passed to
   * the group.
   */
  void answerBeforeEntry(long stampedTerm) {
    Pending proposal = pending.remove();
    lastIndex += 2;
    proposal.answer.complete(new ProposalResult.Committed(lastIndex, stampedTerm));
    listener().onCommitted(lastIndex, stampedTerm, proposal.bytes);
  }

  /** Commits an entry without a waiting request, in the term in which this node leads. */
  void commitEntry(Proposal proposal) {
    lastIndex += 2;
    listener().onCommitted(lastIndex, term, LogEntryCodec.encode(proposal));
  }

  /** Commits an entry of another leader. */
  void commitEntryOfTerm(long otherTerm, Proposal proposal) {
    lastIndex += 2;
    listener().onCommitted(lastIndex, otherTerm, LogEntryCodec.encode(proposal));
  }

  void refuse() {
    pending.remove().answer.complete(new ProposalResult.NotLeader());
  }

  /**
   * Reports that the outcome of the oldest proposal is unknown. {@link #commitLost} commits it
   * later.
   */
  void loseTrack() {
    Pending proposal = pending.remove();
    lost.add(proposal);
    proposal.answer.complete(new ProposalResult.Unknown("lost track"));
  }

  /** Commits the oldest proposal with an unknown outcome. */
  void commitLost() {
    lastIndex += 2;
    listener().onCommitted(lastIndex, term, lost.removeFirst().bytes);
  }

  /** Passes an entry to the group again. */
  void repeatEntry(long index, byte[] bytes) {
    listener().onCommitted(index, term, bytes);
  }

  long lastIndex() {
    return lastIndex;
  }

  private ConsensusListener listener() {
    ConsensusListener current = listener;
    if (current == null) {
      throw new IllegalStateException("Expected a started group");
    }
    return current;
  }
}
