package dev.vez.engine;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.engine.admin.AdminServices;
import dev.vez.engine.admin.MonitoringService;
import dev.vez.engine.admin.RedrivePauses;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.Admission;
import dev.vez.engine.admission.DiskReclaimer;
import dev.vez.engine.admission.DiskReserve;
import dev.vez.engine.admission.DiskShares;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.cluster.ClusterNode;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.engine.delivery.QueueMetrics;
import dev.vez.engine.group.GroupDefinition;
import dev.vez.engine.group.GroupPorts;
import dev.vez.engine.group.GroupStatus;
import dev.vez.engine.group.GroupStatusListener;
import dev.vez.engine.messaging.MessagingService;
import dev.vez.ports.consensus.ConsensusGroup;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.limit.Client;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.runtime.SerialExecutor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The components of an engine, in dependency order. The group also uses later components, but only
 * once they have started.
 */
final class EngineParts {

  final QueueGroup group;
  final DiskReserve diskReserve;
  final MessagingService messaging;
  final AdminServices admin;
  final MonitoringService monitoring;

  /** Null for a node that never calls other nodes. */
  final @Nullable ClusterNode cluster;

  private final PublishedCatalogue catalogue;
  private final RedrivePauses redrivePauses;
  private final EnginePorts ports;
  private final EngineOptions options;
  private final Admission admission;
  private final GroupStatusListener onStatus;

  /**
   * @param setup this node's configuration in a cluster, null for a standalone node
   * @param peers client for calls to other nodes, null if this node never calls them
   * @param admission whether this node accepts calls
   * @param status current status of the replica
   * @param onStatus called when the status changes
   */
  EngineParts(
      EnginePorts ports,
      EngineOptions options,
      @Nullable ClusterSetup setup,
      @Nullable PeerTransport peers,
      Admission admission,
      Supplier<GroupStatus> status,
      GroupStatusListener onStatus) {
    this.ports = ports;
    this.options = options;
    this.admission = admission;
    this.onStatus = onStatus;
    catalogue = new PublishedCatalogue(ports.hooks(), ports.config());
    group = queueGroup(groupPorts(setup == null ? List.of() : setup.initialMembers()));
    redrivePauses = new RedrivePauses(group);
    diskReserve = diskReserve(/* isStandalone= */ setup == null);
    messaging = messaging();
    SerialExecutor adminThread = ports.executors().serial("admin");
    AdminCalls adminCalls = new AdminCalls(admission);
    admin =
        AdminServices.create(
            adminCalls,
            group,
            diskReserve,
            messaging,
            ports.hooks(),
            ports.stores(),
            ports.clock(),
            ports.timers(),
            options.limits(),
            options.admin(),
            this::voters,
            adminThread);
    cluster = setup == null || peers == null ? null : cluster(setup, peers, status);
    monitoring =
        new MonitoringService(
            adminCalls,
            group,
            diskReserve,
            cluster == null ? null : cluster::problems,
            ports.clock(),
            adminThread);
  }

  private GroupPorts groupPorts(List<GroupMember> initialMembers) {
    return new GroupPorts(
        ports.clock(),
        ports.clockOffset(),
        ports.timers(),
        ports.executors(),
        ports.stores(),
        (group, applied, _) -> ports.consensus().open(group, applied, initialMembers),
        ports.telemetry());
  }

  private QueueGroup queueGroup(GroupPorts groupPorts) {
    return new QueueGroup(
        new GroupDefinition<>(
            QueueGroup.NUMBER,
            new BecomeLeader(options.initialSettings(), options.newestMachineVersion()),
            reader ->
                QueueStateMachine.recover(
                    reader, options.messageCacheBytesMax(), options.newestMachineVersion())),
        groupPorts,
        options.group(),
        options.payloadCacheBytesMax(),
        catalogue,
        new QueueMetrics(ports.telemetry(), catalogue.queues()::nameOf, ports.clock()),
        this::onServing,
        ports.config()::maxPerConsumer,
        () -> messaging,
        onStatus);
  }

  private DiskReserve diskReserve(boolean isStandalone) {
    return new DiskReserve(
        ports.freeSpace(),
        options.diskReserveBytes(),
        ports.clock(),
        ports.timers(),
        ports.executors().serial("disk"),
        redrivePauses::renew,
        new DiskShares(
            this::messageBytesByClient, ports.clock(), ports.executors().serial("disk-shares")),
        new DiskReclaimer(
            ports.stores(),
            () ->
                isStandalone ? Optional.empty() : Optional.ofNullable(group.replica().consensus()),
            ports.executors().serial("reclaim")));
  }

  private Map<Client, Long> messageBytesByClient() {
    return catalogue.queues().all().stream()
        .collect(
            Collectors.groupingBy(
                QueueDescriptor::client,
                Collectors.summingLong(
                    queue -> ports.stores().messageBytes(QueueGroup.NUMBER, queue.id()))));
  }

  private MessagingService messaging() {
    return new MessagingService(
        admission,
        diskReserve,
        group,
        options.limits(),
        options.hooks(),
        ports.cron(),
        ports.clock(),
        ports.timers(),
        ports.random(),
        ports.executors(),
        ports.telemetry());
  }

  private ClusterNode cluster(
      ClusterSetup setup, PeerTransport peers, Supplier<GroupStatus> status) {
    return new ClusterNode(
        setup,
        peers,
        group,
        status,
        options.newestMachineVersion(),
        diskReserve::isNearlyFull,
        admission,
        ports.clock(),
        ports.timers(),
        ports.executors().serial("held"));
  }

  /** Called on the group thread whenever this node has become the leader. */
  private void onServing() {
    messaging.resumeRekeys();
    if (diskReserve.isShort()) {
      redrivePauses.renew();
    }
  }

  private int voters() {
    ConsensusGroup consensus = group.replica().consensus();
    return consensus == null
        ? 1
        : (int)
            Math.max(
                1,
                consensus.view().members().stream()
                    .filter(each -> each.role() == GroupMember.Role.VOTER)
                    .count());
  }
}
