package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.EnginePorts;
import dev.vez.engine.GroupServices;
import dev.vez.engine.NodeResources;
import dev.vez.engine.access.AccessControl;
import dev.vez.engine.access.AccessOptions;
import dev.vez.engine.access.ApiKeyChangeCommitter;
import dev.vez.engine.access.ApiKeyChanges;
import dev.vez.engine.access.ApiKeyFactory;
import dev.vez.engine.access.CheckedUseCases;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.admin.GroupCoordinator;
import dev.vez.engine.admission.DiskReclaimer;
import dev.vez.engine.admission.DiskReserve;
import dev.vez.engine.admission.DiskShares;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.cluster.ClusterNode;
import dev.vez.engine.cluster.leadership.LeadershipTransfer;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.routing.CatalogueReadIndex;
import dev.vez.engine.group.GroupStatus;
import dev.vez.engine.hooks.HookThreadPool;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.limit.Client;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.storage.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The broker without transports and libraries. A node has {@link GroupServices} for each of its
 * Raft groups, and what they share: access control, routing, cluster membership, the disk reserve,
 * and the threads for scripts and administration. On shutdown, it completes the requests that it
 * has accepted before it closes its stores.
 *
 * <p>It owns no threads. Everything runs on the executors and timers that it is given.
 */
public final class Node {

  /** How long another node may take to answer a request. */
  private static final long PEER_TIMEOUT_MILLIS = 10_000;

  private final EnginePorts ports;
  private final NodeResources resources;
  private final SerialExecutor heldCalls;
  private final GroupServices ofDefault;
  private final PublishedCatalogue catalogue;
  private final NamedGroups groups;
  private final GroupAdminService groupAdmin;
  private final Readiness readiness;
  private final ApiKeyChanges localApiKeys;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /** Null for a node that never calls other nodes. */
  private final @Nullable ClusterNode cluster;

  /**
   * Creates a node. Call {@link #start} next.
   *
   * @param setup this node's configuration in a cluster, null for a standalone node
   * @param peers client for calls to other nodes, which the node does not close. Without it, the
   *     node rejects calls if another node is the leader, and does not change the members.
   */
  public Node(
      EnginePorts ports,
      EngineOptions options,
      @Nullable ClusterSetup setup,
      @Nullable PeerTransport peers) {
    this.ports = ports;
    resources =
        new NodeResources(
            setup == null ? options.admin().nodeId() : setup.nodeId(),
            /* isStandalone= */ setup == null,
            ports,
            options,
            diskReserve(options.diskReserveBytes()),
            new HookThreadPool(options.hooks(), ports.clock(), ports.executors()),
            ports.executors().serial("admin"),
            this::coordinator,
            setup == null || peers == null ? null : this::problems,
            this::onStatus,
            this::onGroupsChanged);
    heldCalls = ports.executors().serial("held");
    ofDefault =
        new GroupServices(
            resources,
            GroupId.DEFAULT,
            null,
            setup == null ? Incarnation.STANDALONE : setup.incarnation());
    catalogue = ofDefault.group().catalogue();
    RaftAdminClient.Host host =
        setup == null || peers == null
            ? null
            : new RaftAdminClient.Host(
                new PeerClient(
                    peers,
                    catalogue.members(),
                    setup.clusterId(),
                    setup.nodeId(),
                    PEER_TIMEOUT_MILLIS),
                ports.timers(),
                options.newestMachineVersion(),
                options.groupsMax(),
                resources.disk()::isNearlyFull);
    groups =
        new NamedGroups(
            resources,
            ofDefault,
            setup == null ? null : setup.self(),
            host,
            this::refreshCatalogue,
            heldCalls);
    readiness = new Readiness(groups, resources);
    groupAdmin =
        new GroupAdminService(
            groups, new GroupStatusReader(groups, ports.timers()), options.groupsMax());
    localApiKeys =
        new FencedApiKeyChanges(
            new ApiKeyChangeCommitter(ofDefault.group()), catalogue.apiKeys(), groups);
    cluster =
        setup == null || host == null
            ? null
            : new ClusterNode(
                setup,
                host,
                ofDefault.group(),
                groups.router().routerOf(GroupId.DEFAULT),
                localApiKeys,
                new GroupPeers(groups, groupAdmin),
                heldCalls);
  }

  private DiskReserve diskReserve(long reserveBytes) {
    return new DiskReserve(
        ports.freeSpace(),
        reserveBytes,
        ports.clock(),
        ports.timers(),
        ports.executors().serial("disk"),
        () -> groupServices().forEach(GroupServices::pauseRedrivesIfFull),
        new DiskShares(
            this::messageBytesByClient, ports.clock(), ports.executors().serial("disk-shares")),
        new DiskReclaimer(ports.stores(), this::raftLogs, ports.executors().serial("reclaim")));
  }

  private Map<Client, Long> messageBytesByClient() {
    return groupServices().stream()
        .flatMap(services -> services.group().catalogue().queues().all().stream())
        .collect(
            Collectors.groupingBy(
                QueueDescriptor::client,
                Collectors.summingLong(
                    queue -> ports.stores().messageBytes(queue.group(), queue.id()))));
  }

