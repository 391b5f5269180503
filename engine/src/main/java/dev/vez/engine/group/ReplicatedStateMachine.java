package dev.vez.engine.group;

import dev.vez.domain.command.RaiseMachineVersion;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.domain.statemachine.StateMachine;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.engine.standalone.InProcessConsensusListener;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a {@link ReplicatedLog} to a state machine and its store and, on the leader, turns
 * requests into log entries. Its thread, the group thread, is the only one that accesses the state
 * machine and writes to the store. May be called by any thread; never blocks, and never throws
 * internal errors.
 *
 * <p>Any error in applying, writing, syncing or reading stops the replica. Nothing is retried, and
 * no entry is skipped. Requests that were proposed are rejected with OUTCOME_UNKNOWN, waiting ones
 * with NOT_LEADER. A failed snapshot changes nothing: the log just grows until one succeeds.
 *
 * @param <M> type of the state machine
 */
public final class ReplicatedStateMachine<M extends StateMachine> {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedStateMachine.class);

  /** Larger entries are synced on another thread, while this one applies the next. */
  private static final int INLINE_SYNC_MESSAGES_MAX = 16;

  /** If the node crashes sooner than this after a clock step, the step can count as downtime. */
  private static final long CLOCK_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The digest is sampled at the first entry of each block of this many log indexes. */
  private static final int DIGEST_BLOCK_ENTRIES = 1_024;

  private static final int DIGEST_SAMPLES_MAX = 8;

  private static final Rejection NOT_LEADING = new Rejection.LeaderUnknown();

  private final GroupDefinition<M> definition;
  private final GroupPorts ports;
  private final GroupOptions options;
  private final GroupListener<? super M> listener;
  private final GroupStatusListener statusListener;
  private final SerialExecutor groupThread;
  private final SerialExecutor syncExecutor;
  private final Inbox inbox;
  private final ApplyBackpressure applyBackpressure;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile @Nullable GroupCommit groupCommit;
  private volatile @Nullable StateStore store;

  /** Node that leads the group, 0 if this node does not know it. */
  private volatile long leaderNodeId;

  private volatile @Nullable ReplicatedLog consensus;

  /** Completes when the log knows its members. */
  private final CompletableFuture<Void> open = new CompletableFuture<>();

  /** The term in which this node waits to lead, or 0. Only written on the group thread. */
  private volatile long waitingTerm;

  /** Only written on the group thread. */
  private volatile long appliedIndex;

  // The fields below are only accessed on the group thread.
  private final NodeClock nodeClock;
  private final ClockSync clockSync;
  private final NavigableMap<Long, Digest> digestSamples = new TreeMap<>();
  private @Nullable M machine;
  private @Nullable Leader leader;
  private int recordedMachineVersion;
  private boolean draining;
  private boolean ended;

  /**
   * Creates the replica. Call {@link #start} next.
   *
   * @param listener the part of the engine that uses the group
   * @param statusListener notified when the status of the group changes
   */
  public ReplicatedStateMachine(
      GroupDefinition<M> definition,
      GroupPorts ports,
      GroupOptions options,
      GroupListener<? super M> listener,
      GroupStatusListener statusListener) {
    this.definition = definition;
    this.ports = ports;
    this.options = options;
    this.listener = listener;
    this.statusListener = statusListener;
    this.nodeClock = new NodeClock(ports.clock(), ports.clockOffset());
    this.clockSync = new ClockSync(nodeClock);
    this.groupThread = ports.executors().serial(definition.threadName("loop"));
    this.syncExecutor = ports.executors().serial(definition.threadName("sync"));
    this.inbox = new Inbox(this::wake);
    this.applyBackpressure =
        new ApplyBackpressure(options.unappliedEntriesMax(), options.unappliedBytesMax());
  }

  private int number() {
    return definition.id().number();
  }

  private String logPrefix() {
    return definition.id().logPrefix();
  }

  /** Whether this node was elected, but {@linkplain GroupListener#mayLead may not lead} yet. */
  public boolean isWaitingToLead() {
    return waitingTerm != 0;
  }

  /** Starts to lead if this node has been waiting to, and now may. */
  public void resumeLeading() {
    execute(
        () -> {
          if (waitingTerm != 0) {
            onLeaderReady(waitingTerm);
          }
        });
  }

  /**
   * Completes when the store and the log are open. Does not complete if the replica fails before.
   */
  public CompletionStage<Void> whenOpen() {
    return open.minimalCompletionStage();
  }

  /** Node that leads the group, 0 if this node does not know it. */
  public long leaderNodeId() {
    return leaderNodeId;
  }

  /** Log index of the last entry in the store, 0 until it is open. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /**
   * Log of this replica, null until it is open. For membership and leadership, not for proposals.
   */
  public @Nullable ReplicatedLog consensus() {
    return open.isDone() ? consensus : null;
  }

  /** ID of this replica's incarnation; 0 until it is open, and after an error has stopped it. */
  public long runningIncarnation() {
    return open.isDone() && !hasFailed() ? definition.incarnation().id() : 0;
  }

  /** Whether an error has stopped this replica. Only a restart of the node opens it again. */
  public boolean hasFailed() {
    return failure.get() != null;
  }

  /** Progress while this node copies or installs the leader's snapshot. */
  public Optional<SnapshotCopy> snapshotCopy() {
    return Optional.ofNullable(consensus).flatMap(ReplicatedLog::snapshotCopy);
  }

  /** Opens the store, recovers the state, and starts the log. Must be called only once. */
  public void start() {
    statusListener.changed(new GroupStatus.Starting());
    nodeClock.start(); // Before recovery, which can take long.
    execute(this::open);
  }

  /** Submits a request, or rejects it at once. */
  public void submit(CommandRequest request) {
    inbox.offer(request);
  }

  /** Submits a task, or refuses it if this node is not the leader. */
  public void submitTask(LeaderTask task) {
    inbox.offer(task);
  }

  /**
   * Like {@link #propose}, for the group thread while this node is the leader. The command of a
   * {@link LeaderTask} can share an entry with the requests that were submitted before the task.
   */
  public void proposeAsLeader(InternalCommand command) {
    Objects.requireNonNull(leader, "leader").proposeSoon(command);
  }

  /** Proposes an internal command, and re-proposes it until it is applied. */
  public void propose(InternalCommand command) {
    submitTask(LeaderTask.of(() -> proposeAsLeader(command), command::abandoned));
  }

  /**
   * Raises the group's machine version, if this node leads the group and the group uses an older
   * one. All nodes of the group must support the new version.
   */
  public void raiseMachineVersion(int version) {
    execute(
        () -> {
          M current = machine;
          if (current != null && leader != null && current.machineVersion() < version) {
            LOG.info(
                "Raising the machine version to {}; releases without it can no longer be installed",
                version);
            propose(() -> new RaiseMachineVersion(version));
          }
        });
  }

  /**
   * Runs a query on the state machine between two entries, if this node leads the group.
   *
   * @param question must be short; an exception stops the replica
   */
  public <R> CompletableFuture<Result<R>> query(Function<? super M, ? extends R> question) {
    CompletableFuture<Result<R>> query = new CompletableFuture<>();
    inbox.offerQuery(
        LeaderTask.of(
            () ->
                query.complete(
                    Result.accepted(question.apply(Objects.requireNonNull(machine, "machine")))),
            reason -> query.complete(Result.rejected(reason))));
    return query;
  }

  /** State of this replica, empty if it is not open or has stopped. */
  public CompletionStage<Optional<ReplicaState>> state() {
    CompletableFuture<Optional<ReplicaState>> state = new CompletableFuture<>();
    groupThread.execute(
        () -> {
          M current = machine;
          state.complete(
              ended || current == null ? Optional.empty() : Optional.of(stateOf(current)));
        });
    return state;
  }

  /**
   * Copies the state as of the last applied entry.
   *
   * @param folder must not exist
   * @return the state that was copied; completes exceptionally if this is impossible, for example
   *     because the disk is full
   */
  public CompletionStage<ReplicaState> checkpoint(Path folder) {
    CompletableFuture<ReplicaState> taken =
        copyState(folder, (current, position) -> stateOf(current)).toCompletableFuture();
    // The thread of a stopped replica drops tasks.
    var _ =
        CompletableFuture.anyOf(taken, stopped)
            .thenRun(
                () ->
                    taken.completeExceptionally(
                        new IllegalStateException("the replica has stopped")));
    return taken;
  }

  private <T> CompletionStage<T> copyState(
      Path folder, BiFunction<M, AppliedPosition, T> describe) {
    CompletableFuture<T> taken = new CompletableFuture<>();
    groupThread.execute(
        () ->
            runOr(
                taken,
                () -> {
                  M current = machine;
                  if (current == null) {
                    return;
                  }
                  try {
                    taken.complete(describe.apply(current, opened().checkpoint(folder)));
                  } catch (StoreException failure) {
                    // Copies fail when the disk is full, possibly on all nodes at once.
                    taken.completeExceptionally(failure);
                  }
                }));
    return taken;
  }

  private ReplicaState stateOf(M current) {
    return new ReplicaState(
        appliedIndex, current.digest(), current.machineVersion(), Map.copyOf(digestSamples));
  }

  /**
   * Runs a task on the group thread. An exception of the task stops the replica. Ignored if the
   * replica has stopped.
   */
  public void execute(Runnable task) {
    groupThread.execute(() -> run(task));
  }

  /**
   * Stops the replica because of an internal error. The replica stays stopped until the node is
   * restarted.
   */
  public void fail(Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      GroupCommit current = groupCommit;
      if (current != null) {
        current.fail();
      }
      groupThread.execute(this::endFailed);
    }
  }

  /**
   * Rejects new requests, completes pending ones, then stops. The store stays open for deliveries
   * that still read from it.
   *
   * @param drainMillis time for pending requests to complete; those that remain are rejected
   */
  public CompletionStage<Void> stop(long drainMillis) {
    groupThread.execute(
        () -> {
          if (ended) {
            close();
          } else {
            run(this::drain);
            ports
                .timers()
                .schedule(
                    TimeUnit.MILLISECONDS.toNanos(drainMillis), () -> execute(this::endDrained));
          }
        });
    return stopped;
  }

  /** Closes the store. The replica must be stopped. */
  public void closeStore() {
    StateStore current = store;
    if (current != null) {
      current.close();
    }
  }

  /** Like {@link #run}, but fails the future if the task does not complete it. */
  private void runOr(CompletableFuture<?> waiting, Runnable task) {
    run(task);
    if (!waiting.isDone()) {
      waiting.completeExceptionally(
          new IllegalStateException("the replica has stopped", failure.get()));
    }
  }

  /** Replaces the state with a snapshot of another node, which is at a later index. */
  private AppliedPosition replaceState(Path checkpoint) {
    if (leader != null) {
      throw new IllegalStateException("Cannot install a snapshot while this node is the leader");
    }
    opened().close();
    ports.stores().restore(number(), checkpoint);
    StateStore restored = ports.stores().open(number());
    store = restored;
    M recovered = definition.recovery().apply(restored);
    machine = recovered;
    recordMachineVersion(recovered);
    nodeClock.recovered(recovered.logTimeMicros());
    appliedIndex = restored.applied().index();
    digestSamples.clear();
    listener.onRecovered(recovered, restored);
    LOG.info("{}Installed a snapshot from the leader, up to entry {}", logPrefix(), appliedIndex);
    return restored.applied();
  }

  private StateStore opened() {
    StateStore current = store;
    if (current == null) {
      throw new IllegalStateException("The store is not open");
    }
    return current;
  }

  private void run(Runnable task) {
    if (ended) {
      return;
    }
    try {
      task.run();
      if (!ended && draining && (leader == null || leader.isIdle())) {
        endDrained();
      }
    } catch (Throwable cause) {
      fail(cause);
    }
  }

  private void open() {
    StateStore opened = ports.stores().open(number());
    store = opened;
    M recovered = definition.recovery().apply(opened);
    machine = recovered;
    nodeClock.recovered(recovered.logTimeMicros());
    listener.onRecovered(recovered, opened);
    AppliedPosition applied = opened.applied();
    appliedIndex = applied.index();
    ReplicatedLog joined =
        ports.consensus().open(number(), opened.logged(), definition.incarnation());
    consensus = joined;
    groupCommit =
        new GroupCommit(() -> sync(opened()), syncExecutor, joined.isDurableOnCommit(), this::fail);
    joined.start(appliedIndex, new Listener());
    CompletionStage<Void> _ = joined.whenOpen().thenRun(() -> execute(this::onOpen));
    checkClockRegularly();
  }

  /** Ends with the replica, because {@link #execute} then ignores tasks. */
  private void checkClockRegularly() {
    checkClock();
    ports.timers().schedule(CLOCK_CHECK_NANOS, () -> execute(this::checkClockRegularly));
  }

  private void checkClock() {
    nodeClock.saveIfChanged();
    M current = machine;
    ReplicatedLog joined = consensus;
    if (current != null && joined != null && leader != null && leader.isServing() && !draining) {
      clockSync.check(leader, current, joined.isDurableOnCommit());
    }
  }

  private void sync(StateStore opened) {
    long startNanos = ports.clock().monotonicNanos();
    opened.sync();
    ports.telemetry().committed(ports.clock().monotonicNanos() - startNanos);
  }

  private void onOpen() {
    open.complete(null);
    if (leader == null && leaderNodeId == 0) {
      // Reported again, because only now is it known whether this node is a member of the group.
      statusListener.changed(new GroupStatus.Starting());
    }
  }

  /**
   * The thread that has read a small request may process it. Not in a cluster, where this would
   * delay messages of the consensus library.
   */
  private void wake(boolean isSmall) {
    GroupCommit current = groupCommit;
    if (isSmall && current != null && !current.isDurableOnCommit()) {
      groupThread.executeSoon(this::processInbox);
    } else {
      groupThread.execute(this::processInbox);
    }
  }

  private void processInbox() {
    inbox.acknowledgeSignal();
    if (ended || leader == null) {
      inbox.rejectWaiting(NOT_LEADING);
    } else {
      run(leader::pump);
    }
  }

  private void onCommitted(long index, long term, Supplier<Proposal> proposal) {
    GroupCommit currentGroupCommit = groupCommit;
    StateStore currentStore = store;
    M current = machine;
    if (currentGroupCommit == null || currentStore == null || current == null) {
      throw new IllegalStateException("Received an entry before the replica started");
    }
    // After a failure, entries may still be queued until the replica ends. Applying them would skip
    // the one that failed.
    if (index <= appliedIndex || failure.get() != null) {
      return;
    }
    long startNanos = ports.clock().monotonicNanos();
    LogEntry entry = new LogEntry(index, term, proposal.get());
    if (currentGroupCommit.isDurableOnCommit()) {
      reportCommit(entry);
    }
    ApplyResult applied = current.apply(entry);
    if (leader == null || leader.term() != term) {
      nodeClock.followed(current.logTimeMicros());
    }
    nodeClock.saveIfStepped();
    recordMachineVersion(current);
    currentStore.write(new StoreWrite(new AppliedPosition(index, term), applied.mutations()));
    if (index / DIGEST_BLOCK_ENTRIES != appliedIndex / DIGEST_BLOCK_ENTRIES) {
      sampleDigest(index, current.digest());
    }
    appliedIndex = index;
    afterApply(currentGroupCommit, entry, applied, startNanos);
  }

  private void recordMachineVersion(M current) {
    if (current.machineVersion() > recordedMachineVersion) {
      recordedMachineVersion = current.machineVersion();
      ports.onMachineVersion().accept(recordedMachineVersion);
    }
  }

  private void sampleDigest(long index, Digest digest) {
    digestSamples.put(index, digest);
    if (digestSamples.size() > DIGEST_SAMPLES_MAX) {
      digestSamples.pollFirstEntry();
    }
  }

  /** Reports how long the replication of an entry took, if this node proposed it. */
  private void reportCommit(LogEntry entry) {
    Leader current = leader;
    if (current != null && current.term() == entry.term() && entry.isOfExpectedTerm()) {
      // This leader took the log time from its clock when it proposed the entry.
      long micros = current.logClock().nowMicros() - entry.proposal().logTimeMicros();
      ports.telemetry().committed(TimeUnit.MICROSECONDS.toNanos(micros));
    }
  }

  private void afterApply(
      GroupCommit currentGroupCommit, LogEntry entry, ApplyResult applied, long startNanos) {
    Leader current = leader;
    boolean ownTerm = current != null && current.term() == entry.term() && !applied.staleTerm();
    boolean wasServing = current != null && current.isServing();
    ProposedEntry waiting = current == null ? null : current.applied(entry, applied);
    Runnable beforeAnswers;
    Runnable afterAnswers;
    boolean isAlone = false;
    try {
      beforeAnswers = listener.beforeAnswers(entry, applied);
      afterAnswers = listener.onApplied(entry, applied, ownTerm);
      if (current != null && waiting != null) {
        current.appliedWithin(ports.clock().monotonicNanos() - startNanos);
        isAlone =
            options.syncsOnGroupThread()
                && waiting.messages() <= INLINE_SYNC_MESSAGES_MAX
                && !current.hasWork();
        waiting.applied(applied.outcomes());
      }
    } catch (Throwable cause) {
      // The leader has already forgotten the entry, and the group commit does not know it yet.
      if (waiting != null) {
        waiting.refuse(ProposedEntry.FAILED);
      }
      throw cause;
    }
    if (waiting != null || beforeAnswers != null || afterAnswers != null) {
      Runnable onCompleted =
          current == null || waiting == null
              ? null
              : () -> execute(() -> current.answered(waiting));
      currentGroupCommit.written(
          new AppliedEntry(waiting, applied.outcomes(), beforeAnswers, afterAnswers, onCompleted),
          isAlone);
    }
    if (current != null && !wasServing && current.isServing()) {
      serve(current);
    }
  }

  private void onLeaderReady(long term) {
    M current = machine;
    ReplicatedLog proposesTo = consensus;
    if (current == null || proposesTo == null) {
      throw new IllegalStateException("Became the leader before the replica started");
    }
    if (leader != null && leader.term() >= term) {
      return;
    }
    if (leader != null) {
      stepDown(NOT_LEADING);
    }
    waitingTerm = listener.mayLead() ? 0 : term;
    if (waitingTerm != 0) {
      statusListener.changed(new GroupStatus.LeaderUnknown());
      return;
    }
    Leader next =
        new Leader(
            term,
            nodeClock.lead(current.logTimeMicros()),
            inbox,
            proposesTo,
            options,
            definition.takeOver(),
            ports.timers(),
            this::execute,
            listener::canWait);
    leader = next;
    next.takeOver();
  }

  private void serve(Leader current) {
    LOG.info("{}This node is now the leader (term {})", logPrefix(), current.term());
    if (draining) {
      current.stopTicks();
    } else {
      inbox.open();
    }
    listener.onServing(current.term(), current.logClock());
    statusListener.changed(new GroupStatus.Leading(current.term()));
    checkClock();
    current.pump();
  }

  private void onLeadershipLost(long term) {
    if (waitingTerm <= term) {
      waitingTerm = 0;
    }
    if (leader != null && leader.term() <= term) {
      LOG.info("{}This node lost leadership (term {})", logPrefix(), leader.term());
      stepDown(NOT_LEADING);
      statusListener.changed(ofFollower());
    }
  }

  private void onLeaderKnown() {
    if (leader == null) {
      statusListener.changed(ofFollower());
    }
  }

  private GroupStatus ofFollower() {
    long known = leaderNodeId;
    return known == 0 ? new GroupStatus.LeaderUnknown() : new GroupStatus.Following(known);
  }

  /** Ends the leadership of this node, if it is the leader. */
  private void stepDown(Rejection ofWaiting) {
    Leader current = leader;
    leader = null;
    inbox.rejectFromNowOn(ofWaiting);
    if (current != null) {
      current.stepDown(
          new Rejection.OutcomeUnknown(
              "this node lost leadership while the entry was being committed"),
          ofWaiting);
    }
    inbox.rejectWaiting(ofWaiting);
    listener.onStepDown(ofWaiting);
  }

  private void drain() {
    draining = true;
    inbox.rejectFromNowOn(new Rejection.Draining());
    if (leader != null) {
      leader.stopTicks();
    }
  }

  private void endDrained() {
    end(new Rejection.Draining(), "shutdown");
    close();
  }

  private void endFailed() {
    Throwable cause = failure.get();
    if (ended || cause == null) {
      return;
    }
    LOG.error(
        "{}The replica on this node has failed and stopped; restart the node to recover",
        logPrefix(),
        cause);
    try {
      end(NOT_LEADING, "failed: " + cause.getMessage());
    } finally {
      statusListener.changed(new GroupStatus.Failed(cause));
      if (draining) {
        // A stop is waiting for pending requests, which can no longer complete.
        close();
      }
    }
  }

  /** Stops processing for good, after a regular stop or a failure. */
  private void end(Rejection ofWaiting, String cause) {
    ended = true;
    waitingTerm = 0;
    // Must come first: a consensus thread that is blocked could not be stopped.
    applyBackpressure.open();
    try {
      stepDown(ofWaiting);
      nodeClock.saveIfChanged();
    } finally {
      ReplicatedLog current = consensus;
      if (current != null) {
        current.stop(cause);
      }
    }
  }

  private void close() {
    inbox.close(new Rejection.Draining());
    GroupCommit current = groupCommit;
    if (current == null) {
      closeExecutors();
    } else {
      current.finish(this::closeExecutors);
    }
  }

  private void closeExecutors() {
    // Each executor is closed by one of its own tasks, so neither waits for the other.
    groupThread.execute(groupThread::close);
    syncExecutor.execute(syncExecutor::close);
    if (failure.get() == null) {
      statusListener.changed(new GroupStatus.Stopped());
    }
    stopped.complete(null);
  }

  /** Passes the events of the log to the group thread. */
  private final class Listener implements InProcessConsensusListener {

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
      apply(index, term, entry.length, () -> LogEntryCodec.decode(entry));
    }

    @Override
    public void onCommitted(long index, long term, Proposal proposal) {
      // Counted as 0 bytes, because it was counted in the inbox.
      apply(index, term, 0, () -> proposal);
    }

    private void apply(long index, long term, int bytes, Supplier<Proposal> proposal) {
      applyBackpressure.enter(bytes);
      groupThread.execute(
          () -> {
            try {
              run(() -> ReplicatedStateMachine.this.onCommitted(index, term, proposal));
            } finally {
              applyBackpressure.leave(bytes);
            }
          });
    }

    @Override
    public void onLeaderReady(long term) {
      execute(() -> ReplicatedStateMachine.this.onLeaderReady(term));
    }

    @Override
    public void onLeadershipLost(long term) {
      execute(() -> ReplicatedStateMachine.this.onLeadershipLost(term));
    }

    @Override
    public void onLeaderKnown(long nodeId) {
      leaderNodeId = nodeId;
      execute(ReplicatedStateMachine.this::onLeaderKnown);
    }

    @Override
    public CompletionStage<AppliedPosition> onSnapshotRequested(Path folder) {
      return copyState(folder, (_, position) -> position);
    }

    @Override
    public CompletionStage<AppliedPosition> onSnapshotInstalled(Path folder) {
      CompletableFuture<AppliedPosition> installed = new CompletableFuture<>();
      groupThread.execute(() -> runOr(installed, () -> installed.complete(replaceState(folder))));
      return installed;
    }

    @Override
    public void onFailed(Throwable cause) {
      fail(cause);
    }
  }
}
