package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.SnapshotSchedule;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.WaitingTransactions;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine as Ratis sees it. It forwards committed entries, snapshots and leader changes
 * to the group's listener. Ratis applies entries and loads or takes snapshots on one thread;
 * notifications from its other threads go through the {@link ListenerGate}. A new instance is
 * created each time the division is opened.
 *
 * <p>After a restart, Ratis replays the log from its latest snapshot, which may be far behind the
 * store. The applied index that this class reports to Ratis is therefore Ratis's own. {@link
 * DeliveredIndex} holds the index up to which the listener has received entries.
 */
final class RatisStateMachine extends BaseStateMachine {

  private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);

  private final ListenerGate gate;
  private final PendingProposals proposals;
  private final DeliveredIndex sent;
  private final Division division;
  private final SnapshotFolders snapshots = new SnapshotFolders(ForkJoinPool.commonPool());

  /** Callbacks to the code that opened the division. */
  interface Division {

    /** Supplies the current term of this replica. */
    LongSupplier term();

    /** Called just before the division starts. */
    void starts();

    /** Whether a follower still needs entries that a snapshot at this index would delete. */
    boolean isLogNeeded(long snapshotIndex);

    /** Requests a snapshot. Completes when it was taken or has failed. */
    CompletionStage<?> snapshotDue();

    /** The latest snapshot was loaded, or could not be loaded. */
    void snapshotLoaded();

    /** The replica has failed and must stop. */
    void failed(Throwable cause);

    /** Ratis has closed the division, whether or not this was requested. */
    void closed();

    /** Ratis has closed the division because this node was removed from the group. */
    void removed();
  }

  /** Term of the configuration entry that Ratis applied last. */
  private long configurationTerm;

  /** Counts all entries since the last snapshot, including those that the store already had. */
  private final SnapshotSchedule schedule;

  private volatile @Nullable String snapshotFailure;

  /**
   * @param snapshotEntries number of entries after which a snapshot is due
   * @param snapshotBytes bytes of entries after which a snapshot is due, if that comes first
   * @param headStart by how many bytes the first snapshot is taken earlier, so that the replicas of
   *     a group do not take snapshots at the same time
   */
  RatisStateMachine(
      ListenerGate gate,
      PendingProposals proposals,
      DeliveredIndex sent,
      int snapshotEntries,
      long snapshotBytes,
      long headStart,
      Division division) {
    this.gate = gate;
    this.proposals = proposals;
    this.sent = sent;
    this.division = division;
    this.schedule =
        new SnapshotSchedule(snapshotEntries, snapshotBytes, headStart, this::isLogNeeded);
  }

  void forgetSnapshotFailure() {
    snapshotFailure = null;
  }

  /** Why the last snapshot failed, or null if it succeeded. */
  @Nullable String snapshotFailure() {
    return snapshotFailure;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    division.starts();
    snapshots.init(storage);
    RetainedSnapshot latest = snapshots.getLatestSnapshot();
    if (latest != null) {
      LogBehindSnapshot.deleteOpenFile(
          storage,
          latest.getIndex(),
          RaftServerConfigKeys.Log.Appender.bufferByteLimit(server.getProperties()));
    }
    getLifeCycle()
        .startAndTransition(
            () -> {
              loadLatest();
              division.snapshotLoaded();
            },
            IOException.class);
  }

  @Override
  public SnapshotFolders getStateMachineStorage() {
    return snapshots;
  }

  /** Ratis has received a snapshot and is about to replace the existing ones with it. */
  @Override
  public void pause() {
    try {
      snapshots.syncReceived();
    } catch (IOException e) {
      throw new IllegalStateException("Could not sync a received snapshot", e);
    }
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  @Override
  public void reinitialize() throws IOException {
    try {
      snapshots.rescan();
      loadLatest();
    } catch (IOException | RuntimeException e) {
      division.failed(e);
      throw e;
    } finally {
      division.snapshotLoaded();
    }
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws IOException {
    RaftClientRequest request = transaction.getClientRequest();
    proposals.beforeAppend(request.getClientId(), request.getCallId(), division.term());
    return transaction;
  }

  /** Called on a follower when it has written an entry, and again when it is about to apply it. */
  @Override
  public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
    try {
      WaitingTransactions.forget(
          getServer().join().getDivision(getGroupId()), TermIndex.valueOf(entry));
    } catch (IOException closing) {
      // The division is closing. It still applies committed entries, and an exception here would
      // make Ratis wait for it forever. The cached transactions are released together with the
      // division.
    }
    return super.startTransaction(entry, role);
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    long index = entry.getIndex();
    long term = entry.getTerm();
    StateMachineLogEntryProto content = entry.getStateMachineLogEntry();
    if (sent.advance(index)) {
      byte[] bytes = content.getLogData().toByteArray();
      handOver(() -> gate.call(it -> it.onCommitted(index, term, bytes)));
    }
    updateLastAppliedTermIndex(term, index);
    proposals.committed(content.getClientId(), content.getCallId(), index, term);
    if (schedule.beginIfDue(index, content.getLogData().size())) {
      CompletionStage<?> _ = division.snapshotDue().whenComplete((_, _) -> schedule.ended());
    }
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  /** Also while the log is replayed, as no snapshot can be taken then. */
  private boolean isLogNeeded() {
    long applied = getLastAppliedTermIndex().getIndex();
    return applied < sent.index() || division.isLogNeeded(applied);
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    configurationTerm = term;
  }

  /**
   * Ratis calls this after it has applied the configuration entry that starts the leader's term, so
   * all earlier entries have been applied as well.
   */
  @Override
  public void notifyLeaderReady() {
    long term = configurationTerm;
    handOver(() -> gate.leaderReady(term));
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    gate.postLeader(0);
  }

  /**
   * Ratis does not notify a follower when it loses its leader. This call comes after an election
   * without a result.
   */
  @Override
  public void notifyExtendedNoLeader(RoleInfoProto role) {
    gate.postLeader(0);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
    gate.postLeader(Members.nodeId(leader));
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    division.failed(cause);
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
    if (!allServer) {
      division.removed();
    }
  }

  @Override
  public void close() {
    gate.postLeader(0);
    snapshots.close();
    division.closed();
  }

  /**
   * Takes a snapshot. Failures are recorded, not thrown: after an exception, Ratis would never
   * answer the caller that requested the snapshot.
   *
   * @return index of the latest snapshot, or {@link RaftLog#INVALID_LOG_INDEX} if none was taken
   */
  @Override
  public long takeSnapshot() {
    long position = getLastAppliedTermIndex().getIndex();
    if (sent.index() > position) {
      snapshotFailure = "the log is still being replayed";
      return RaftLog.INVALID_LOG_INDEX;
    }
    try {
      long taken = takeCheckpoint();
      snapshotFailure = null;
      return taken;
    } catch (IOException | RuntimeException e) {
      LOG.error(
          "Group {}: snapshot at index {} failed; the log grows until one succeeds",
          getGroupId(),
          position,
          e);
      snapshotFailure = String.valueOf(e.getMessage());
      return RaftLog.INVALID_LOG_INDEX;
    }
  }

  private long takeCheckpoint() throws IOException {
    Path folder = snapshots.newCheckpoint();
    CompletableFuture<AppliedPosition> answer = new CompletableFuture<>();
    gate.call(it -> forward(it.onSnapshotRequested(folder), answer));
    AppliedPosition taken = await(answer);
    if (taken.index() > sent.index()) {
      throw new IllegalStateException(
          "Expected a checkpoint up to index " + sent.index() + ", but got " + taken.index());
    }
    if (taken.index() <= latestSnapshotIndex()) {
      return latestSnapshotIndex();
    }
    snapshots.keep(TermIndex.valueOf(taken.term(), taken.index()));
    schedule.startAt(taken.index());
    return taken.index();
  }

  /**
   * Installs the latest snapshot if it is ahead of the store. Ratis then replays the log from
   * there.
   */
  private void loadLatest() {
    RetainedSnapshot latest = snapshots.getLatestSnapshot();
    if (latest == null) {
      setLastAppliedTermIndex(TermIndex.INITIAL_VALUE);
      return;
    }
    if (latest.getIndex() > sent.index()) {
      CompletableFuture<AppliedPosition> answer = new CompletableFuture<>();
      gate.call(it -> forward(it.onSnapshotInstalled(latest.checkpoint()), answer));
      AppliedPosition installed = await(answer);
      if (installed.index() != latest.getIndex()) {
        throw new IllegalStateException(
            "Expected a snapshot at index "
                + latest.getIndex()
                + ", but it is at "
                + installed.index());
      }
      sent.advance(installed.index());
    }
    setLastAppliedTermIndex(latest.getTermIndex());
    schedule.startAt(latest.getIndex());
  }

  private long latestSnapshotIndex() {
    RetainedSnapshot latest = snapshots.getLatestSnapshot();
    return latest == null ? 0 : latest.getIndex();
  }

  /** Calls the listener. If it throws, this replica fails and Ratis closes the division. */
  private void handOver(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException | Error e) {
      division.failed(e);
      throw e;
    }
  }

  /** Waits without holding the gate's lock, so that other calls to the listener can proceed. */
  private <T> T await(CompletableFuture<T> answer) {
    CompletableFuture.anyOf(answer, gate.closed()).join();
    if (!answer.isDone()) {
      throw new IllegalStateException("The group was stopped before the listener responded");
    }
    return answer.join();
  }

  private static <T> void forward(CompletionStage<T> from, CompletableFuture<T> to) {
    from.whenComplete(
        (value, failure) -> {
          if (failure == null) {
            to.complete(value);
          } else {
            to.completeExceptionally(failure);
          }
        });
  }
}
