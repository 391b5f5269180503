package dev.vez.engine.admission;

import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.StateStoreFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of deleted messages in the background, while the disk is nearly full. In a
 * cluster, the last snapshot shares files with the store, and the log is kept until there is a
 * newer snapshot, so this class also takes a snapshot. It does the same, whatever the free space,
 * after a tenant was erased.
 */
public final class DiskReclaimer {

  private static final Logger LOG = LoggerFactory.getLogger(DiskReclaimer.class);

  /** Erasures within this time share one rewrite of the store. */
  private static final long SCRUB_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final StateStoreFactory stores;
  private final Supplier<List<ReplicatedLog>> replicas;
  private final SerialExecutor executor;
  private volatile boolean running;
  private volatile boolean closed;

  /**
   * @param replicas this node's replicas in a cluster; empty for a standalone node
   * @param executor for long, blocking work
   */
  public DiskReclaimer(
      StateStoreFactory stores, Supplier<List<ReplicatedLog>> replicas, SerialExecutor executor) {
    this.stores = stores;
    this.replicas = replicas;
    this.executor = executor;
  }

  /** Starts a run, unless one is running. Returns at once. Always called by the same executor. */
  void reclaim() {
    if (!running) {
      running = true;
      executor.execute(
          () -> {
            CompletionStage<?> _ = run(this::reclaimStores).whenComplete((_, _) -> running = false);
          });
    }
  }

  /** Removes the bytes of erased tenants from the files every few minutes, until {@link #close}. */
  void scrubRegularly(Timers timers) {
    var _ =
        timers.schedule(
            SCRUB_INTERVAL_NANOS,
            () -> {
              if (!closed) {
                executor.execute(() -> scrub(timers));
              }
            });
  }

  private void scrub(Timers timers) {
    CompletionStage<?> _ = run(stores::scrub);
    scrubRegularly(timers);
  }

  /** Starts no more runs, and stops the thread when the current run has ended. */
  void close() {
    closed = true;
    executor.execute(executor::close);
  }

  private boolean reclaimStores() {
    stores.reclaim();
    return true;
  }

  /** Runs a step, and then takes snapshots if the step returns true. */
  private CompletionStage<?> run(BooleanSupplier step) {
    try {
      if (step.getAsBoolean()) {
        return CompletableFuture.allOf(
            replicas.get().stream()
                .map(each -> takeSnapshot(each).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
      }
    } catch (RuntimeException e) {
      LOG.warn("Could not reclaim disk space; will retry", e);
    }
    return CompletableFuture.completedStage(null);
  }

  private static CompletionStage<?> takeSnapshot(ReplicatedLog replica) {
    GroupView view = replica.view();
    return view.committedIndex() <= view.snapshotIndex()
        ? CompletableFuture.completedStage(null)
        : replica.takeSnapshot();
  }
}
