package dev.vez.engine;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.engine.admin.CheckpointService;
import dev.vez.engine.admin.ConfigService;
import dev.vez.engine.admin.MonitoringService;
import dev.vez.engine.admin.QueueAdminService;
import dev.vez.engine.admin.QueueMaintenanceService;
import dev.vez.engine.admin.RedrivePauses;
import dev.vez.engine.admin.SettingsService;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.Admission;
import dev.vez.engine.admission.GroupDisk;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.cluster.membership.MachineVersionUpgrader;
import dev.vez.engine.delivery.QueueMetrics;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.GroupDefinition;
import dev.vez.engine.group.GroupPorts;
import dev.vez.engine.group.GroupStatus;
import dev.vez.engine.messaging.MessagingService;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.Monitoring;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.storage.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The use cases of one Raft group on this node: messaging, administration and monitoring, on top of
 * its {@link QueueRuntime}. In a cluster, the group's leader must execute the calls. On shutdown,
 * the accepted requests complete before the store is closed.
 *
 * <p>It owns no threads. Everything runs on the executors and timers that it is given.
 */
public final class GroupServices {

  private final NodeResources node;
  private final EnginePorts ports;
  private final EngineOptions options;
  private final Admission admission = new Admission();
  private final AdminCalls adminCalls = new AdminCalls(admission);
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final QueueRuntime group;
  private final GroupDisk disk;
  private final MessagingService messaging;
  private final SettingsService settings;
  private final QueueAdmin admin;
  private final QueueMaintenance maintenance;
  private final ConfigAdmin config;
  private final Checkpoints checkpoints;
  private final MonitoringService monitoring;
  private volatile GroupStatus status = new GroupStatus.Starting();

  /**
   * Creates the services. Call {@link #start} next.
   *
   * @param ofDefault this node's catalogue of {@code default}; null for that group itself
   */
  public GroupServices(
      NodeResources node,
      GroupId id,
      @Nullable PublishedCatalogue ofDefault,
      Incarnation incarnation) {
    this.node = node;
    ports = node.ports();
    options = node.options().shareOf(id);
    group =
        runtime(
            new PublishedCatalogue(id, ofDefault, ports.hooks(), node.onGroupsChanged()),
            incarnation);
    disk = new GroupDisk(node.disk());
    messaging =
        new MessagingService(
            admission,
            disk,
            group,
            options.limits(),
            options.hooks(),
            ports.cron(),
            ports.clock(),
            ports.timers(),
            ports.random(),
            node.hookThreads(),
            ports.telemetry());
    Clock clock = ports.clock();
    SerialExecutor executor = node.adminThread();
    RequestLimits limits = options.limits();
    ConfigLimits configLimits = options.admin().config();
    settings =
        new SettingsService(
            adminCalls,
            group,
            node.coordinator(),
            limits,
            configLimits,
            messaging.scripts(),
            executor);
    admin =
        new QueueAdminService(
            adminCalls,
            group,
            limits,
            options.admin(),
            this::voters,
            settings,
            disk,
            clock,
            executor);
    maintenance = new QueueMaintenanceService(adminCalls, group, limits, clock, executor);
    config = new ConfigService(adminCalls, group, node.coordinator(), settings, configLimits);
    checkpoints =
        new CheckpointService(adminCalls, group, ports.stores(), clock, ports.timers(), executor);
    monitoring =
        new MonitoringService(adminCalls, group, node.disk(), node.problems(), clock, executor);
  }

  private QueueRuntime runtime(PublishedCatalogue catalogue, Incarnation incarnation) {
    return new QueueRuntime(
        new GroupDefinition<>(
            catalogue.group(),
            incarnation,
            takeOver(catalogue),
            reader ->
                QueueStateMachine.recover(
                    reader, options.messageCacheBytesMax(), options.newestMachineVersion())),
        new GroupPorts(
            ports.clock(),
            ports.files().clockOffset(catalogue.group().number()),
            ports.files()::recordMachineVersion,
            ports.timers(),
            ports.executors(),
            ports.stores(),
            ports.consensus(),
            ports.telemetry()),
        options.group(),
        options.payloadCacheBytesMax(),
        catalogue,
        new QueueMetrics(ports.telemetry(), catalogue.queues()::nameOf, ports.clock()),
        this::pauseRedrivesIfFull,
        catalogue.config()::maxPerConsumer,
        () -> messaging,
        this::onStatus);
  }

