package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.ConsensusListener;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Serializes all calls to a group's listener, although Ratis notifies from many threads. Committed
 * entries and snapshots use {@link #call}, which may block. Other notifications, some of which
 * Ratis sends while it holds locks, are queued by {@link #post} and never block the caller.
 */
final class ListenerGate {

  private final ConsensusListener listener;
  private final LongPredicate leads;
  private final ReentrantLock lock = new ReentrantLock();
  private final ConcurrentLinkedQueue<Runnable> posted = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  // Guarded by lock.
  private long ledTerm;
  private long knownLeader;

  /**
   * @param leads returns true if this node is currently the leader in the given term
   */
  ListenerGate(ConsensusListener listener, LongPredicate leads) {
    this.listener = listener;
    this.leads = leads;
  }

  /** Completes when the gate is closed. */
  CompletableFuture<Void> closed() {
    return closed;
  }

  /** Whether the current thread is inside a call to the listener. */
  boolean isHeldByCaller() {
    return lock.isHeldByCurrentThread();
  }

  /** Calls the listener after all queued notifications. Does nothing if the gate is closed. */
  void call(Consumer<ConsensusListener> call) {
    lock.lock();
    try {
      runPosted();
      if (!closed.isDone()) {
        call.accept(listener);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reports that this node is the leader in {@code term} and that all earlier entries have been
   * applied.
   */
  void leaderReady(long term) {
    call(
        it -> {
          reportLostLeadership();
          it.onLeaderReady(term);
          ledTerm = term;
          // Leadership may have been lost during the call above.
          reportLostLeadership();
        });
  }

  /**
   * Reports that the known leader has changed, which may include that this node lost leadership.
   *
   * @param nodeId 0 if there is no known leader
   */
  void postLeader(long nodeId) {
    post(
        () -> {
          reportLostLeadership();
          if (nodeId != knownLeader) {
            knownLeader = nodeId;
            listener.onLeaderKnown(nodeId);
          }
        });
  }

  void postFailure(Throwable cause) {
    post(() -> listener.onFailed(cause));
  }

  /** Waits for the current call to the listener to return. There are no calls afterwards. */
  void close() {
    closed.complete(null);
    lock.lock();
    try {
      posted.clear();
    } finally {
      lock.unlock();
    }
  }

  private void post(Runnable event) {
    posted.add(event);
    Thread.ofVirtual().name("ratis-listener").start(this::runPostedLocked);
  }

  private void runPostedLocked() {
    lock.lock();
    try {
      runPosted();
    } finally {
      lock.unlock();
    }
  }

  private void runPosted() {
    for (Runnable each = posted.poll(); each != null; each = posted.poll()) {
      if (!closed.isDone()) {
        each.run();
      }
    }
  }

  private void reportLostLeadership() {
    long term = ledTerm;
    if (term > 0 && !leads.test(term)) {
      ledTerm = 0;
      listener.onLeadershipLost(term);
    }
  }
}
