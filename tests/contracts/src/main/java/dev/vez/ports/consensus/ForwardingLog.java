package dev.vez.ports.consensus;

import java.util.concurrent.CompletionStage;

/** Delegates to another log. Subclasses override single methods. */
public abstract class ForwardingLog implements ReplicatedLog {

  private final ReplicatedLog log;

  protected ForwardingLog(ReplicatedLog log) {
    this.log = log;
  }

  @Override
  public void start(long appliedIndex, ConsensusListener listener) {
    log.start(appliedIndex, listener);
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    return log.propose(expectedTerm, entry);
  }

  @Override
  public boolean isDurableOnCommit() {
    return log.isDurableOnCommit();
  }

  @Override
  public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    return log.changeMembers(change);
  }

  @Override
  public CompletionStage<ChangeResult> transferLeadership(long nodeId) {
    return log.transferLeadership(nodeId);
  }

  @Override
  public void reportLeaderDown(long nodeId) {
    log.reportLeaderDown(nodeId);
  }

  @Override
  public CompletionStage<ChangeResult> takeSnapshot() {
    return log.takeSnapshot();
  }

  @Override
  public GroupView view() {
    return log.view();
  }

  @Override
  public void stop(String cause) {
    log.stop(cause);
  }
}
