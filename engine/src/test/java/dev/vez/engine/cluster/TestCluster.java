package dev.vez.engine.cluster;

import dev.vez.domain.config.ConfigLimits;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.EnginePorts;
import dev.vez.engine.GroupServices;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.RecordingTelemetry;
import dev.vez.engine.TestNode;
import dev.vez.engine.admin.AdminOptions;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.group.GroupOptions;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.engine.hooks.OnScriptError;
import dev.vez.engine.node.Node;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ClusterStatus;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Route;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.SharedCalls;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FakeHookCompiler;
import dev.vez.ports.peers.InMemoryNetwork;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.FakeCronParser;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.ports.storage.FakeFreeSpace;
import dev.vez.ports.storage.InMemoryNodeFiles;
import dev.vez.ports.storage.InMemoryStateStores;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Nodes of a cluster in virtual time, with shared logs and an in-memory network. */
final class TestCluster {

  static final String CLUSTER_ID = "cluster-1";
  private static final String CONSENSUS = "a library";

  /** A script that gives every message the shared limit {@code k}. */
  static final String THROTTLED = "throttled";

  /** A script whose tenant shows the entries {@code tenant} and {@code throttle.k}. */
  static final String CONFIGURED = "configured";

  final VirtualScheduler scheduler = new VirtualScheduler();
  final SharedLogs logs = new SharedLogs();
  final InMemoryNetwork network = new InMemoryNetwork(scheduler.process().serial("wire"));
  final FakeFreeSpace freeSpace = new FakeFreeSpace();
  private final Map<Long, Node> running = new TreeMap<>();
  private final SharedCalls<Node> calls = new SharedCalls<>(Node::router);
  private final Map<Long, InMemoryStateStores> disks = new TreeMap<>();

  /** Applies to nodes that start from now on. */
  int groupsMax;

  /** Free bytes of the nodes that differ from {@link #freeSpace}. */
  final Map<Long, Long> freeBytes = new TreeMap<>();

  /** The newest machine version that a node supports, for nodes that differ from the others. */
  private final Map<Long, Integer> machineVersions;

  private TestCluster(Map<Long, Integer> machineVersions, int groupsMax) {
    this.groupsMax = groupsMax;
    this.machineVersions = machineVersions;
  }

  /** Starts a cluster of nodes 1 to {@code nodes}, each a member of every group. */
  static TestCluster of(int nodes) {
    return of(nodes, Map.of());
  }

  /**
   * Starts a cluster of nodes 1 to {@code nodes}.
   *
   * @param machineVersions the newest machine version that a node supports
   */
  static TestCluster of(int nodes, Map<Long, Integer> machineVersions) {
    return start(new TestCluster(machineVersions, 0), nodes);
  }

  /** Starts a cluster that allows named groups. */
  static TestCluster withGroups(int nodes, int groupsMax) {
    return start(new TestCluster(Map.of(), groupsMax), nodes);
  }

  private static TestCluster start(TestCluster cluster, int nodes) {
    cluster.add(1, true);
    for (long node = 2; node <= nodes; node++) {
      cluster.join(node, "folder-" + node);
      cluster.add(node, false);
    }
    for (int i = 0; i < 1000 && !cluster.isWhole(); i++) {
      cluster.scheduler.advanceMillis(100);
    }
    if (!cluster.isWhole()) {
      throw new AssertionError("Expected a complete cluster, but got " + cluster.logs);
    }
    return cluster;
  }

  private boolean isWhole() {
    return logs.members().size() == running.size()
        && running.values().stream().allMatch(Node::isServing);
  }

  /** Starts a voter. */
  CompletionStage<Void> add(long node, boolean founder) {
    return add(member(node, "folder-" + node), founder);
  }

  /** Joins a learner to the cluster and starts it. */
  CompletionStage<Void> addLearner(long node) {
    MemberRecord voter = member(node, "folder-" + node);
    MemberRecord learner =
        new MemberRecord(
            node,
            voter.folderId(),
            voter.address(),
            voter.clientAddress(),
            MemberRecord.Role.LEARNER);
    if (!(joinOnce(learner) instanceof JoinClient.Outcome.Joined)) {
      throw new AssertionError("Expected node " + node + " to join");
    }
    return add(learner, false);
  }

