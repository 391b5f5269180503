package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.Configurations;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.consensus.SnapshotSchedule;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's replica of the group. */
final class JraftReplicatedLog implements ReplicatedLog {

  private static final Logger LOG = LoggerFactory.getLogger(JraftReplicatedLog.class);

  /** Interval between attempts to take a snapshot while another one is in progress. */
  private static final int BUSY_MILLIS = 10;

  /** Interval between checks for proposals without a result, and for a promotion. */
  private static final int CHECK_SECONDS = 1;

  private final JraftSettings settings;
  private final MemberNode node;
  private final JraftGroupOptions options;
  private final GroupStorage storage;
  private final SnapshotSchedule schedule;
  private final MembershipChanges changes;
  private final Runnable onStopped;
  private final Set<PendingProposal> proposals = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CountDownLatch opened = new CountDownLatch(1);
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CompletableFuture<Void> whenOpen = new CompletableFuture<>();
  private volatile @Nullable JraftStateMachine machine;
  private volatile boolean accepting;

  /**
   * @param onStopped called once the replica has stopped
   */
  JraftReplicatedLog(
      JraftSettings settings,
      MemberNode node,
      JraftGroupOptions options,
      GroupStorage storage,
      Runnable onStopped) {
    this.settings = settings;
    this.node = node;
    this.options = options;
    this.storage = storage;
    this.onStopped = onStopped;
    schedule =
        new SnapshotSchedule(
            settings.snapshotEntries(),
            settings.snapshotBytes(),
            ReplicatedLog.snapshotHeadStart(settings.nodeId(), settings.snapshotBytes()),
            () -> node.isNeededByFollower(storage.snapshotIndex()));
    changes =
        new MembershipChanges(
            node, settings.changeTimeout(), settings.electionTimeout().dividedBy(8));
  }

  /**
   * Starts JRaft on a separate thread, because it replays the log during its start and waits for
   * the listener.
   */
  @Override
  public synchronized void start(long appliedIndex, ConsensusListener listener) {
    if (machine != null || stopping.get()) {
      throw new IllegalStateException("The group has already been started or stopped");
    }
    JraftStateMachine created =
        new JraftStateMachine(settings.nodeId(), appliedIndex, listener, schedule, new Host());
    machine = created;
    Thread.ofPlatform()
        .daemon()
        .name("vez-jraft-start-" + node.getGroupId())
        .start(() -> open(created));
  }

  @Override
  public CompletionStage<Void> whenOpen() {
    return whenOpen.minimalCompletionStage();
  }

  private void open(JraftStateMachine created) {
    try {
      if (node.init(options.nodeOptions(storage, created))) {
        if (storage.isIncomplete() && isOnlyVoter()) {
          var damage =
              new DamagedStoreException(
                  "The end of the Raft log of group " + node.getGroupId() + " is missing");
          created.recordFailure(damage);
          RaftNode.fail(node, damage);
          return;
        }
        accept();
        check();
        return;
      }
      // JRaft only logs the cause. It can be damage, but also a lack of file handles or memory.
      created.recordFailure(
          new StoreException(
              "JRaft could not open the log of group "
                  + node.getGroupId()
                  + "; see the preceding log messages for the cause. If the Raft log is damaged, see docs/operations/recovery.md"));
    } catch (RuntimeException | Error e) {
      created.recordFailure(e);
    } finally {
      opened.countDown();
    }
    created.reportFailure();
  }

  private void accept() {
    accepting = true;
    whenOpen.complete(null);
  }

