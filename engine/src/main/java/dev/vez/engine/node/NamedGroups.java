package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.GroupServices;
import dev.vez.engine.NodeResources;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.catalogue.PublishedCatalogue;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.membership.GroupReconciler;
import dev.vez.engine.cluster.peer.NodeReports;
import dev.vez.engine.cluster.peer.proto.NodeReport;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The named groups as this node knows them: its own replicas, and the reports of all nodes. One
 * executor compares them with the directory, after each change and twice a second. Nothing runs
 * until groups have been enabled. Thread-safe.
 */
final class NamedGroups {

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long REPORT_MILLIS = 1_000;
  private static final long FENCE_MILLIS_MAX = 5_000;

  private record Waiter(BooleanSupplier condition, CompletableFuture<Boolean> isMet) {}

  private final NodeResources node;
  private final GroupServices ofDefault;
  private final PublishedCatalogue catalogue;
  private final RaftAdminClient.@Nullable Host cluster;
  private final SerialExecutor executor;
  private final NodeReports reports;
  private final ReplicaHost replicas;
  private final GroupRouter router;
  private final GroupCommands commands;
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  /** The reported leader of each group that has one. Replaced on each change. */
  private volatile Map<Integer, Long> leaders = Map.of();

  private volatile Runnable onLeadersChanged = () -> {};
  private volatile boolean isStopped;

  // Only accessed on the executor.
  private boolean isTicking;
  private long reportedNanos;
  private long announcedIndex;

  /**
   * @param self this node; null if it is standalone
   * @param cluster null if this node calls no others
   * @param refresh completes when this node's directory is up to date
   * @param heldCalls runs calls that have waited for a leader
   */
  NamedGroups(
      NodeResources node,
      GroupServices ofDefault,
      @Nullable MemberRecord self,
      RaftAdminClient.@Nullable Host cluster,
      Supplier<CompletionStage<Result<Done>>> refresh,
      Executor heldCalls) {
    this.node = node;
    this.ofDefault = ofDefault;
    this.cluster = cluster;
    catalogue = ofDefault.group().catalogue();
    executor = node.ports().executors().serial("groups");
    reports = new NodeReports(node.ports().clock());
    replicas =
        new ReplicaHost(
            node.ports(), node.options().groupsMax(), self, catalogue, this::newReplica);
    router = new GroupRouter(node, ofDefault, this::statusOf, refresh, heldCalls);
    commands = new GroupCommands(router, this::services, cluster == null ? null : cluster.peers());
  }

  private NamedGroupSupervisor newReplica(GroupId group, long since, Incarnation incarnation) {
    GroupServices services = new GroupServices(node, group, catalogue, incarnation);
    var _ = services.group().replica().whenOpen().thenRun(this::wake);
    GroupReconciler.Context context =
        new GroupReconciler.Context(
            node.nodeId(),
            catalogue.members(),
            reports,
            command -> commands.commit(GroupId.DEFAULT, command),
            node.ports().clock(),
            executor);
    return new NamedGroupSupervisor(
        services,
        since,
        context,
        cluster == null
            ? null
            : new GroupReconciler(context, services.group(), control(group.number(), services)));
  }

  DirectoryRecord directory() {
    return catalogue.directory();
  }

  MemberView members() {
    return catalogue.members();
  }

  ReplicaHost replicas() {
    return replicas;
  }

  GroupRouter router() {
    return router;
  }

  GroupCommands commands() {
    return commands;
  }

  boolean isInCluster() {
    return cluster != null;
  }

  /** Returns this node's services of any group, or null. */
  @Nullable GroupServices services(int group) {
    if (group == GroupId.DEFAULT.number()) {
      return ofDefault;
    }
    NamedGroupSupervisor replica = replicas.find(group);
    return replica == null ? null : replica.services();
  }

  /** Returns the services of each local replica, starting with the {@code default} group. */
  List<GroupServices> groupServices() {
    return Stream.concat(
            Stream.of(ofDefault), replicas.all().stream().map(NamedGroupSupervisor::services))
        .toList();
  }