  private CompletionStage<Void> add(MemberRecord self, boolean founder) {
    long node = self.nodeId();
    VirtualProcess process = scheduler.process();
    disks.put(node, new InMemoryStateStores());
    Node broker =
        new Node(
            new EnginePorts(
                process,
                new InMemoryNodeFiles(),
                process,
                process,
                new SeededRandomSource(node),
                disk(node),
                () -> freeBytes.getOrDefault(node, freeSpace.bytes()),
                logs.of(node),
                config ->
                    new FakeHookCompiler()
                        .deciding(
                            CONFIGURED,
                            _ ->
                                new EnqueueHookOutput(
                                    config.get("tenant").orElse("none")
                                        + "/"
                                        + config.get("throttle.k").orElse("none"),
                                    1,
                                    List.of()))
                        .deciding(THROTTLED, _ -> new EnqueueHookOutput("a", 1, List.of("k"))),
                new FakeCronParser(),
                (_, _) -> {},
                new RecordingTelemetry()),
            options(node)
                .withGroupsMax(groupsMax)
                .withNewestMachineVersion(newestMachineVersion(node)),
            new ClusterSetup(CLUSTER_ID, self, founder, CONSENSUS),
            network.peersOf(node, address(node)));
    running.put(node, broker);
    network.serve(address(node), calls.serving(broker, broker.peerService().orElseThrow()));
    return broker.start();
  }

  /**
   * Repeats the request to join at the leader or at node 1 if there is none, until it is answered.
   */
  JoinClient.Outcome join(long node, String folder) {
    JoinClient.Outcome outcome = joinOnce(node, folder);
    while (outcome instanceof JoinClient.Outcome.NotNow) {
      scheduler.advanceMillis(100);
      outcome = joinOnce(node, folder);
    }
    return outcome;
  }

  JoinClient.Outcome joinOnce(long node, String folder) {
    return joinOnce(member(node, folder));
  }

  private JoinClient.Outcome joinOnce(MemberRecord self) {
    return joinOnce(self, CONSENSUS);
  }

  /** Sends one request to join, with the given consensus library. */
  JoinClient.Outcome joinOnce(MemberRecord self, String consensus) {
    CompletableFuture<JoinClient.Outcome> outcome =
        JoinClient.ask(
                network.peersOf(self.nodeId(), address(self.nodeId())),
                address(Math.max(1, leader())),
                self,
                consensus,
                newestMachineVersion(self.nodeId()))
            .toCompletableFuture();
    scheduler.runUntil(outcome::isDone);
    return outcome.join();
  }

  /** The node that leads the group, 0 if there is none. */
  long leader() {
    return logs.leader();
  }

  /** Lets a node lead the group, or none if the ID is 0. */
  void lead(long node) {
    logs.lead(node);
  }

  private int newestMachineVersion(long node) {
    return machineVersions.getOrDefault(node, MachineVersion.NEWEST);
  }

  InMemoryStateStores disk(long node) {
    return Objects.requireNonNull(disks.get(node));
  }

  GroupServices services(long node) {
    return node(node).defaultServices();
  }

  /** Administration of groups at the leader. */
  GroupAdmin groups() {
    return node(leader()).groupAdmin();
  }

  Node node(long node) {
    Node broker = running.get(node);
    if (broker == null) {
      throw new AssertionError("Expected node " + node);
    }
    return broker;
  }

  /** Sending and settling at a node, which relays the calls to the leader. */
  Messaging messaging(long node) {
    return relayed(Messaging.class, node, GroupServices::messaging);
  }

  /** Administration of the cluster at a node, which relays the calls to the leader. */
  ClusterAdmin clusterAdmin(long node) {
    return calls.relayed(
        ClusterAdmin.class,
        node(node),
        network.peersOf(node, address(node)),
        (at, _) -> at.clusterAdmin().orElseThrow(),
        (_, _) -> Route.DEFAULT);
  }

  /** Administration at a node, which relays the calls to the leader. */
  QueueAdmin admin(long node) {
    return relayed(QueueAdmin.class, node, GroupServices::admin);
  }

  /** Configuration at a node, which relays the calls to the leader. */
  ConfigAdmin config(long node) {
    return relayed(ConfigAdmin.class, node, GroupServices::config);
  }

