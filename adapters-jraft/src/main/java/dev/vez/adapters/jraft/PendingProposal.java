package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import dev.vez.ports.consensus.ProposalResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A proposal in flight. JRaft calls {@link #run} with an error status if it rejects or loses the
 * proposal, and otherwise returns this object with the committed entry.
 */
final class PendingProposal implements Closure {

  static final ProposalResult NOT_APPENDED = new ProposalResult.NotLeader();

  private final CompletableFuture<ProposalResult> result = new CompletableFuture<>();

  private final Duration timeout;
  private final long startNanos = System.nanoTime();

  /**
   * @param timeout after which {@link #check} reports the outcome as unknown
   */
  PendingProposal(Duration timeout) {
    this.timeout = timeout;
  }

  /** Ends the proposal if its timeout is over. */
  void check(long nowNanos) {
    if (nowNanos - startNanos > timeout.toNanos()) {
      lost("no result within " + timeout);
    }
  }

  CompletionStage<ProposalResult> result() {
    return result;
  }

  /** The entry has been committed. */
  void committed(long index, long term) {
    result.complete(new ProposalResult.Committed(index, term));
  }

  /** The outcome will never be known. */
  void lost(String why) {
    result.complete(new ProposalResult.Unknown(why));
  }

  @Override
  public void run(Status status) {
    result.complete(
        refusedBeforeAppend(status)
            ? NOT_APPENDED
            : new ProposalResult.Unknown("JRaft reported: " + status));
  }

  /**
   * Whether JRaft rejected the proposal before appending it. JRaft uses EPERM and EBUSY both before
   * and after that point, so the text decides. With an unknown text, the entry may have been
   * appended.
   */
  static boolean refusedBeforeAppend(Status status) {
    String text = status.getErrorMsg() == null ? "" : status.getErrorMsg();
    RaftError error = status.getRaftError();
    if (error == RaftError.EPERM) {
      return text.equals("Is not leader.") || text.startsWith("expected_term=");
    }
    if (error == RaftError.EBUSY) {
      return text.equals("Is transferring leadership.")
          || text.startsWith("Node is busy, has too many tasks")
          || text.endsWith("log manager is busy.");
    }
    return error == RaftError.ENODESHUTDOWN;
  }
}
