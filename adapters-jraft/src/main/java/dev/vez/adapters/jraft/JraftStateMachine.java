package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.SnapshotSchedule;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards committed entries, snapshots and leader changes from JRaft to the group's listener.
 * JRaft makes these calls on one thread, which the listener may block. JRaft only logs exceptions
 * from its callbacks, so this class catches them and stops the group.
 */
final class JraftStateMachine extends StateMachineAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(JraftStateMachine.class);

  /** Callbacks to the group. Called on JRaft's thread; must not block. */
  interface Host {

    /** JRaft accepts proposals from now on. */
    void started();

    /** This node is not the leader any more. */
    void leadershipLost();

    /** Whether JRaft has completed its start. */
    boolean isOpen();

    /** Requests a snapshot on another thread. */
    void snapshotDue();

    /** Opens the latest snapshot; null if there is none. */
    @Nullable SnapshotReader latestSnapshot();

    /** A snapshot was loaded, or could not be loaded. */
    void snapshotLoaded();

    /** Puts the JRaft node into its error state, on another thread. */
    void fail(Throwable cause);
  }

  private final long nodeId;
  private final ConsensusListener listener;
  private final SnapshotSchedule schedule;
  private final Host host;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /** The ID of the first leader after this node's current or next term as leader. */
  private final AtomicReference<CompletableFuture<Long>> successor =
      new AtomicReference<>(new CompletableFuture<>());

  private final AtomicReference<@Nullable CompletableFuture<AppliedPosition>> awaited =
      new AtomicReference<>();
  private volatile boolean closed;
  private volatile @Nullable Thread thread;
  private boolean isFailureReported;
  private long leadsInTerm;

  /** The ID of the first leader after this node's last completed term as leader. */
  private CompletableFuture<Long> successorOfLastTerm = new CompletableFuture<>();

  /** Index of the last entry that the listener has received or that its store already had. */
  private long sent;

  JraftStateMachine(
      long nodeId,
      long appliedIndex,
      ConsensusListener listener,
      SnapshotSchedule schedule,
      Host host) {
    this.nodeId = nodeId;
    this.sent = appliedIndex;
    this.listener = listener;
    this.schedule = schedule;
    this.host = host;
  }

  /** Stops all further calls to the listener. Does not wait for a call in progress. */
  void close() {
    closed = true;
    CompletableFuture<AppliedPosition> current = awaited.get();
    if (current != null) {
      current.completeExceptionally(new CancellationException("the group was stopped"));
    }
  }

  /** Whether the given thread is inside a call to the listener. */
  boolean isCallingFrom(Thread caller) {
    return caller == thread;
  }

  /**
   * Completes with the node ID of the first leader after this node's leadership ends, which may be
   * this node again.
   */
  CompletableFuture<Long> successor() {
    return successor.get();
  }

  @Override
  public void onApply(Iterator entries) {
    thread = Thread.currentThread();
    while (entries.hasNext()) {
      try {
        if (!closed) {
          apply(entries);
        }
      } catch (Throwable cause) {
        recordFailure(cause);
        entries.setErrorAndRollback(1, status(cause));
        return;
      }
      entries.next();
    }
  }

  /** Returns an empty entry. The listener does not receive it. */
  static ByteBuffer noOpEntry() {
    return ByteBuffer.allocate(0);
  }

  private void apply(Iterator entries) {
    long index = entries.getIndex();
    long term = entries.getTerm();
    int bytes = entries.getData().remaining();
    if (bytes == 0) {
      return; // An empty entry, written by this adapter or by JRaft itself.
    }
    if (index > sent) {
      listener.onCommitted(index, term, bytes(entries.getData()));
      sent = index;
    } else if (entries.done() != null) {
      throw new IllegalStateException(
          "Expected new entries after entry "
              + sent
              + ", which the store holds, but got entry "
              + index
              + ": the store and the log belong to different groups");
    }
    if (entries.done() instanceof PendingProposal proposal) {
      proposal.committed(index, term);
    }
    if (schedule.beginIfDue(index, bytes)) {
      host.snapshotDue();
    }
  }

  @Override
  public void onLeaderStart(long term) {
    report(
        () -> {
          host.started();
          leadsInTerm = term;
          listener.onLeaderKnown(nodeId);
          listener.onLeaderReady(term);
          successorOfLastTerm.complete(nodeId);
        });
  }

  @Override
  public void onLeaderStop(Status status) {
    host.leadershipLost();
    successorOfLastTerm = successor.getAndSet(new CompletableFuture<>());
    report(
        () -> {
          long term = leadsInTerm;
          leadsInTerm = 0;
          if (term > 0) {
            listener.onLeaderKnown(0);
            listener.onLeadershipLost(term);
          }
        });
  }

  @Override
  public void onStartFollowing(LeaderChangeContext context) {
    report(
        () -> {
          long leader = context.getLeaderId().getIdx();
          listener.onLeaderKnown(leader);
          successorOfLastTerm.complete(leader);
        });
  }

  @Override
  public void onStopFollowing(LeaderChangeContext context) {
    report(() -> listener.onLeaderKnown(0));
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    CompletableFuture<AppliedPosition> taken = new CompletableFuture<>();
    long expected = sent;
    CompletionStage<AppliedPosition> stage = taken;
    stage.whenCompleteAsync(
        (position, failed) -> done.run(finish(writer, expected, position, failed)),
        JraftProcess.executor());
    boolean asked =
        report(
            () ->
                listener
                    .onSnapshotRequested(SnapshotFolder.store(writer.getPath()))
                    .whenComplete((position, failed) -> settle(taken, position, failed)));
    if (!asked || !await(taken)) {
      taken.completeExceptionally(new CancellationException("the group was stopped"));
    }
  }

  /** Adds a checkpoint to JRaft's snapshot. */
  private Status finish(
      SnapshotWriter writer,
      long expected,
      @Nullable AppliedPosition position,
      @Nullable Throwable failed) {
    awaited.set(null);
    if (position == null) {
      LOG.warn("Could not take a checkpoint for the snapshot {}", writer.getPath(), failed);
      return status(
          failed == null ? new IllegalStateException("The listener returned no position") : failed);
    }
    if (position.index() != expected) {
      // JRaft labels the snapshot with its own last applied index and purges the log up to there.
      return new Status(
          RaftError.EINVAL,
          "Expected a checkpoint at index %d, the last applied entry, but it is at %d",
          expected,
          position.index());
    }
    try (SnapshotReader previous = host.latestSnapshot()) {
      SnapshotFolder.finish(writer, position, previous);
      return Status.OK();
    } catch (IOException | RuntimeException | Error e) {
      LOG.warn("Could not store the snapshot {}", writer.getPath(), e);
      return status(e);
    }
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    thread = Thread.currentThread();
    try {
      schedule.startAt(reader.load().getLastIncludedIndex());
      AppliedPosition position = SnapshotFolder.position(reader.getPath());
      if (position.index() > sent) {
        install(reader, position);
      }
      if (host.isOpen()) {
        // JRaft closes only the reader that it opens at startup, and never deletes other readers'
        // snapshots.
        reader.close();
      }
      return true;
    } catch (IOException | RuntimeException | Error e) {
      recordFailure(e);
      return false;
    } finally {
      host.snapshotLoaded();
    }
  }

  private void install(SnapshotReader reader, AppliedPosition position) {
    if (closed) {
      throw new CancellationException("the group was stopped");
    }
    CompletableFuture<AppliedPosition> installed = new CompletableFuture<>();
    if (!await(installed)) {
      throw new CancellationException("the group was stopped");
    }
    listener
        .onSnapshotInstalled(SnapshotFolder.store(reader.getPath()))
        .whenComplete((held, failed) -> settle(installed, held, failed));
    AppliedPosition held = installed.join();
    awaited.set(null);
    if (held.index() != position.index()) {
      throw new IllegalStateException(
          "Expected a snapshot at index " + position.index() + ", but it is at " + held.index());
    }
    sent = held.index();
  }

  @Override
  public void onError(RaftException error) {
    failure.compareAndSet(null, error);
    reportFailure();
  }

  /**
   * Reports the failure to the listener, once. Call this on JRaft's thread, or before that thread
   * runs.
   */
  void reportFailure() {
    Throwable cause = failure.get();
    if (cause != null && !closed && !isFailureReported) {
      isFailureReported = true;
      listener.onFailed(cause);
    }
  }

  void recordFailure(Throwable cause) {
    failure.compareAndSet(null, cause);
  }

  /** Calls the listener. Returns false if it threw, or if the group has stopped or failed. */
  private boolean report(Runnable call) {
    thread = Thread.currentThread();
    if (closed || failure.get() != null) {
      return false;
    }
    try {
      call.run();
      return true;
    } catch (Throwable cause) {
      recordFailure(cause);
      host.fail(cause);
      return false;
    }
  }

  /**
   * Registers a future that {@link #close} cancels. Returns false if the group is already closed.
   */
  private boolean await(CompletableFuture<AppliedPosition> future) {
    awaited.set(future);
    return !closed;
  }

  private static void settle(
      CompletableFuture<AppliedPosition> future,
      @Nullable AppliedPosition position,
      @Nullable Throwable failed) {
    if (position == null) {
      future.completeExceptionally(
          failed == null ? new IllegalStateException("The listener returned no position") : failed);
    } else {
      future.complete(position);
    }
  }

  static byte[] bytes(ByteBuffer data) {
    if (data.hasArray() && data.arrayOffset() == 0 && data.remaining() == data.array().length) {
      return data.array();
    }
    byte[] copy = new byte[data.remaining()];
    data.duplicate().get(copy);
    return copy;
  }

  private static Status status(Throwable cause) {
    return new Status(RaftError.ESTATEMACHINE, "%s", cause);
  }
}