  private boolean isOnlyVoter() {
    Configuration members = node.getCurrentConf();
    return members != null
        && members.getPeers().size() == 1
        && Members.find(members.getPeers(), settings.nodeId()) != null;
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    ReplicatedLog.checkEntry(entry, settings.entryBytesMax());
    if (expectedTerm < 1 || !accepting) {
      return CompletableFuture.completedFuture(PendingProposal.NOT_APPENDED);
    }
    PendingProposal proposal = new PendingProposal(settings.proposalTimeout());
    proposals.add(proposal);
    proposal.result().whenComplete((known, failed) -> proposals.remove(proposal));
    try {
      node.apply(new Task(ByteBuffer.wrap(entry), proposal, expectedTerm));
    } catch (RuntimeException e) {
      proposal.lost("JRaft rejected the proposal: " + e.getMessage());
    }
    if (!accepting) {
      // stop() may have failed all proposals before this one was added.
      proposal.lost("the group was stopped");
    }
    return proposal.result();
  }

  /** Always true: JRaft syncs votes and entries before it acknowledges them. */
  @Override
  public boolean isDurableOnCommit() {
    return true;
  }

  @Override
  public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    return accepting ? changes.apply(change) : notLeader();
  }

  @Override
  public CompletionStage<ChangeResult> transferLeadership(long nodeId) {
    JraftStateMachine current = machine;
    if (current == null || !accepting || !node.isLeader()) {
      return notLeader();
    }
    if (nodeId == settings.nodeId()) {
      return CompletableFuture.completedFuture(new ChangeResult.Done());
    }
    PeerId target = Members.find(node.getCurrentConf().getPeers(), nodeId);
    if (target == null) {
      return CompletableFuture.completedFuture(
          new ChangeResult.Failed("node " + nodeId + " is not a voter"));
    }
    CompletableFuture<Long> next = current.successor();
    Status status = node.transferLeadershipTo(target);
    if (!status.isOk()) {
      return CompletableFuture.completedFuture(MembershipChanges.result(status));
    }
    return next.<ChangeResult>thenApply(
            leader ->
                leader == nodeId
                    ? new ChangeResult.Done()
                    : new ChangeResult.Failed("node " + leader + " became the leader instead"))
        .completeOnTimeout(
            new ChangeResult.Failed("no new leader is known yet"),
            settings.proposalTimeout().toMillis(),
            TimeUnit.MILLISECONDS);
  }

  @Override
  public void reportLeaderDown(long nodeId) {
    if (accepting) {
      JraftProcess.executor().execute(() -> node.standForElection(nodeId, storage.term()));
    }
  }

  @Override
  public CompletionStage<ChangeResult> takeSnapshot() {
    if (!accepting) {
      return CompletableFuture.completedFuture(new ChangeResult.Failed("the group is not running"));
    }
    return snapshotAfterAnother()
        .toCompletableFuture()
        .<ChangeResult>thenApply(
            status ->
                status.isOk()
                    ? new ChangeResult.Done()
                    : new ChangeResult.Failed("JRaft reported: " + status))
        .whenComplete((done, failed) -> schedule.startAt(storage.snapshotIndex()))
        .completeOnTimeout(
            new ChangeResult.Failed("no result within " + settings.changeTimeout()),
            settings.changeTimeout().toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /**
   * Takes a snapshot, after one in progress has ended. JRaft rejects concurrent snapshots, and the
   * one in progress may lack the latest entries.
   */
  private CompletionStage<Status> snapshotAfterAnother() {
    CompletableFuture<Status> answer = RaftNode.ask(node::snapshot).toCompletableFuture();
    return answer.thenCompose(
        status ->
            status.getRaftError() == RaftError.EBUSY
                ? answer.thenComposeAsync(
                    _ -> snapshotAfterAnother(),
                    CompletableFuture.delayedExecutor(
                        BUSY_MILLIS, TimeUnit.MILLISECONDS, JraftProcess.executor()))
                : answer);
  }

  @Override
  public GroupView view() {
    if (!accepting) {
      return new GroupView(storage.term(), 0, List.of(), 0, 0, storage.snapshotIndex());
    }
    PeerId leader = node.getLeaderId();
    return new GroupView(
        storage.term(),
        leader == null ? 0 : leader.getIdx(),
        Members.members(Configurations.joint(node)),
        index(node::getLastLogIndex),
        index(node::getLastCommittedIndex),
        storage.snapshotIndex());
  }

  @Override
  public Optional<SnapshotCopy> snapshotCopy() {
    return storage.meter().progress();
  }

  private static long index(LongSupplier asked) {
    try {
      return asked.getAsLong();
    } catch (IllegalStateException e) {
      return 0; // JRaft throws this if the node has failed or is stopping.
    }
  }

  @Override
  public void stop(String cause) {
    JraftStateMachine current;
    boolean first;
    synchronized (this) {
      accepting = false;
      first = stopping.compareAndSet(false, true);
      current = machine;
    }
    if (first) {
      LOG.info("Group {}: stopping this replica: {}", node.getGroupId(), cause);
    }
    if (current == null) {
      if (first) {
        onStopped.run();
      }
      return;
    }
    current.close();
    boolean fromListener = current.isCallingFrom(Thread.currentThread());
    if (first && fromListener) {
      // JRaft's thread cannot end before this call of the listener returns.
      JraftProcess.executor().execute(this::shutDown);
    } else if (first) {
      shutDown();
    } else if (!fromListener) {
      uninterruptibly(stopped::await);
    }
  }

  private void shutDown() {
    try {
      uninterruptibly(opened::await);
      node.shutdown();
      // Otherwise JRaft waits forever for a thread that was never started.
      if (storage.isLogOpened()) {
        uninterruptibly(node::join);
      }
    } finally {
      proposals.forEach(proposal -> proposal.lost("the group was stopped"));
      onStopped.run();
      stopped.countDown();
    }
  }

  /** A blocking call that can be repeated after an interrupt. */
  private interface Wait {
    void end() throws InterruptedException;
  }

  private static void uninterruptibly(Wait wait) {
    boolean interrupted = Thread.interrupted();
    boolean waiting = true;
    while (waiting) {
      try {
        wait.end();
        waiting = false;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Reports proposals whose outcome is still unknown after the timeout. A timer for each would wake
   * a thread twice for every entry. Also notices when a learner has become a voter.
   */
  private void check() {
    if (!stopping.get()) {
      long now = System.nanoTime();
      proposals.forEach(proposal -> proposal.check(now));
      node.checkPromotion();
      CompletableFuture.delayedExecutor(CHECK_SECONDS, TimeUnit.SECONDS, JraftProcess.executor())
          .execute(this::check);
    }
  }

  private static CompletionStage<ChangeResult> notLeader() {
    return CompletableFuture.completedFuture(new ChangeResult.NotLeader());
  }

  /** Handles the requests of the state machine. */
  private final class Host implements JraftStateMachine.Host {

    @Override
    public void started() {
      // A group with a single member has a leader before node.init() returns.
      if (!stopping.get()) {
        accept();
      }
    }

    @Override
    public void leadershipLost() {
      JraftProcess.executor().execute(node::onLeadershipLost);
    }

    @Override
    public boolean isOpen() {
      return opened.getCount() == 0;
    }

    @Override
    public void snapshotDue() {
      JraftProcess.executor()
          .execute(
              () ->
                  RaftNode.ask(node::snapshot)
                      .thenAccept(
                          status -> {
                            schedule.ended();
                            if (!status.isOk()) {
                              LOG.warn(
                                  "Group {}: snapshot failed; the log grows until one succeeds: {}",
                                  node.getGroupId(),
                                  status);
                            }
                          }));
    }

    @Override
    public @Nullable SnapshotReader latestSnapshot() {
      return storage.latestSnapshot();
    }

    @Override
    public void snapshotLoaded() {
      storage.meter().end();
    }

    @Override
    public void fail(Throwable cause) {
      JraftProcess.executor().execute(() -> RaftNode.fail(node, cause));
    }
  }
}
