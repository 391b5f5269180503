package dev.vez.engine.cluster;

import dev.vez.domain.id.GroupId;
import dev.vez.engine.access.ApiKeyChanges;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.leadership.LeaderFailureDetector;
import dev.vez.engine.cluster.leadership.LeadershipTransfer;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.membership.MembershipReconciler;
import dev.vez.engine.cluster.membership.MembershipService;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.JoinRequest;
import dev.vez.engine.cluster.routing.ApiKeyChangesAtLeader;
import dev.vez.engine.cluster.routing.CatalogueReadIndex;
import dev.vez.engine.cluster.routing.ClusterAdminService;
import dev.vez.engine.cluster.routing.LeaderRouter;
import dev.vez.engine.cluster.routing.NamedGroupPeers;
import dev.vez.engine.cluster.routing.PeerRequestHandler;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.Problem;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A node as a member of a cluster. Wires the services for clients and for other nodes, and the
 * background tasks for members and leaders.
 */
public final class ClusterNode {

  private final Executor executor;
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
   * @param runtime this node's replica of {@code default}
   * @param router finds the leader of that group
   * @param localApiKeys commits changes if this node is that leader
   * @param executor runs calls that have waited for a leader
   */
  public ClusterNode(
      ClusterSetup setup,
      RaftAdminClient.Host host,
      QueueRuntime runtime,
      LeaderRouter router,
      ApiKeyChanges localApiKeys,
      NamedGroupPeers namedGroups,
      Executor executor) {
    this.executor = executor;
    this.router = router;
    MemberView members = runtime.catalogue().members();
    PeerClient peerClient = host.peers();
    Timers timers = host.timers();
    LeaderDirectory leaders = router.leaders();
    RaftAdminClient control =
        new RaftAdminClient(host, GroupId.DEFAULT.number(), runtime.replica(), leaders::isHere);
    MembershipService membership = new MembershipService(runtime);
    readIndex = CatalogueReadIndex.ofDefault(runtime, leaders, peerClient, timers);
    clusterAdmin = new ClusterAdminService(setup, members, membership, control, namedGroups);

    apiKeys = new ApiKeyChangesAtLeader(localApiKeys, router, peerClient);
    peerRequestHandler =
        new PeerRequestHandler(
            setup, runtime, leaders, membership, control, localApiKeys, namedGroups);
    this.membershipReconciler =
        new MembershipReconciler(
            setup,
            runtime,
            leaders::isHere,
            control,
            () -> announce(setup, host.newestMachineVersion(), peerClient, membership, router),
            namedGroups::onNodeStates,
            timers);
    this.failureDetector =
        new LeaderFailureDetector(
            setup,
            members,
            peerClient,
            () -> Stream.concat(Stream.of(control), namedGroups.hosted().stream()).toList(),
            namedGroups::onNodeDown,
            timers);
    this.leadershipTransfer =
        new LeadershipTransfer(setup.nodeId(), GroupId.DEFAULT, control, timers);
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

  /** Stops the background tasks. */
  public void stop() {
    membershipReconciler.stop();
    failureDetector.stop();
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
