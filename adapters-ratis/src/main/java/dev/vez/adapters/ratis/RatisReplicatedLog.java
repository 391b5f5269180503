package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.FirstElection;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.storage.DamagedStoreException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.DirectRequests;
import org.apache.ratis.server.impl.FailedUpdaters;
import org.apache.ratis.server.impl.Followers;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogWriters;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replica of a group, which is the only division of a Ratis server. Ratis closes the
 * division when the node is removed from the group. It is then reopened without members, so that
 * the node can be added again without a restart.
 */
final class RatisReplicatedLog implements ReplicatedLog {

  private static final Logger LOG = LoggerFactory.getLogger(RatisReplicatedLog.class);

  private static final int REOPEN_MILLIS_MAX = 10_000;
  private static final int STOP_SECONDS_MAX = 60;

  /** Interval at which {@link #endThreads} checks whether the division has closed. */
  private static final long WAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final RaftServer server;
  private final RaftGroupId id;

  /** For messages: the group's number, and its name in the log lines of Ratis. */
  private final String name;

  private final RatisSettings.Timing timing;
  private final RatisSettings.Limits limits;
  private final List<GroupMember> initialMembers;
  private final long loggedIndex;
  private final SnapshotCopyMeter meter;
  private final Runnable onStopped;
  private final PendingProposals proposals;
  private final MembershipChanges changes;

  /** Submits proposals in order, so that the caller never waits for a lock inside Ratis. */
  private final ExecutorService proposer;

  /** Keeps the division from being reopened while it is closed for good. */
  private final Object lifecycle = new Object();

  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<Void> whenOpen = new CompletableFuture<>();
  private final AtomicBoolean failed = new AtomicBoolean();
  private volatile @Nullable ListenerGate gate;
  private volatile @Nullable DeliveredIndex sent;
  private volatile @Nullable RatisStateMachine machine;
  private volatile CompletableFuture<?> opening = CompletableFuture.completedFuture(null);
  private final AtomicInteger reopenings = new AtomicInteger();

  /** Result of the last periodic check. */
  private volatile Set<RaftPeerId> withoutAppender = Set.of();

  /**
   * @param server closed when this replica stops
   * @param loggedIndex an index that the log has reached, 0 if it never had an entry
   * @param onStopped called once Ratis has closed the division
   */
  RatisReplicatedLog(
      RaftServer server,
      int group,
      RatisSettings settings,
      List<GroupMember> initialMembers,
      long loggedIndex,
      SnapshotCopyMeter meter,
      Runnable onStopped) {
    this.server = server;
    this.id = RatisReplicatedLogFactory.groupId(settings.clusterId(), group);
    this.name = group + " (" + id + ")";
    this.timing = settings.timing();
    this.limits = settings.limits();
    this.initialMembers = initialMembers;
    this.loggedIndex = loggedIndex;
    this.meter = meter;
    this.onStopped = onStopped;
    this.proposals = new PendingProposals(timing.proposalTimeoutMillis());
    this.changes =
        new MembershipChanges(server, id, proposals, this::division, timing.changeTimeoutMillis());
    this.proposer =
        Executors.newSingleThreadExecutor(Thread.ofVirtual().name("ratis-propose").factory());
  }

  RaftServer server() {
    return server;
  }

  /** Blocks while Ratis is starting the division. */
  void awaitOpening() {
    opening.join();
  }

  /** Returns the division once its log has been checked, and may therefore be used for votes. */
  RaftServer.Division intactDivision() throws IOException {
    RaftServer.Division current = division();
    if (current == null || failed.get()) {
      throw new IOException("this replica is not open");
    }
    return current;
  }

  SnapshotCopyMeter meter() {
    return meter;
  }

  @Override
  public void start(long appliedIndex, ConsensusListener listener) {
    if (gate != null) {
      throw new IllegalStateException("The group has already been started");
    }
    sent = new DeliveredIndex(appliedIndex);
    gate = new ListenerGate(listener, this::leads);
    // While Ratis takes a snapshot, it briefly reverts to the configuration with which the division
    // was opened. A node that founded the group alone would then win an election and commit alone.
    // If the store has applied entries, the log holds the current configuration, so none is passed.
    List<GroupMember> founders = appliedIndex > 0 ? List.of() : initialMembers;
    openDivision(founders.stream().map(Members::peer).toList());
    watchPeriodically();
    FirstElection election =
        new FirstElection(
            () -> !stopping.get() && view().term() == 0,
            other -> changes.whyNotReady(other).isEmpty(),
            () -> Optional.ofNullable(division()).ifPresent(Candidacy::stand));
    var _ = opening.thenRun(() -> election.start(Members.nodeId(server.getId()), founders));
  }

