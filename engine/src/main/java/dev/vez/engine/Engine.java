package dev.vez.engine;

import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.access.AccessControl;
import dev.vez.engine.access.AccessOptions;
import dev.vez.engine.access.ApiKeyChangeCommitter;
import dev.vez.engine.access.ApiKeyChanges;
import dev.vez.engine.access.ApiKeyFactory;
import dev.vez.engine.access.CheckedUseCases;
import dev.vez.engine.access.ClientAccess;
import dev.vez.engine.admin.QueueMonitor;
import dev.vez.engine.admission.Admission;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.cluster.ClusterNode;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.consensus.ConsensusGroup;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.monitoring.NodeMonitor;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.ReplicaReading;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.storage.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The broker without transports and libraries: this node's replica of the group, and the services
 * that use it. On shutdown, it completes the requests that it has accepted before it closes its
 * stores.
 *
 * <p>It owns no threads. Everything runs on the executors and timers that it is given.
 */
public final class Engine {

  private final EnginePorts ports;
  private final EngineOptions options;
  private final boolean isStandalone;

  /** This node; 0 if it is standalone. */
  private final long nodeId;

  private final Admission admission = new Admission();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final AtomicReference<GroupStatus> status =
      new AtomicReference<>(new GroupStatus.Starting());
  private final EngineParts parts;

  /**
   * Creates the engine of one node. Call {@link #start} next.
   *
   * @param setup this node's configuration in a cluster, null for a standalone node
   * @param peers client for calls to other nodes, which the engine does not close. Without it, the
   *     engine rejects calls if another node is the leader, and does not change the members.
   */
  public Engine(
      EnginePorts ports,
      EngineOptions options,
      @Nullable ClusterSetup setup,
      @Nullable PeerTransport peers) {
    this.ports = ports;
    this.options = options;
    isStandalone = setup == null;
    nodeId = setup == null ? 0 : setup.nodeId();
    parts = new EngineParts(ports, options, setup, peers, admission, status::get, this::onStatus);
  }

  /**
   * Opens the stores, recovers the state and starts to serve. Must be called only once.
   *
   * @return completes when calls are accepted; completes exceptionally if the replica fails before
   *     that
   */
  public CompletionStage<Void> start() {
    CompletionStage<Void> _ =
        parts
            .diskReserve
            .watch()
            .thenRun(
                () -> {
                  parts.group.replica().start();
                  if (parts.cluster != null) {
                    parts.cluster.start();
                  }
                });
    return ready.minimalCompletionStage();
  }

  /** API for producers and consumers. In a cluster, the leader must execute the calls. */
  public Messaging messaging() {
    return parts.messaging;
  }

  /** API for administrators. In a cluster, the leader must execute the calls. */
  public QueueAdmin admin() {
    return parts.admin.queues();
  }

  /** API for repairing queues. In a cluster, the leader must execute the calls. */
  public QueueMaintenance maintenance() {
    return parts.admin.maintenance();
  }

  /** API for the overview of all queues, and for the health of the nodes. */
  public Monitoring monitoring() {
    return parts.monitoring;
  }

  /** Finds the node that must execute a call. */
  public CallRouter router() {
    return parts.cluster == null ? CallRouter.STANDALONE : parts.cluster.router();
  }

  /** API for cluster administration, empty for a standalone node. */
  public Optional<ClusterAdmin> clusterAdmin() {
    return Optional.ofNullable(parts.cluster).map(ClusterNode::clusterAdmin);
  }

  /**
   * Calls a listener with the peer addresses of all nodes whenever they change. Must be called
   * before {@link #start}.
   *
   * @param listener called on a thread of the group
   */
  public void whenMembersChange(Consumer<List<String>> listener) {
    MemberView members = catalogue().members();
    members.onChange(
        () -> listener.accept(members.all().stream().map(MemberRecord::address).toList()));
  }

  private PublishedCatalogue catalogue() {
    return parts.group.catalogue();
  }

  /** Handler of calls from other nodes, empty for a standalone node. */
  public Optional<PeerService> peerService() {
    return Optional.ofNullable(parts.cluster).map(ClusterNode::peerService);
  }

  /**
   * Transfers leadership if this node is the leader and another node can take over. Called before
   * the node stops, while it still accepts calls.
   *
   * @return completes when the transfer has succeeded or failed; never exceptionally
   */
  public CompletionStage<Void> transferLeadership() {
    return parts.cluster == null
        ? CompletableFuture.completedFuture(null)
        : parts.cluster.transferLeadership(options.drainMillis());
  }

  /** API for settings. In a cluster, the leader must execute the calls. */
  public SettingsAdmin settings() {
    return parts.admin.settings();
  }

  /** API for the runtime configuration. In a cluster, the leader must execute changes. */
  public ConfigAdmin config() {
    return parts.admin.config();
  }