  /** Returns the settings as a client of this node sees them. */
  SettingsAdmin settings(long node) {
    return relayed(SettingsAdmin.class, node, GroupServices::settings);
  }

  private <S> S relayed(Class<S> type, long node, Function<GroupServices, S> service) {
    return calls.relayed(
        type,
        node(node),
        network.peersOf(node, address(node)),
        (at, group) -> service.apply(at.services(group).orElseThrow()),
        (_, arguments) -> arguments == null ? Route.DEFAULT : routeOf(type, arguments[0]));
  }

  private static Route routeOf(Class<?> service, Object request) {
    return switch (request) {
      case String text ->
          service == ConfigAdmin.class ? Route.ofConfigKey(text) : Route.ofQueue(text);
      case NewQueue it -> Route.ofQueue(it.name());
      case PublishInput it -> Route.ofQueue(it.queue());
      case SettleInput it -> Route.ofQueue(it.queue());
      case Redrive it -> Route.ofQueue(it.deadLetterQueue());
      case SettingsChange it -> new Route.ToOwner(it.target());
      default -> Route.DEFAULT;
    };
  }

  void createQueue(long node, String name) {
    accepted(admin(node).createQueue(new NewQueue(name, "", "", 0)));
  }

  CompletableFuture<Result<MessageId>> publish(long node, String queue, String body) {
    return messaging(node)
        .publish(
            PublishInput.of(queue, TestNode.message(Map.of("h", body), TestNode.bytes(body)), 7))
        .thenApply(result -> Result.single(result).map(PublishedMessage::id))
        .toCompletableFuture();
  }

  /** Publishes messages. All requests have the same origin. */
  CompletableFuture<Result<List<Result<MessageId>>>> publishAll(
      long node, String queue, String... bodies) {
    return TestNode.ids(messaging(node).publish(TestNode.batch(queue, 5, bodies)))
        .toCompletableFuture();
  }

  RecordingSink consume(long node, String queue, int window) {
    RecordingSink sink = new RecordingSink();
    accepted(
        sink.consume(
            node(node)
                .services(Objects.requireNonNull(node(node).router().groupOf(Route.ofQueue(queue))))
                .orElseThrow()
                .messaging(),
            queue,
            window));
    return sink;
  }

  CompletableFuture<Result<Settled>> ack(long node, Delivery delivery, LeaseId lease) {
    return messaging(node)
        .settle(
            SettleInput.of(
                delivery.queue(),
                new Settlement.Ack(new LeasedMessage(delivery.message().id(), lease))))
        .thenApply(Result::single)
        .toCompletableFuture();
  }

  ClusterStatus status(long node) {
    return accepted(node(node).clusterAdmin().orElseThrow().status());
  }

  <T> Result<T> await(CompletionStage<Result<T>> call) {
    CompletableFuture<Result<T>> future = call.toCompletableFuture();
    scheduler.runUntil(future::isDone);
    return future.join();
  }

  <T> T accepted(CompletionStage<Result<T>> call) {
    return switch (await(call)) {
      case Result.Accepted<T>(var value) -> value;
      case Result.Rejected<T>(var reason) ->
          throw new AssertionError("Expected success, but got " + reason);
    };
  }

  <T> Rejection rejected(CompletionStage<Result<T>> call) {
    return switch (await(call)) {
      case Result.Accepted<T>(var value) ->
          throw new AssertionError("Expected a rejection, but got " + value);
      case Result.Rejected<T>(var reason) -> reason;
    };
  }

  static MemberRecord member(long node, String folder) {
    return new MemberRecord(
        node, folder, address(node), clientAddress(node), MemberRecord.Role.VOTER);
  }

  static String address(long node) {
    return "n" + node + ":5556";
  }

  static String clientAddress(long node) {
    return "n" + node + ":5555";
  }

  private EngineOptions options(long node) {
    return new EngineOptions(
        new GroupOptions(8, 4_096, 2, 10_000, 1 << 29, 100, 0, false),
        2_000,
        RequestLimits.DEFAULT,
        new HookOptions(2, 100, 512 << 10, OnScriptError.DEFAULT, true),
        new AdminOptions(node, groupsMax == 0 ? new ConfigLimits(5, 300) : ConfigLimits.DEFAULT),
        GroupSettings.DEFAULT,
        10_000,
        1_000,
        5_000,
        MachineVersion.NEWEST);
  }
}
