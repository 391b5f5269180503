package dev.vez.engine.cluster;

import dev.vez.engine.access.ApiKeyChangeCommitter;
import dev.vez.engine.access.ApiKeyChanges;
import dev.vez.engine.admission.Admission;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.cluster.leadership.ConsensusGroupClient;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.leadership.LeaderFailureDetector;
import dev.vez.engine.cluster.leadership.LeadershipTransfer;
import dev.vez.engine.cluster.membership.MembershipReconciler;
import dev.vez.engine.cluster.membership.MembershipService;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.JoinRequest;
import dev.vez.engine.cluster.routing.ApiKeyChangesAtLeader;
import dev.vez.engine.cluster.routing.CallsAwaitingLeader;
import dev.vez.engine.cluster.routing.CatalogueReadIndex;
import dev.vez.engine.cluster.routing.ClusterAdminService;
import dev.vez.engine.cluster.routing.LeaderRouter;
import dev.vez.engine.cluster.routing.OutstandingCallTracker;
import dev.vez.engine.cluster.routing.PeerRequestHandler;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.Problem;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.Timers;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A node as a member of a cluster. Wires the services for clients and for other nodes, and the
 * background tasks for members and leaders.
 */
public final class ClusterNode {

  /**
   * Maximum time that a client's call waits for a leader. With default settings, it is longer than
   * the detection of a failed leader and the election of a new one.
   */
  private static final long CLIENT_CALL_WAIT_MILLIS_MAX = 3_000;

  /** How long another node may take to answer a request. */
  private static final long PEER_TIMEOUT_MILLIS = 10_000;

  /** Time limit for catching up with the catalogue. */
  private static final long REFRESH_MILLIS_MAX = 1_000;

  private final long nodeId;
  private final SerialExecutor executor;
  private final CallsAwaitingLeader callsAwaitingLeader;
  private final OutstandingCallTracker outstandingCalls;
  private final LeaderRouter router;
  private final ClusterAdminService clusterAdmin;
  private final ApiKeyChanges apiKeys;
  private final CatalogueReadIndex readIndex;
  private final PeerRequestHandler peerRequestHandler;
  private final MembershipReconciler membershipReconciler;
  private final LeaderFailureDetector failureDetector;
  private final LeadershipTransfer leadershipTransfer;

  /**
   * Creates a member. {@link #start} starts its background tasks.
   *
   * @param setup identity of this node and its cluster
   * @param status current status of this node's replica
   * @param newestMachineVersion the newest machine version that this node supports
   * @param admission whether this node accepts calls at all
   * @param executor runs calls that have waited for a leader; closed by {@link #close}
   */
  public ClusterNode(
      ClusterSetup setup,
      PeerTransport peers,
      QueueGroup queueGroup,
      Supplier<GroupStatus> status,
      int newestMachineVersion,
      BooleanSupplier isDiskNearlyFull,
      Admission admission,
      Clock clock,
      Timers timers,
      SerialExecutor executor) {
    this.executor = executor;
    nodeId = setup.nodeId();
    MemberView members = queueGroup.catalogue().members();
    PeerClient peerClient =
        new PeerClient(peers, members, setup.clusterId(), nodeId, PEER_TIMEOUT_MILLIS);
    LeaderDirectory leaders = new LeaderDirectory(nodeId, status, members);
    ConsensusGroupClient control =
        new ConsensusGroupClient(
            queueGroup.replica(),
            newestMachineVersion,
            isDiskNearlyFull,
            leaders,
            peerClient,
            timers);
    callsAwaitingLeader =
        new CallsAwaitingLeader(clock, timers, executor, CLIENT_CALL_WAIT_MILLIS_MAX);
    outstandingCalls = new OutstandingCallTracker(leaders, timers);
    router = new LeaderRouter(admission, leaders, callsAwaitingLeader, outstandingCalls);
    MembershipService membership = new MembershipService(queueGroup);
    readIndex = new CatalogueReadIndex(queueGroup, leaders, peerClient, timers, REFRESH_MILLIS_MAX);
    clusterAdmin = new ClusterAdminService(setup, members, membership, control);
    ApiKeyChanges localApiKeys = new ApiKeyChangeCommitter(queueGroup);
    apiKeys = new ApiKeyChangesAtLeader(localApiKeys, router, peerClient);
    peerRequestHandler =
        new PeerRequestHandler(setup, queueGroup, leaders, membership, control, localApiKeys);
    this.membershipReconciler =
        new MembershipReconciler(
            setup,
            queueGroup,
            leaders::isHere,
            control,
            () -> announce(setup, newestMachineVersion, peerClient, membership, router),
            timers);
    this.failureDetector =
        new LeaderFailureDetector(
            setup, queueGroup.catalogue().members(), peerClient, control, timers);
    this.leadershipTransfer = new LeadershipTransfer(setup, leaders, control, timers);
  }

