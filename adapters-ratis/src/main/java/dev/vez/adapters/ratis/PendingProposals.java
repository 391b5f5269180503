package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ProposalResult.Committed;
import dev.vez.ports.consensus.ProposalResult.NotLeader;
import dev.vez.ports.consensus.ProposalResult.Unknown;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Proposals that are in flight. Each has a unique call ID, which identifies it just before it is
 * appended and again when it is committed. Replies from Ratis are only needed for failures.
 * Thread-safe.
 */
final class PendingProposals {

  private static final ProposalResult NOT_LEADER = new NotLeader();

  /** A proposal in flight. */
  private static final class Waiting {
    final long expectedTerm;
    final CompletableFuture<ProposalResult> result = new CompletableFuture<>();
    volatile boolean mayBeAppended;

    Waiting(long expectedTerm) {
      this.expectedTerm = expectedTerm;
    }
  }

  /**
   * Changes with each start of the process, so that entries from an earlier run do not match
   * proposals of this one.
   */
  private final ClientId clientId = ClientId.randomId();

  private final AtomicLong lastCallId = new AtomicLong();
  private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
  private final int timeoutMillis;

  PendingProposals(int timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
  }

  ClientId clientId() {
    return clientId;
  }

  /** Returns a new, unique call ID. */
  long nextCallId() {
    return lastCallId.incrementAndGet();
  }

  /**
   * Registers a proposal. Its result is {@link Unknown} if there is no outcome before the timeout.
   */
  CompletableFuture<ProposalResult> expect(long callId, long expectedTerm) {
    Waiting proposal = new Waiting(expectedTerm);
    waiting.put(callId, proposal);
    return proposal
        .result
        .completeOnTimeout(
            new Unknown("no result within " + timeoutMillis + " ms"),
            timeoutMillis,
            TimeUnit.MILLISECONDS)
        .whenComplete((result, failure) -> waiting.remove(callId));
  }

  boolean isWaiting(long callId) {
    return waiting.containsKey(callId);
  }

  /**
   * Called while Ratis holds its lock and is about to append the entry. This is the last chance to
   * reject it.
   *
   * @param currentTerm supplies the term that the entry would get
   * @throws StateMachineException to reject the entry
   */
  void beforeAppend(ClientId client, long callId, LongSupplier currentTerm)
      throws StateMachineException {
    Waiting proposal = clientId.equals(client) ? waiting.get(callId) : null;
    if (proposal == null) {
      throw new StateMachineException("The proposal is unknown or has timed out", false);
    }
    long term = currentTerm.getAsLong();
    if (term != proposal.expectedTerm) {
      throw new StateMachineException(
          "Expected term " + proposal.expectedTerm + ", but it is " + term, false);
    }
    proposal.mayBeAppended = true;
  }

  /** The entry has been committed and the listener has received it. */
  void committed(ByteString client, long callId, long index, long term) {
    if (clientId.toByteString().equals(client)) {
      Waiting proposal = waiting.get(callId);
      if (proposal != null) {
        proposal.result.complete(new Committed(index, term));
      }
    }
  }

  /** Ratis reported a failure. */
  void failed(long callId, @Nullable Throwable why) {
    Waiting proposal = waiting.get(callId);
    if (proposal != null) {
      fail(proposal, String.valueOf(why));
    }
  }

  /** Fails all proposals in flight because the group stops. */
  void failAll(String why) {
    waiting.values().forEach(proposal -> fail(proposal, why));
  }

  private static void fail(Waiting proposal, String why) {
    proposal.result.complete(proposal.mayBeAppended ? new Unknown(why) : NOT_LEADER);
  }
}