  /** A named group starts with the rules of {@code default}, which all nodes support. */
  private BecomeLeader takeOver(PublishedCatalogue catalogue) {
    DirectoryRecord directory = catalogue.directory();
    return catalogue.group().isDefault()
        ? new BecomeLeader(options.initialSettings(), options.newestMachineVersion())
        : new BecomeLeader(directory.settingsOfNamed(), directory.machineVersion());
  }

  /**
   * Opens the store, recovers the state and starts to serve. Must be called only once.
   *
   * @return completes when a leader is known; completes exceptionally if the replica fails before
   *     that
   */
  public CompletionStage<Void> start() {
    group.replica().start();
    return ready.minimalCompletionStage();
  }

  public GroupId id() {
    return group.id();
  }

  /** The replica, with its catalogue and its consumers. */
  public QueueRuntime group() {
    return group;
  }

  /** Whether the group accepts calls at all. */
  public Admission admission() {
    return admission;
  }

  /** API for producers and consumers. */
  public Messaging messaging() {
    return messaging;
  }

  /** API for administrators. */
  public QueueAdmin admin() {
    return admin;
  }

  /** API for repairing queues. */
  public QueueMaintenance maintenance() {
    return maintenance;
  }

  /** API for the overview of the group's queues, and for the health of the nodes. */
  public Monitoring monitoring() {
    return monitoring;
  }

  /** API for settings. */
  public SettingsAdmin settings() {
    return settings;
  }

  /** API for the runtime configuration. */
  public ConfigAdmin config() {
    return config;
  }

  /** API for backups. */
  public Checkpoints checkpoints() {
    return checkpoints;
  }

  /** Status of this node's replica. */
  public GroupStatus status() {
    return status;
  }

  /** Whether this node is the leader, and accepts requests. */
  public boolean isLeading() {
    return status instanceof GroupStatus.Leading;
  }

  /** Whether this node is the leader, or knows another node that is. */
  public boolean isServing() {
    return switch (status) {
      case GroupStatus.Leading _ -> true;
      case GroupStatus.Following(var leader) -> !node.isStandalone() && leader != node.nodeId();
      case GroupStatus.Starting(),
          GroupStatus.LeaderUnknown(),
          GroupStatus.Failed _,
          GroupStatus.Stopped() ->
          false;
    };
  }

  /** Whether the group has disk space for new messages. */
  public GroupDisk disk() {
    return disk;
  }

  /** Pauses redrives if disk space is short. Must be called once per second while it is. */
  public void pauseRedrivesIfFull() {
    if (disk.refusal() != null) {
      new RedrivePauses(group).renew();
    }
  }

  /**
   * Rejects new calls, completes accepted ones, ends all streams, syncs and closes the store. Must
   * be called only once.
   *
   * @param refusal the answer to new calls
   * @return completes when all of this is done; completes exceptionally if the store could not be
   *     closed
   */
  public CompletionStage<Void> stop(Rejection refusal) {
    admission.close(refusal);
    ready.completeExceptionally(
        new IllegalStateException("The engine was stopped before it was ready"));
    CompletionStage<Void> stopped = group.stop(options.drainMillis());
    return stopped
        .exceptionally(_ -> null)
        .thenCompose(
            _ ->
                ports
                    .timers()
                    .within(options.drainMillis(), adminCalls.close().thenApply(_ -> true), false))
        .thenCompose(_ -> stopped);
  }

  private int voters() {
    ReplicatedLog consensus = group.replica().consensus();
    return consensus == null ? 1 : Math.max(1, consensus.view().voters().size());
  }

  private void onStatus(GroupStatus current) {
    status = current;
    switch (current) {
      case GroupStatus.Leading _ -> {
        if (node.isStandalone() && id().isDefault()) {
          new MachineVersionUpgrader(group, this::isLeading, ports.timers())
              .upgradeStandalone(options.newestMachineVersion());
        }
        openOnceReady();
      }
      case GroupStatus.Following _ -> openOnceReady();
      case GroupStatus.Failed(var cause) -> {
        ready.completeExceptionally(cause);
        // Clients of a cluster continue at another node.
        admission.close(
            node.isStandalone()
                ? new Rejection.NodeFailed(problem(cause))
                : new Rejection.LeaderUnknown());
      }
      case GroupStatus.Starting(), GroupStatus.LeaderUnknown(), GroupStatus.Stopped() -> {}
    }
    node.onStatus().accept(id(), current);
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