  /** Returns a client of any group. Only for nodes of a cluster. */
  RaftAdminClient control(int group) {
    return control(group, services(group));
  }

  private RaftAdminClient control(int group, @Nullable GroupServices services) {
    return new RaftAdminClient(
        Objects.requireNonNull(cluster),
        group,
        services == null ? null : services.group().replica(),
        () -> services != null && services.isLeading());
  }

  boolean hasLeader(GroupId group) {
    return leaders.containsKey(group.number());
  }

  boolean hasAnyLeader() {
    return !leaders.isEmpty();
  }

  /** Sets the listener for changes of leaders. There is only one. */
  void onLeadersChanged(Runnable listener) {
    onLeadersChanged = listener;
  }

  /**
   * Who leads a named group. The local replica learns of a new leader before its report arrives.
   */
  GroupStatus statusOf(GroupId group) {
    NamedGroupSupervisor local = replicas.find(group.number());
    long ownTerm = local == null ? 0 : local.leaderTerm();
    long reported = leaders.getOrDefault(group.number(), node.nodeId());
    if (reported != node.nodeId()
        && (ownTerm == 0 || reports.of(reported, group.number()).getLeaderTerm() > ownTerm)) {
      return new GroupStatus.Following(reported);
    }
    if (ownTerm > 0) {
      return new GroupStatus.Leading(ownTerm);
    }
    return local != null
            && local.services().status() instanceof GroupStatus.Following it
            && it.leaderNodeId() != node.nodeId()
        ? it
        : new GroupStatus.LeaderUnknown();
  }

  void onReport(long nodeId, NodeReport report) {
    if (reports.put(nodeId, report)) {
      wake();
    }
  }

  void onNodeDown(long nodeId) {
    reports.forget(nodeId);
    wake();
  }

  /** Completes with whether a condition on the directory and the reports has been met in time. */
  CompletionStage<Boolean> await(BooleanSupplier condition, long limitMillis) {
    if (condition.getAsBoolean()) {
      return CompletableFuture.completedFuture(true);
    }
    Waiter waiter = new Waiter(condition, new CompletableFuture<>());
    waiters.add(waiter);
    wake();
    return node.ports()
        .timers()
        .within(limitMillis, waiter.isMet, false)
        .whenComplete((_, _) -> waiters.remove(waiter));
  }

  /**
   * Completes when the fences of the selected groups have reached this node's current directory.
   */
  CompletionStage<Result<Done>> awaitFences(Predicate<GroupId> isAwaited) {
    long index = directory().index();
    return await(() -> behind(index, isAwaited).isEmpty(), FENCE_MILLIS_MAX)
        .thenApply(_ -> behind(index, isAwaited))
        .thenApply(
            missing ->
                missing.isEmpty()
                    ? Result.accepted(Done.INSTANCE)
                    : Result.rejected(
                        new Rejection.OutcomeUnknown(
                            "the change is stored, but these groups have not confirmed it: "
                                + String.join(", ", missing)
                                + ". See vez group list, and repeat the call")));
  }

  private List<String> behind(long index, Predicate<GroupId> isAwaited) {
    return directory().groups().stream()
        .filter(each -> isAwaited.test(each.id()))
        .filter(
            each ->
                Math.max(each.placement().createdIndex(), reports.fenceOf(each.number())) < index)
        .map(NamedGroup::name)
        .toList();
  }

  /** Checks everything soon. Never blocks. */
  void wake() {
    if (directory().index() > 0 && isScheduled.compareAndSet(false, true)) {
      executor.execute(this::check);
    }
  }

  private void tick() {
    if (!isStopped) {
      node.ports().timers().schedule(TICK_NANOS, this::tick);
      wake();
    }
  }