  private List<ReplicatedLog> raftLogs() {
    return resources.isStandalone()
        ? List.of()
        : groupServices().stream()
            .flatMap(services -> Stream.ofNullable(services.group().replica().consensus()))
            .toList();
  }

  /**
   * Opens the stores, recovers the state and starts to serve. Must be called only once.
   *
   * @return completes when calls are accepted; completes exceptionally if the replica of {@code
   *     default} fails before that, or another one is damaged or exceeds {@code groups.max}
   */
  public CompletionStage<Void> start() {
    var _ =
        resources
            .disk()
            .watch()
            .thenCompose(
                _ -> {
                  CompletionStage<Void> serving = ofDefault.start();
                  if (cluster != null) {
                    cluster.start();
                  }
                  // Named groups need not wait for a leader of default.
                  CompletionStage<Void> recovered =
                      ofDefault
                          .group()
                          .replica()
                          .whenOpen()
                          .thenCompose(_ -> groups.replicas().start());
                  var _ = recovered.exceptionally(this::failStart);
                  return serving.thenCompose(_ -> recovered);
                })
            .thenRun(
                () -> {
                  if (resources.isStandalone()) {
                    var _ = groupAdmin.candidates();
                  }
                  ready.complete(null);
                })
            .exceptionally(this::failStart);
    return ready.minimalCompletionStage();
  }

  private @Nullable Void failStart(Throwable failure) {
    ready.completeExceptionally(failure);
    return null;
  }

  /** The services of the group {@code default}. */
  public GroupServices defaultServices() {
    return ofDefault;
  }

  /** The services of a group; empty if this node has no replica of it. */
  public Optional<GroupServices> services(GroupId group) {
    return Optional.ofNullable(groups.services(group.number()));
  }

  /** Returns the services of each local replica, starting with the {@code default} group. */
  public List<GroupServices> groupServices() {
    return groups.groupServices();
  }

  /** Finds the group and the node that must execute a call. */
  public CallRouter router() {
    return cluster == null && resources.options().groupsMax() == 0
        ? CallRouter.LOCAL
        : groups.router();
  }

  /** API for the administration of Raft groups. */
  public GroupAdmin groupAdmin() {
    return groupAdmin;
  }

  private GroupCoordinator coordinator() {
    return groupAdmin;
  }

  /** API for cluster administration, empty for a standalone node. */
  public Optional<ClusterAdmin> clusterAdmin() {
    return Optional.ofNullable(cluster).map(ClusterNode::clusterAdmin);
  }

  /** Handler of calls from other nodes, empty for a standalone node. */
  public Optional<PeerService> peerService() {
    return Optional.ofNullable(cluster).map(ClusterNode::peerService);
  }

  /**
   * Calls a listener with the peer addresses of all nodes whenever they change. Must be called
   * before {@link #start}.
   *
   * @param listener called on a thread of the group {@code default}
   */
  public void whenMembersChange(Consumer<List<String>> listener) {
    MemberView members = catalogue.members();
    members.onChange(
        () -> listener.accept(members.all().stream().map(MemberRecord::address).toList()));
  }

  /**
   * Sets the listener for leader changes of named groups, which can change {@link #isServing}. It
   * must not block.
   */
  public void whenLeadersChange(Runnable listener) {
    groups.onLeadersChanged(listener);
  }

  /**
   * Creates the use cases for clients, with authentication and permission checks. Must be called
   * only once.
   */
  public ClientAccess access(AccessOptions options) {
    AccessControl control =
        new AccessControl(
            catalogue.apiKeys(), options, ports.clock(), ports.timers(), this::refreshCatalogue);
    ApiKeyChanges changes = cluster == null ? localApiKeys : cluster.apiKeys();
    return new ClientAccess(
        control, new CheckedEngines(control, changes, options).root, changes, ports.timers());
  }