  /**
   * Runs the periodic maintenance. The interval is half an election timeout, since an election can
   * start at any time while there is no leader.
   */
  private void watchPeriodically() {
    CompletableFuture.delayedExecutor(
            timing.electionTimeoutMillis() / 2, TimeUnit.MILLISECONDS, MembershipChanges.THREADS)
        .execute(
            () -> {
              if (stopping.get() || failed.get()) {
                return;
              }
              watch();
              watchPeriodically();
            });
  }

  private void watch() {
    try {
      RaftServer.Division current = division();
      if (current == null) {
        return;
      }
      if (current.getInfo().getLeaderId() != null) {
        reopenings.set(0);
      }
      Votes.admit(current);
      Followers.markCaughtUp(current);
      Set<RaftPeerId> before = withoutAppender;
      withoutAppender = Followers.withoutAppender(current);
      // Only if two checks in a row agree, as Ratis may be restarting the log appender itself.
      if (!withoutAppender.isEmpty() && before.equals(withoutAppender)) {
        LOG.warn("Group {}: replication to {} had stopped; restarting it", name, withoutAppender);
        Followers.startAppenders(current, withoutAppender);
      }
    } catch (RuntimeException | Error e) {
      LOG.warn("Group {}: periodic maintenance failed, will retry", name, e);
    }
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    ReplicatedLog.checkEntry(entry, limits.entryBytesMax());
    if (gate == null || stopping.get()) {
      return CompletableFuture.completedFuture(new ProposalResult.NotLeader());
    }
    long callId = proposals.nextCallId();
    CompletableFuture<ProposalResult> result = proposals.expect(callId, expectedTerm);
    try {
      proposer.execute(() -> submit(callId, entry));
    } catch (RejectedExecutionException e) {
      proposals.failed(callId, e);
    }
    return result;
  }

  /** Always true: committed entries are on disk on a majority of the voters. */
  @Override
  public boolean isDurableOnCommit() {
    return true;
  }