  /**
   * Sends the addresses of this node to the leader. They may have changed while the node was down.
   * The data folder identifies the node.
   */
  private static void announce(
      ClusterSetup setup,
      int newestMachineVersion,
      PeerClient peerClient,
      MembershipService membership,
      LeaderRouter router) {
    CompletionStage<Result<Done>> _ =
        router.call(
            () -> membership.join(setup.self()).thenApply(_ -> Result.accepted(Done.INSTANCE)),
            leader ->
                peerClient.ask(
                    leader.nodeId(),
                    peerClient
                        .question()
                        .setJoin(
                            JoinRequest.newBuilder()
                                .setMember(PeerCodec.member(setup.self()))
                                .setConsensus(setup.consensus())
                                .setNewestMachineVersion(newestMachineVersion)),
                    answer -> answer.hasJoined() ? Done.INSTANCE : null));
  }

  /** Starts the background tasks for members and leaders. */
  public void start() {
    membershipReconciler.start();
    failureDetector.start();
  }

  /** Called when this node learns a new status of the group. */
  public void onStatus(GroupStatus status) {
    boolean isLed =
        status instanceof GroupStatus.Leading
            || (status instanceof GroupStatus.Following(var leader) && leader != nodeId);
    if (isLed) {
      callsAwaitingLeader.release();
      outstandingCalls.leaderKnown();
    }
  }

  /** Stops the background tasks and rejects calls that wait for a leader. */
  public void stop() {
    callsAwaitingLeader.close();
    membershipReconciler.stop();
    failureDetector.stop();
  }

  /** Closes the executor. Call this once no calls are in progress. */
  public void close() {
    executor.close();
  }

  /** Finds the leader for the calls of clients. */
  public CallRouter router() {
    return router;
  }

  /** Executes calls if this node is the leader. */
  public ClusterAdmin clusterAdmin() {
    return clusterAdmin;
  }

  /** Returns the problems of all nodes, even if there is no leader. */
  public CompletionStage<List<Problem>> problems() {
    return clusterAdmin.problems();
  }

  /** Whether this node is the leader, and has found that replicas have diverged. */
  public boolean hasFoundDivergence() {
    return membershipReconciler.hasFoundDivergence();
  }

  /** Forwards changes of API keys to the leader if necessary. */
  public ApiKeyChanges apiKeys() {
    return apiKeys;
  }

  /**
   * Completes when this node knows every change of the catalogue that was made before the call.
   * Waits for a leader for a limited time.
   */
  public CompletionStage<Result<Done>> refreshCatalogue() {
    // Not on the group thread, because every open call is checked afterwards.
    return router
        .call(readIndex::refresh, _ -> readIndex.refresh())
        .thenApplyAsync(Function.identity(), executor);
  }

  /** Handles the requests of other nodes. */
  public PeerService peerService() {
    return peerRequestHandler;
  }

  /**
   * Transfers leadership if this node is the leader.
   *
   * @param limitMillis maximum duration
   */
  public CompletionStage<Void> transferLeadership(long limitMillis) {
    membershipReconciler.stop();
    return leadershipTransfer.run(limitMillis);
  }
}
