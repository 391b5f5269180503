package dev.vez.engine.group;

import dev.vez.ports.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Holds back the answers to written entries until the entries are durable, then completes them in
 * log order. If commits alone are not durable, one sync (fsync) on a separate thread covers all
 * store writes since the last sync (group commit). A single entry is synced on the group thread,
 * because there is nothing to batch and waking another thread would take longer.
 */
final class GroupCommit {

  private final Runnable sync;
  private final SerialExecutor syncExecutor;
  private final boolean isDurableOnCommit;
  private final Consumer<Throwable> onFailure;
  private final ConcurrentLinkedQueue<AppliedEntry> written = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** Entries that the sync thread has not completed yet. Only the group thread increases it. */
  private final AtomicInteger held = new AtomicInteger();

  /** Set when the group has failed: all further entries are rejected. */
  private volatile boolean failed;

  /**
   * @param sync makes all earlier writes durable; throws if it fails
   * @param syncExecutor runs the syncs and completes the entries
   * @param isDurableOnCommit whether entries are durable without a sync
   * @param onFailure called if a sync fails
   */
  GroupCommit(
      Runnable sync,
      SerialExecutor syncExecutor,
      boolean isDurableOnCommit,
      Consumer<Throwable> onFailure) {
    this.sync = sync;
    this.syncExecutor = syncExecutor;
    this.isDurableOnCommit = isDurableOnCommit;
    this.onFailure = onFailure;
  }

  /** Whether entries are durable without a sync. */
  boolean isDurableOnCommit() {
    return isDurableOnCommit;
  }

  /**
   * Called by the group thread when an entry is written to the store.
   *
   * @param isAlone whether the group thread has no other work, so that it may run the sync itself
   */
  void written(AppliedEntry entry, boolean isAlone) {
    if (isDurableOnCommit) {
      entry.complete();
    } else if (isAlone && held.get() == 0) {
      syncAndComplete(List.of(entry));
    } else {
      held.incrementAndGet();
      written.add(entry);
      schedule();
    }
  }

  /** Rejects all entries from now on. */
  void fail() {
    failed = true;
    schedule();
  }

  /**
   * Syncs and completes the remaining entries.
   *
   * @param then runs after that, on the same thread
   */
  void finish(Runnable then) {
    syncExecutor.execute(
        () -> {
          if (!isDurableOnCommit) {
            completeWritten();
          }
          then.run();
        });
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      syncExecutor.execute(
          () -> {
            scheduled.set(false);
            completeWritten();
          });
    }
  }

  private void completeWritten() {
    List<AppliedEntry> entries = takeWritten();
    if (!entries.isEmpty()) {
      syncAndComplete(entries);
      held.addAndGet(-entries.size());
    }
  }

  private void syncAndComplete(List<AppliedEntry> entries) {
    if (!failed) {
      failOnThrow(sync);
    }
    for (AppliedEntry entry : entries) {
      if (failed) {
        entry.refuse();
      } else {
        failOnThrow(entry::complete);
      }
    }
  }

  private void failOnThrow(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      failed = true;
      onFailure.accept(failure);
    }
  }

  /** Takes all written entries. The sync that follows covers them. */
  private List<AppliedEntry> takeWritten() {
    List<AppliedEntry> entries = new ArrayList<>();
    for (AppliedEntry entry = written.poll(); entry != null; entry = written.poll()) {
      entries.add(entry);
    }
    return entries;
  }
}
