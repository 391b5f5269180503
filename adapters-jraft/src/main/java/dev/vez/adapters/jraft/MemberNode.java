package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.Configurations;
import com.alipay.sofa.jraft.core.ElectionPriority;
import com.alipay.sofa.jraft.core.ElectionTimers;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.TermCheck;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.telemetry.LogThrottle;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group's JRaft node. It corrects when JRaft votes and stands for election, and rejects requests
 * with an impossibly high term.
 */
final class MemberNode extends NodeImpl {

  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);

  static final int BUSY_TRIES_MAX = 6;
  private static final long BUSY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Discards responses to requests that this node sends to itself. */
  private static final RpcContext NOBODY =
      new RpcContext() {
        @Override
        public void sendResponse(Object response) {}

        @Override
        public @Nullable Connection getConnection() {
          return null;
        }

        @Override
        public String getRemoteAddress() {
          return "this node";
        }
      };

  private final LongSupplier currentTerm;
  private final Runnable cancelDownload;
  private final AtomicBoolean isDownloading = new AtomicBoolean();
  private final LogThrottle throttle = new LogThrottle();

  /** The index that a candidate must have while this node is held back; otherwise 0. */
  private volatile long requiredIndex;

  private volatile boolean wasLearner;

  MemberNode(String groupId, PeerId self, LongSupplier currentTerm, Runnable cancelDownload) {
    super(groupId, self);
    this.currentTerm = currentTerm;
    this.cancelDownload = cancelDownload;
  }

  /**
   * Called during JRaft's startup if the log ends before an entry that this node has applied. Until
   * the node has caught up, it does not stand for election, and votes only for nodes that have the
   * entry.
   */
  void holdBack(long appliedIndex) {
    requiredIndex = appliedIndex;
    getServerId().setPriority(ElectionPriority.NotElected);
  }

  /** As {@link PeerRpcClient#isNeededByFollower}. */
  boolean isNeededByFollower(long index) {
    return getRpcService() instanceof AbstractClientService service
        && service.getRpcClient() instanceof PeerRpcClient client
        && client.isNeededByFollower(index);
  }

  boolean isHeldBack() {
    return requiredIndex > 0;
  }

  /**
   * Lets a former leader stand for election again. If a single voter steps down while it adds a
   * second one, JRaft then finds a quorum of the old configuration, and records a leader lease that
   * never expires (1.4.1, {@code NodeImpl.handleStepDownTimeout}).
   */
  void onLeadershipLost() {
    if (getLeaderId() == null) {
      ElectionTimers.restart(this, currentTerm.getAsLong());
    }
  }

  /**
   * Starts the election timer of a learner that has become a voter. JRaft does not start it when a
   * learner starts, nor when the learner is promoted. Must be called regularly after the start.
   */
  void checkPromotion() {
    Configuration members = getCurrentConf();
    if (members == null) {
      return;
    }
    if (members.getLearners().contains(getServerId())) {
      wasLearner = true;
    } else if (wasLearner && members.contains(getServerId())) {
      wasLearner = false;
      ElectionTimers.restart(this, currentTerm.getAsLong());
    }
  }

  /**
   * JRaft grants a pre-vote only to a member of its own configuration, which may be outdated. A
   * pre-vote changes nothing, so JRaft is asked as if by such a member.
   */
  @Override
  public Message handlePreVoteRequest(RequestVoteRequest request) {
    if (!mayVoteFor(request)) {
      return noVote(request);
    }
    Configuration members = Configurations.joint(this);
    if (members.isEmpty()) {
      return noVote(request).toBuilder().setGranted(true).build();
    }
    boolean isKnown = members.contains(PeerId.parsePeer(request.getServerId()));
    String candidate = isKnown ? request.getServerId() : members.getPeers().getFirst().toString();
    Message response =
        super.handlePreVoteRequest(request.toBuilder().setServerId(candidate).build());
    if (response instanceof RequestVoteResponse vote && !vote.getGranted()) {
      Configurations.standAlthoughRemoved(this);
    }
    return response;
  }

  @Override
  public Message handleRequestVoteRequest(RequestVoteRequest request) {
    return mayVoteFor(request) ? super.handleRequestVoteRequest(request) : noVote(request);
  }

  @Override
  public @Nullable Message handleTimeoutNowRequest(
      TimeoutNowRequest request, RpcRequestClosure done) {
    if (isHeldBack() || !arePlausible(request.getTerm(), 0)) {
      return TimeoutNowResponse.newBuilder().setTerm(request.getTerm()).setSuccess(false).build();
    }
    return super.handleTimeoutNowRequest(request, done);
  }

  /** Asks another founder whether it would vote for this node in the first term. Blocks. */
  boolean wouldGetFirstVote(GroupMember founder, PeerTransport peers) {
    RequestVoteRequest request =
        RequestVoteRequest.newBuilder()
            .setPreVote(true)
            .setGroupId(getGroupId())
            .setServerId(getServerId().toString())
            .setPeerId(Members.peer(founder).toString())
            .setTerm(1)
            .setLastLogIndex(0)
            .setLastLogTerm(0)
            .build();
    PeerResponse response =
        peers
            .ask(
                founder.address(),
                PeerTransport.Lane.HEARTBEATS,
                RpcMessage.encode(request),
                getOptions().getElectionTimeoutMs())
            .toCompletableFuture()
            .join();
    return response instanceof PeerResponse.Answered(var answer)
        && RpcMessage.decode(answer) instanceof RequestVoteResponse vote
        && vote.getGranted();
  }

  /**
   * Starts an election without a pre-vote, as if the old leader had requested it. Does nothing if
   * there is another leader by now or if this node is not a follower.
   *
   * @param gone node ID of the leader whose process has ended
   * @param term the current term as known to the caller
   */
  void standForElection(long gone, long term) {
    PeerId leader = getLeaderId();
    if (leader != null && leader.getIdx() != gone) {
      return;
    }
    TimeoutNowRequest request =
        TimeoutNowRequest.newBuilder()
            .setGroupId(getGroupId())
            .setServerId(getServerId().toString())
            .setPeerId(getServerId().toString())
            .setTerm(term)
            .build();
    Message _ = handleTimeoutNowRequest(request, new RpcRequestClosure(NOBODY));
  }

  @Override
  public @Nullable Message handleAppendEntriesRequest(
      AppendEntriesRequest request, RpcRequestClosure done) {
    long lastLogTerm = request.getPrevLogTerm();
    for (EntryMeta entry : request.getEntriesList()) {
      lastLogTerm = Math.max(lastLogTerm, entry.getTerm());
    }
    if (!arePlausible(request.getTerm(), lastLogTerm)) {
      return AppendEntriesResponse.newBuilder()
          .setTerm(currentTerm.getAsLong())
          .setSuccess(false)
          .build();
    }
    Message response = appendWhenPossible(() -> super.handleAppendEntriesRequest(request, done));
    long lastIndex = request.getPrevLogIndex() + request.getEntriesCount();
    if (isHeldBack()
        && isTaken(response)
        && lastIndex >= Math.max(requiredIndex, request.getCommittedIndex())) {
      LOG.info("Node {} has caught up with its group and can vote now", getNodeId());
      writeLock.lock();
      try {
        requiredIndex = 0;
        getServerId().setPriority(ElectionPriority.Disabled);
      } finally {
        writeLock.unlock();
      }
    }
    return response;
  }

  /**
   * Appends entries as soon as there is memory for them. If this replica rejected them, the leader
   * would soon send them again, with all that follow, and slow it down even more.
   */
  static @Nullable Message appendWhenPossible(Supplier<? extends @Nullable Message> append) {
    Message response = append.get();
    for (int tries = 1; isBusy(response) && tries < BUSY_TRIES_MAX; tries++) {
      LockSupport.parkNanos(BUSY_PAUSE_NANOS);
      response = append.get();
    }
    return response;
  }

  private static boolean isBusy(@Nullable Message response) {
    return response instanceof AppendEntriesResponse answer
        && answer.getErrorResponse().getErrorCode() == RaftError.EBUSY.getNumber();
  }

  @Override
  public @Nullable Message handleInstallSnapshot(
      InstallSnapshotRequest request, RpcRequestClosure done) {
    return arePlausible(request.getTerm(), request.getMeta().getLastIncludedTerm())
        ? installSerially(request, done)
        : InstallSnapshotResponse.newBuilder()
            .setTerm(currentTerm.getAsLong())
            .setSuccess(false)
            .build();
  }

  /**
   * Passes only one request at a time to JRaft. The leader retries its request after a timeout or a
   * broken connection. If that happened during a download, JRaft would never finish the download,
   * nor start another one.
   */
  private @Nullable Message installSerially(
      InstallSnapshotRequest request, RpcRequestClosure done) {
    if (!isDownloading.compareAndSet(false, true)) {
      if (request.getTerm() >= currentTerm.getAsLong()) {
        cancelDownload.run(); // The leader has closed the snapshot that the download reads.
      }
      return RpcFactoryHelper.responseFactory()
          .newResponse(
              InstallSnapshotResponse.getDefaultInstance(),
              RaftError.EBUSY,
              "The previous download is still in progress");
    }
    try {
      return super.handleInstallSnapshot(request, done);
    } finally {
      isDownloading.set(false);
    }
  }

  private boolean mayVoteFor(RequestVoteRequest request) {
    return arePlausible(request.getTerm(), request.getLastLogTerm())
        && request.getLastLogIndex() >= requiredIndex;
  }

  private boolean arePlausible(long term, long lastLogTerm) {
    if (TermCheck.isPlausible(term, currentTerm.getAsLong()) && lastLogTerm <= term) {
      return true;
    }
    throttle.log(
        System.nanoTime(),
        suppressed ->
            LOG.warn(
                "Group {}: rejected a request with the impossible term {}; check who can reach"
                    + " cluster.bind_addr ({} more since the last message)",
                getGroupId(),
                Math.max(term, lastLogTerm),
                suppressed));
    return false;
  }

  /**
   * Whether the request was accepted. JRaft returns null if it appends entries and responds later.
   */
  private static boolean isTaken(@Nullable Message response) {
    return response == null
        || (response instanceof AppendEntriesResponse answer && answer.getSuccess());
  }

  private static RequestVoteResponse noVote(RequestVoteRequest request) {
    // Respond with the candidate's own term. With a higher one, the candidate would step down.
    long term = request.getPreVote() ? request.getTerm() - 1 : request.getTerm();
    return RequestVoteResponse.newBuilder().setTerm(term).setGranted(false).build();
  }
}