  /**
   * Creates the use cases for clients, with authentication and permission checks. Must be called
   * only once.
   */
  public ClientAccess access(AccessOptions options) {
    AccessControl control =
        new AccessControl(
            catalogue().apiKeys(),
            options,
            ports.clock(),
            ports.timers(),
            parts.cluster == null
                ? () -> CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE))
                : parts.cluster::refreshCatalogue);
    ApiKeyChanges changes =
        parts.cluster == null ? new ApiKeyChangeCommitter(parts.group) : parts.cluster.apiKeys();
    return new ClientAccess(
        control,
        new CheckedUseCases(
            control,
            ports.clock(),
            catalogue().queues(),
            catalogue().apiKeys(),
            new ApiKeyFactory(ports.clock(), options.secrets(), options.keysMax()),
            new CheckedUseCases.Unchecked(
                messaging(),
                admin(),
                maintenance(),
                monitoring(),
                settings(),
                config(),
                parts.admin.checkpoints(),
                clusterAdmin(),
                changes)),
        changes,
        ports.timers());
  }

  /** Status of this node's replica. */
  public GroupStatus status() {
    return status.get();
  }

  /** Whether this node can serve calls now: it is the leader, or knows another node that is. */
  public boolean isServing() {
    return switch (status.get()) {
      case GroupStatus.Leading _ -> true;
      case GroupStatus.Following(var leader) -> !isStandalone && leader != nodeId;
      case GroupStatus.Starting(),
          GroupStatus.LeaderUnknown(),
          GroupStatus.Failed _,
          GroupStatus.Stopped() ->
          false;
    };
  }

  /**
   * Whether this node follows a leader whose address it does not know yet, and so cannot relay
   * calls. A new node learns the addresses from the data that it copies.
   */
  public boolean isJoining() {
    return status.get() instanceof GroupStatus.Following(var leader)
        && catalogue().members().addressOf(leader).isEmpty();
  }

  /** Current state of this node, for metrics. */
  public NodeMonitor monitor() {
    QueueMonitor queues = new QueueMonitor(parts.group, ports.clock());
    return new NodeMonitor() {

      @Override
      public boolean isServing() {
        return Engine.this.isServing();
      }

      @Override
      public Optional<ReplicaReading> replica() {
        return reading();
      }

      @Override
      public Optional<SnapshotCopy> snapshotCopy() {
        return parts.group.replica().snapshotCopy();
      }

      @Override
      public CompletionStage<Result<QueueReadings>> queues() {
        return queues.read();
      }

      @Override
      public OptionalLong latestBackupSeconds() {
        return catalogue().config().latestBackupSeconds();
      }

      @Override
      public boolean hasQueue(String name) {
        return catalogue().queues().find(name) != null;
      }
    };
  }

  private boolean hasReplica(GroupView view) {
    return isStandalone
        || view.members().stream().anyMatch(each -> each.nodeId() == options.admin().nodeId());
  }

  private Optional<ReplicaReading> reading() {
    ConsensusGroup member = parts.group.replica().consensus();
    if (member == null || !hasReplica(member.view())) {
      return Optional.empty();
    }
    return Optional.of(
        new ReplicaReading(
            status.get() instanceof GroupStatus.Leading,
            member.view().term(),
            parts.group.replica().appliedIndex(),
            parts.cluster != null && parts.cluster.hasFoundDivergence()));
  }

  /**
   * Rejects the calls that wait for scripts, which can take long. Called before {@link #stop},
   * while the callers can still be answered.
   */
  public void rejectWaiting() {
    CompletionStage<Void> _ = parts.messaging.close();
  }

  /**
   * Rejects new calls, completes accepted ones, ends all streams, syncs and closes the stores.
   *
   * @return completes when all of this is done; completes exceptionally if a store could not be
   *     closed
   */
  public CompletionStage<Void> stop() {
    admission.close(new Rejection.Draining());
    if (parts.cluster != null) {
      parts.cluster.stop();
    }
    ready.completeExceptionally(
        new IllegalStateException("The engine was stopped before it was ready"));
    CompletionStage<Void> groupStopped = parts.group.stop(options.drainMillis());
    CompletionStage<Boolean> servicesStopped =
        groupStopped
            .handle(
                (done, failure) -> {
                  parts.diskReserve.close();
                  CompletionStage<Void> adminStopped = parts.admin.queues().close();
                  if (parts.cluster != null) {
                    parts.cluster.close();
                  }
                  return ports
                      .timers()
                      .within(
                          options.drainMillis(),
                          parts.messaging.close().thenCombine(adminStopped, (_, _) -> true),
                          false);
                })
            .thenCompose(stopped -> stopped);
    return servicesStopped.thenCompose(_ -> groupStopped);
  }

  private void onStatus(GroupStatus current) {
    status.set(current);
    switch (current) {
      case GroupStatus.Leading _ -> {
        if (isStandalone) {
          // This node is the only replica, so no other node has to support the new version.
          parts.group.replica().raiseMachineVersion(options.newestMachineVersion());
        }
        openOnceReady();
      }
      case GroupStatus.Following _ -> openOnceReady();
      case GroupStatus.Failed(var cause) -> {
        ready.completeExceptionally(cause);
        // Clients of a cluster continue at another node.
        admission.close(
            isStandalone
                ? new Rejection.NodeFailed(problem(cause))
                : new Rejection.LeaderUnknown());
      }
      case GroupStatus.Starting(), GroupStatus.LeaderUnknown(), GroupStatus.Stopped() -> {}
    }
    ports.health().changed(current);
    if (parts.cluster != null) {
      parts.cluster.onStatus(current);
    }
  }

  private static String problem(Throwable cause) {
    return cause instanceof StoreException
        ? "this node's store has failed: the operator must check the node's log, fix the cause"
            + " (such as a full or faulty disk) and restart the node"
        : "this node stopped after an internal error: the operator must check the node's log and"
            + " restart the node";
  }

  private void openOnceReady() {
    if (!ready.isDone() && isServing()) {
      admission.open();
      ready.complete(null);
    }
  }
}
