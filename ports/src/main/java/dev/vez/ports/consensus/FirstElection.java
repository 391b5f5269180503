package dev.vez.ports.consensus;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Lets the first founder of a new group stand for election as soon as the others can vote, instead
 * of after an election timeout. This is only an optimization: if it fails, the usual election
 * follows.
 *
 * @param isPending whether this replica is running, and is still in term 0
 * @param canVote asks another founder whether it has opened the group; may block
 * @param stand starts an election without a pre-vote
 */
public record FirstElection(
    BooleanSupplier isPending, Predicate<GroupMember> canVote, Runnable stand) {

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long a majority waits for the remaining founders, so that all start with the same log. */
  private static final long GRACE_MILLIS = 100;

  /** Starts in the background. Does nothing unless this node is the first of several founders. */
  public void start(long nodeId, List<GroupMember> founders) {
    if (founders.size() > 1 && founders.getFirst().nodeId() == nodeId && isPending.getAsBoolean()) {
      Thread.ofVirtual().name("vez-first-election").start(() -> run(founders));
    }
  }

  private void run(List<GroupMember> founders) {
    Semaphore ready = new Semaphore(0);
    List<GroupMember> others = founders.subList(1, founders.size());
    others.forEach(other -> Thread.startVirtualThread(() -> poll(other, ready)));
    int needed = founders.size() / 2;
    try {
      if (ready.tryAcquire(needed, TIMEOUT_NANOS, TimeUnit.NANOSECONDS)) {
        boolean _ = ready.tryAcquire(others.size() - needed, GRACE_MILLIS, TimeUnit.MILLISECONDS);
        if (isPending.getAsBoolean()) {
          stand.run();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void poll(GroupMember other, Semaphore ready) {
    long start = System.nanoTime();
    while (isPending.getAsBoolean() && System.nanoTime() - start < TIMEOUT_NANOS) {
      if (canVote.test(other)) {
        ready.release();
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