  private CompletionStage<Result<Done>> refreshCatalogue() {
    return cluster == null
        ? CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE))
        : cluster.refreshCatalogue();
  }

  private CompletionStage<List<Problem>> problems() {
    return groupAdmin.statuses().withGroupProblems(Objects.requireNonNull(cluster).problems());
  }

  /**
   * Whether this node knows the leader of any group. If it required more, one group could make load
   * balancers drop all nodes. The exception is a failed store of {@code default}: that concerns
   * only this node, which can no longer see changes of API keys and groups.
   */
  public boolean isServing() {
    return ofDefault.isServing()
        || (groups.hasAnyLeader()
            && !(ofDefault.status() instanceof GroupStatus.Failed(StoreException _)));
  }

  /**
   * Whether this node follows a leader whose address it does not know yet, and so cannot relay
   * calls. A new node learns the addresses from the data that it copies.
   */
  public boolean isJoining() {
    return ofDefault.status() instanceof GroupStatus.Following(var leader)
        && catalogue.members().addressOf(leader).isEmpty();
  }

  /** Starts to check for {@link #hasCaughtUp}. Must be called only once, after {@link #start}. */
  public void watchReadiness() {
    readiness.watch();
  }

  /** Whether this node has caught up in all its groups at some time since its start. */
  public boolean hasCaughtUp() {
    return readiness.hasCaughtUp();
  }

  /** Current state of this node, for metrics. */
  public NodeMonitor monitor() {
    return new NodeReadings(this, resources);
  }

  /** Whether this node leads a group, and has found that its replicas have diverged. */
  boolean hasFoundDivergence(GroupId group) {
    NamedGroupSupervisor replica = groups.replicas().find(group.number());
    return group.isDefault()
        ? cluster != null && cluster.hasFoundDivergence()
        : replica != null && replica.hasFoundDivergence();
  }

  /**
   * Transfers the leadership of every group that this node leads, if another node can take over.
   * Called before the node stops, while it still accepts calls.
   *
   * @return completes when all transfers have succeeded or failed; never exceptionally
   */
  public CompletionStage<Void> transferLeadership() {
    if (cluster == null) {
      return CompletableFuture.completedFuture(null);
    }
    long limitMillis = resources.options().drainMillis();
    CompletionStage<Void> all = cluster.transferLeadership(limitMillis);
    for (NamedGroupSupervisor replica : groups.replicas().all()) {
      GroupId group = replica.services().id();
      all =
          all.runAfterBoth(
              new LeadershipTransfer(
                      resources.nodeId(), group, groups.control(group.number()), ports.timers())
                  .run(limitMillis),
              () -> {});
    }
    return all;
  }

  /**
   * Rejects the calls that wait for scripts, which can take long. Called before {@link #stop},
   * while the callers can still be answered.
   */
  public void rejectWaiting() {
    CompletionStage<Void> _ = resources.hookThreads().close();
  }

  /**
   * Rejects new calls, completes accepted ones, ends all streams, syncs and closes the stores. Must
   * be called only once.
   *
   * @return completes when all of this is done; completes exceptionally if a store could not be
   *     closed
   */
  public CompletionStage<Void> stop() {
    ready.completeExceptionally(
        new IllegalStateException("The node was stopped before it was ready"));
    readiness.stop();
    if (cluster != null) {
      cluster.stop();
    }
    CompletionStage<Void> stopped =
        CompletableFuture.allOf(
            ofDefault.stop(new Rejection.Draining()).toCompletableFuture(),
            groups.stop().toCompletableFuture());
    return stopped
        .exceptionally(_ -> null)
        .thenCompose(_ -> closeResources())
        .thenCompose(_ -> stopped);
  }

  private CompletionStage<Boolean> closeResources() {
    resources.disk().close();
    resources.adminThread().execute(resources.adminThread()::close);
    heldCalls.close();
    return ports
        .timers()
        .within(
            resources.options().drainMillis(),
            resources.hookThreads().close().thenApply(_ -> true),
            false);
  }

  private void onStatus(GroupId group, GroupStatus status) {
    ports.health().accept(group, status);
    if (!group.isDefault()) {
      groups.wake();
    } else if (ofDefault.isServing()) {
      groups.router().routerOf(group).leaderKnown();
    }
  }

  private void onGroupsChanged() {
    groups.wake();
  }

  /** Wraps the services of each group in permission checks. */
  private final class CheckedEngines {

    private final CheckedUseCases.Shared shared;
    private final UseCases root;

    CheckedEngines(AccessControl control, ApiKeyChanges changes, AccessOptions options) {
      shared =
          new CheckedUseCases.Shared(
              control,
              ports.clock(),
              catalogue.apiKeys(),
              new ApiKeyFactory(ports.clock(), options.secrets(), options.keysMax()),
              changes,
              clusterAdmin(),
              groupAdmin,
              this::find);
      root = wrap(ofDefault);
    }

    private Optional<UseCases> find(GroupId group) {
      return group.isDefault()
          ? Optional.of(root)
          : Optional.ofNullable(groups.replicas().find(group.number()))
              .map(replica -> replica.useCases(this::wrap));
    }

    private UseCases wrap(GroupServices services) {
      return new CheckedUseCases(
          shared,
          new CheckedUseCases.Unchecked(
              services.id(),
              services.group().catalogue().queues(),
              barrier(services),
              () -> awaitRevocations(services.id()),
              services.messaging(),
              services.admin(),
              services.maintenance(),
              services.monitoring(),
              services.settings(),
              services.config(),
              services.checkpoints()));
    }

    private CompletionStage<Result<Done>> awaitRevocations(GroupId group) {
      return group.isDefault()
          ? CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE))
          : Result.then(refreshCatalogue(), _ -> groups.awaitFences(group::equals));
    }

    /**
     * A node that can commit in a named group has reached its fence, so {@code default} need not
     * have a leader.
     */
    private Supplier<CompletionStage<Result<Done>>> barrier(GroupServices services) {
      if (cluster == null || services.id().isDefault()) {
        return Node.this::refreshCatalogue;
      }
      CatalogueReadIndex readIndex = CatalogueReadIndex.ofLeader(services.group(), ports.timers());
      return () -> readIndex.refresh().thenApplyAsync(Function.identity(), heldCalls);
    }
  }
}