  @Override
  public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    return changes.change(change);
  }

  @Override
  public CompletionStage<ChangeResult> transferLeadership(long nodeId) {
    return changes.transferLeadership(nodeId);
  }

  @Override
  public void reportLeaderDown(long nodeId) {
    if (gate == null || stopping.get()) {
      return;
    }
    try {
      proposer.execute(() -> standForElection(nodeId));
    } catch (RejectedExecutionException e) {
      LOG.debug("Group {}: no election started, as the group is stopping", name, e);
    }
  }

  /**
   * Starts an election without a pre-vote, as in a leadership transfer: followers that still trust
   * the old leader would reject the pre-vote.
   */
  private void standForElection(long gone) {
    RaftServer.Division current = division();
    if (current == null || !current.getInfo().isFollower()) {
      return;
    }
    RaftPeerId leader = current.getInfo().getLeaderId();
    if (leader != null && Members.nodeId(leader) != gone) {
      return;
    }
    try {
      if (current.getRaftLog().getLastEntryTermIndex() == null) {
        return;
      }
      Candidacy.stand(current);
    } catch (RuntimeException e) {
      LOG.info(
          "Group {}: could not start an election, waiting for the election timeout: {}",
          name,
          e.toString());
    }
  }

  @Override
  public CompletionStage<ChangeResult> takeSnapshot() {
    RatisStateMachine current = machine;
    if (current == null || division() == null) {
      return CompletableFuture.completedFuture(new ChangeResult.Failed("the group is not open"));
    }
    current.forgetSnapshotFailure();
    return requestSnapshot()
        .thenApply(
            result -> {
              String failure = current.snapshotFailure();
              return failure == null ? result : new ChangeResult.Failed(failure);
            });
  }

  private CompletionStage<ChangeResult> requestSnapshot() {
    SnapshotManagementRequest request =
        SnapshotManagementRequest.newCreate(
            proposals.clientId(),
            server.getId(),
            id,
            proposals.nextCallId(),
            timing.changeTimeoutMillis(),
            1);
    return MembershipChanges.inTime(
        () -> DirectRequests.submit(server, request), timing.changeTimeoutMillis());
  }

  @Override
  public GroupView view() {
    RaftServer.Division current = division();
    if (current == null) {
      return new GroupView(0, 0, initialMembers, 0, 0, 0);
    }
    DivisionInfo info = current.getInfo();
    SnapshotInfo snapshot = current.getStateMachine().getLatestSnapshot();
    return new GroupView(
        info.getCurrentTerm(),
        Members.nodeId(info.getLeaderId()),
        Members.untilRemoved(current.getRaftConf()),
        lastIndex(current.getRaftLog()),
        Math.max(0, current.getRaftLog().getLastCommittedIndex()),
        snapshot == null ? 0 : snapshot.getIndex());
  }

  @Override
  public Optional<SnapshotCopy> snapshotCopy() {
    return meter.progress();
  }

  /** Returns the index of the last entry, or 0 while Ratis closes the log of a removed replica. */
  private static long lastIndex(RaftLog log) {
    try {
      return Math.max(0, log.getNextIndex() - 1);
    } catch (IllegalStateException closed) {
      return 0;
    }
  }

  @Override
  public void stop(String cause) {
    ListenerGate current = gate;
    boolean calledByListener = current != null && current.isHeldByCaller();
    if (stopping.compareAndSet(false, true)) {
      LOG.info("Group {}: stopping this replica: {}", name, cause);
      if (current != null) {
        current.close();
      }
      proposer.shutdown();
      proposals.failAll("the group was stopped: " + cause);
      Thread.ofVirtual().name("ratis-stop").start(this::closeServer);
    }
    // Ratis waits for the thread that calls the listener, so that thread must not wait for Ratis.
    if (!calledByListener) {
      stopped.completeOnTimeout(null, STOP_SECONDS_MAX, TimeUnit.SECONDS).join();
    }
  }

  private void closeServer() {
    synchronized (lifecycle) {
      closeDivision();
    }
    try {
      server.close();
    } catch (IOException e) {
      LOG.warn("Group {}: could not close its Ratis server", name, e);
    } finally {
      onStopped.run();
      stopped.complete(null);
    }
  }

  /** Creates the state machine for the division that is being opened. */
  StateMachine newStateMachine() {
    ListenerGate currentGate = gate;
    DeliveredIndex current = sent;
    if (currentGate == null || current == null) {
      throw new IllegalStateException("The group has not been started");
    }
    RatisStateMachine created =
        new RatisStateMachine(
            currentGate,
            proposals,
            current,
            limits.snapshotThreshold(),
            limits.snapshotBytes(),
            ReplicatedLog.snapshotHeadStart(Members.nodeId(server.getId()), limits.snapshotBytes()),
            new DivisionEvents());
    machine = created;
    return created;
  }

  private void submit(long callId, byte[] entry) {
    if (!proposals.isWaiting(callId)) {
      return;
    }
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(proposals.clientId())
            .setServerId(server.getId())
            .setGroupId(id)
            .setCallId(callId)
            .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    try {
      var _ =
          DirectRequests.submit(server, request)
              .whenComplete((reply, failure) -> onReply(callId, reply, failure));
    } catch (IOException | RuntimeException e) {
      proposals.failed(callId, e);
    }
  }

  private void onReply(long callId, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
    if (failure != null) {
      proposals.failed(callId, failure);
    } else if (reply != null && !reply.isSuccess()) {
      proposals.failed(callId, reply.getException());
    }
  }

  private void openDivision(List<RaftPeer> peers) {
    GroupManagementRequest request =
        GroupManagementRequest.newAdd(
            proposals.clientId(),
            server.getId(),
            proposals.nextCallId(),
            RaftGroup.valueOf(id, peers),
            false);
    opening =
        server
            .groupManagementAsync(request)
            .handle(
                (reply, failure) -> {
                  if (failure != null) {
                    fail(notOpened(failure));
                  } else if (!reply.isSuccess()) {
                    fail(notOpened(reply.getException()));
                  } else if (isLogIncomplete()) {
                    fail(
                        new DamagedStoreException(
                            "The end of the Raft log of group " + name + " is missing"));
                  } else {
                    allowCandidacy();
                    whenOpen.complete(null);
                  }
                  return null;
                });
  }

  @Override
  public CompletionStage<Void> whenOpen() {
    return whenOpen.minimalCompletionStage();
  }

  private void allowCandidacy() {
    RaftServer.Division opened = divisionEvenIfOpening();
    if (opened != null) {
      Candidacy.hold(opened, false);
    }
  }

  private @Nullable Throwable notOpened(@Nullable Throwable cause) {
    return loggedIndex == 0 || cause == null || !LogDamage.isCauseOf(cause)
        ? cause
        : new DamagedStoreException(
            "The Raft log of group " + name + " could not be opened", cause);
  }

  /** Whether entries are missing at the end of the log, for example because a file was deleted. */
  private boolean isLogIncomplete() {
    RaftServer.Division opened = divisionEvenIfOpening();
    return loggedIndex > 0 && opened != null && lastIndex(opened.getRaftLog()) < loggedIndex;
  }

  /** Blocks until Ratis has closed the division. */
  private void closeDivision() {
    try {
      opening.join();
      GroupManagementRequest request =
          GroupManagementRequest.newRemove(
              proposals.clientId(), server.getId(), proposals.nextCallId(), id, false, false);
      RaftServer.Division division = server.getDivision(id);
      CompletableFuture<?> removed =
          CompletableFuture.runAsync(
              () -> server.groupManagementAsync(request).join(), MembershipChanges.THREADS);
      endThreads(division, removed);
      removed.join();
    } catch (IOException | RuntimeException e) {
      LOG.debug("Group {}: the division was already closed", name, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Wakes the threads that Ratis waits for while it closes a division: the log writer, which may
   * sleep for up to a second, and the thread that applies entries, which never ends if it fails
   * during the close.
   */
  private static void endThreads(RaftServer.Division division, CompletableFuture<?> removed)
      throws InterruptedException {
    Future<?> woken = LogWriters.wake(division.getRaftLog());
    while (!removed.isDone()) {
      LockSupport.parkNanos(WAKE_NANOS);
      FailedUpdaters.end(division);
      // The writer may have handled the task before it had to stop, so wake it again.
      if (woken.isDone()) {
        woken = LogWriters.wake(division.getRaftLog());
      }
    }
  }

  private void reopen() {
    if (stopping.get() || failed.get()) {
      return;
    }
    int delayMillis =
        Math.min(REOPEN_MILLIS_MAX, reopenings.getAndIncrement() * timing.electionTimeoutMillis());
    CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS)
        .execute(() -> Thread.ofVirtual().name("ratis-reopen").start(this::reopenNow));
  }

  private void reopenNow() {
    synchronized (lifecycle) {
      if (stopping.get()) {
        return;
      }
      closeDivision();
      if (!failed.get() && !stopping.get()) {
        LOG.info("Group {}: Ratis closed this replica; opening it again", name);
        openDivision(List.of());
      }
    }
  }

  private void fail(@Nullable Throwable cause) {
    ListenerGate current = gate;
    if (current != null && !stopping.get() && failed.compareAndSet(false, true)) {
      current.postFailure(
          cause == null
              ? new IllegalStateException("Ratis reported a failure without a cause")
              : cause);
    }
  }

  /** Returns the division, or null if it is not open. Does not block for long. */
  private RaftServer.@Nullable Division division() {
    return opening.isDone() && gate != null && !stopping.get() ? divisionEvenIfOpening() : null;
  }

  /**
   * Returns the division even before Ratis reports it as open. Ratis may call the state machine
   * earlier than that, and a new leader must not be mistaken for a deposed one.
   */
  private RaftServer.@Nullable Division divisionEvenIfOpening() {
    try {
      return server.getDivision(id);
    } catch (IOException e) {
      return null;
    }
  }

  private boolean leads(long term) {
    RaftServer.Division current = divisionEvenIfOpening();
    if (current == null) {
      return false;
    }
    DivisionInfo info = current.getInfo();
    return info.isAlive() && info.isLeader() && info.getCurrentTerm() == term;
  }

  /** Handles the events of one opening of the division. */
  private final class DivisionEvents implements RatisStateMachine.Division {

    private final AtomicBoolean isReported = new AtomicBoolean();

    @Override
    public LongSupplier term() {
      return () -> {
        RaftServer.Division current = divisionEvenIfOpening();
        return current == null ? 0 : current.getInfo().getCurrentTerm();
      };
    }

    @Override
    public void starts() {
      RaftServer.Division current = divisionEvenIfOpening();
      if (current != null) {
        // Until the log has been checked: a node that leads alone would otherwise add entries to
        // it.
        Candidacy.hold(current, loggedIndex > 0);
      }
    }

    @Override
    public boolean isLogNeeded(long snapshotIndex) {
      RaftServer.Division current = division();
      if (current == null || current.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING) {
        return true; // Ratis rejects requests for snapshots until a new member has caught up.
      }
      // A follower that is at most one request behind has usually been sent those entries.
      int lag = Math.max(limits.entriesKept(), RatisProperties.ENTRIES_PER_REQUEST);
      return Followers.need(current, snapshotIndex - lag);
    }

    @Override
    public CompletionStage<?> snapshotDue() {
      return requestSnapshot();
    }

    @Override
    public void snapshotLoaded() {
      meter.end();
    }

    @Override
    public void failed(Throwable cause) {
      fail(cause);
    }

    @Override
    public void removed() {
      if (isReported.compareAndSet(false, true)) {
        reopen();
      }
    }

    /**
     * Ratis closes the replica of a node that was removed. It also does so if an election begins
     * while a snapshot is being installed, because the node then briefly has no configuration.
     */
    @Override
    public void closed() {
      RaftServer.Division current = divisionEvenIfOpening();
      if (current != null && FailedUpdaters.isCauseOfClose(current)) {
        fail(new IllegalStateException("Ratis closed this replica of group " + name));
      } else {
        removed();
      }
    }
  }
}