  private void check() {
    isScheduled.set(false);
    if (isStopped) {
      return;
    }
    if (!isTicking) {
      isTicking = true;
      tick();
    }
    replicas.wake();
    announceDirectory();
    reports.expire();
    report();
    updateLeaders();
    replicas.all().forEach(NamedGroupSupervisor::check);
    waiters.stream()
        .filter(each -> each.condition.getAsBoolean())
        .toList()
        .forEach(each -> each.isMet.complete(true));
  }

  /**
   * Followers learn that an entry is committed only from the next entry or heartbeat. On an idle
   * cluster, they would open new groups late, and seem to lag. So the leader follows each change
   * with another entry.
   */
  private void announceDirectory() {
    long index = directory().index();
    if (cluster != null && index > announcedIndex && ofDefault.isLeading()) {
      announcedIndex = index;
      var _ = ofDefault.group().catalogueIndex();
    }
  }

  private void report() {
    NodeReport own =
        NodeReport.newBuilder()
            .setDirectoryIndex(directory().index())
            .setDiskFull(node.disk().isShort())
            .addAllClientsOverShare(node.disk().clientsOverShare())
            .addAllReplicas(
                replicas.all().stream()
                    .filter(NamedGroupSupervisor::isRunning)
                    .map(NamedGroupSupervisor::report)
                    .toList())
            .build();
    long nowNanos = node.ports().clock().monotonicNanos();
    boolean isDue =
        reports.put(node.nodeId(), own)
            || nowNanos - reportedNanos >= TimeUnit.MILLISECONDS.toNanos(REPORT_MILLIS);
    if (cluster == null || !isDue) {
      return;
    }
    reportedNanos = nowNanos;
    groupServices().forEach(this::checkDisks);
    Set<Long> others = new TreeSet<>(nodesOf(GroupId.DEFAULT));
    directory().groups().forEach(each -> others.addAll(each.placement().leavingNodes()));
    others.remove(node.nodeId());
    for (long other : others) {
      var _ =
          cluster
              .peers()
              .ask(
                  other,
                  cluster.peers().question().setReport(own),
                  2 * REPORT_MILLIS,
                  _ -> Done.INSTANCE);
    }
  }

  /** A node that is leaving does not count, so moving a group off a full node helps at once. */
  private void checkDisks(GroupServices services) {
    List<Long> others =
        nodesOf(services.id()).stream()
            .filter(each -> each != node.nodeId() && router.hasGroups())
            .toList();
    Map<String, Long> exceededShares = new HashMap<>();
    for (long other : others) {
      reports
          .of(other)
          .getClientsOverShareList()
          .forEach(client -> exceededShares.put(client, other));
    }
    services.disk().setExceededShares(exceededShares);
    services
        .disk()
        .setFullNode(
            others.stream()
                .filter(each -> reports.of(each).getDiskFull())
                .mapToLong(Long::longValue)
                .findFirst());
    services.pauseRedrivesIfFull();
  }

  /** Returns the nodes that should have a replica of a group. */
  List<Long> nodesOf(GroupId group) {
    NamedGroup listed = directory().find(group.number());
    return listed == null
        ? members().all().stream().map(MemberRecord::nodeId).toList()
        : listed.placement().wantedNodes();
  }

  private void updateLeaders() {
    List<NamedGroup> groups = directory().groups();
    Map<Integer, Long> before = leaders;
    Map<Integer, Long> next = new HashMap<>();
    groups.forEach(each -> next.put(each.number(), reports.leaderOf(each.number())));
    next.values().removeIf(leader -> leader == LeaderDirectory.NOBODY);
    leaders = next;
    for (NamedGroup group : groups) {
      Long leader = next.get(group.number());
      if (leader != null && !leader.equals(before.get(group.number()))) {
        router.routerOf(group.id()).leaderKnown();
      }
    }
    router.forgetDeleted();
    if (!next.equals(before)) {
      onLeadersChanged.run();
    }
  }

  /** Stops the checks and the replicas. */
  CompletionStage<Void> stop() {
    isStopped = true;
    router.close();
    List.copyOf(waiters).forEach(each -> each.isMet.complete(false));
    executor.execute(executor::close);
    return replicas.stop();
  }
}
