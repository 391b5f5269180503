package dev.vez.systemtests.campaign;

import dev.vez.client.VezException;
import dev.vez.ports.consensus.SnapshotSchedule;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.CreateGroupRequest;
import dev.vez.protos.vez.v1.DeleteGroupRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.RemoveNodeRequest;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Answer;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.BrokerProcess;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Directory;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.Event;
import dev.vez.systemtests.harness.FaultyNetwork;
import dev.vez.systemtests.harness.FaultyNetwork.Cut;
import dev.vez.systemtests.harness.RaftGroups;
import dev.vez.systemtests.harness.Recorder;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.MethodDescriptor;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Injects faults of machines and networks into a cluster, and repairs them. Not thread-safe. */
final class Nemesis {

  private static final Duration WHOLE_LIMIT = Duration.ofMinutes(2);
  private static final long PAUSE_MILLIS_MIN = 100;
  private static final long CUT_MILLIS_MIN = 500;
  private static final Set<String> TRANSFER_REFUSALS =
      Set.of("NOT_LEADER", "NODE_BEHIND", "OUTCOME_UNKNOWN");

  private final Cluster cluster;
  private final RaftGroups groups;
  private final Pace pace;
  private final Directory directory;
  private final Recorder recorder;
  private final SplittableRandom random;

  Nemesis(
      Cluster cluster, Pace pace, Directory directory, Recorder recorder, SplittableRandom random) {
    this.cluster = cluster;
    this.groups = new RaftGroups(cluster);
    this.pace = pace;
    this.directory = directory;
    this.recorder = recorder;
    this.random = random;
  }

  /** Injects the fault, repairs it, and waits until the cluster has recovered. */
  void strike(Fault fault) {
    switch (fault) {
      case KILL_LEADER -> killAndRestart(leader());
      case KILL_FOLLOWER -> killAndRestart(follower());
      case KILL_ALL -> killAll();
      case PAUSE_LEADER -> pause(leader());
      case PAUSE_ANY -> pause(any());
      case ISOLATE_LEADER -> isolate(leader());
      case ISOLATE_ANY -> isolate(any());
      case ONE_WAY -> oneWay();
      case BRIDGE -> bridge();
      case SLOW -> slow();
      case FLAP -> flap();
      case WIPE -> wipe();
      case LAG -> lag();
      case ROLLING_RESTART -> rollingRestart();
      case REMOVE_AND_JOIN -> removeAndJoin();
      case TRANSFER -> transfer();
      case KILL_ALL_DURING_MOVE -> killAllDuringMove();
      case KILL_ALL_DURING_CREATION -> killAllDuringCreation();
    }
    cluster.awaitWhole();
    groups.awaitWhole();
    recorder.fault("the cluster is whole");
  }

  /** Starts a node and announces its address to the clients. */
  void start(Broker member) {
    BrokerProcess process = member.launch().process();
    recorder.fault("node " + member.node() + " starts as process " + process.number());
    directory.publish(process.endpoint());
  }

  /** Waits until a node accepts calls. */
  void awaitServing(Broker member) {
    member.awaitServing();
    recorder.history().add(at -> new Event.ServerServing(at, member.process().number()));
  }

  private void kill(Broker member) {
    recorder.fault("kill -9 of node " + member.node());
    BrokerProcess process = member.process();
    directory.withdraw(process.endpoint());
    member.kill();
    recorder.history().add(at -> new Event.ServerEnded(at, process.number(), "killed"));
  }

  private void stop(Broker member) {
    recorder.fault("SIGTERM to node " + member.node());
    BrokerProcess process = member.process();
    directory.withdraw(process.endpoint());
    member.stop();
    recorder.history().add(at -> new Event.ServerEnded(at, process.number(), "stopped"));
  }

  private void killAndRestart(Broker member) {
    kill(member);
    elapse(0, pace.down().toMillis());
    start(member);
    awaitServing(member);
  }

  private void killAll() {
    for (Broker member : shuffled()) {
      kill(member);
    }
    for (Broker member : cluster.nodes()) {
      if (member.canLosePower()) {
        recorder.fault("node " + member.node() + " loses its unsynced writes");
        member.losePower();
      }
    }
    elapse(0, 500);
    for (Broker member : shuffled()) {
      start(member);
    }
    cluster.nodes().forEach(this::awaitServing);
  }

  /**
   * Replaces one node of each group, at different times, so that the moves are in different phases.
   */
  private void killAllDuringMove() {
    for (GroupInfo group : groups.list()) {
      List<Long> nodes = new ArrayList<>(group.getNodesList());
      long spare =
          shuffled().stream()
              .mapToLong(Broker::node)
              .filter(node -> !nodes.contains(node))
              .findFirst()
              .orElseThrow();
      nodes.set(random.nextInt(nodes.size()), spare);
      recorder.fault("group " + group.getName() + " moves to " + nodes);
      groups.move(group.getName(), nodes);
      elapse(0, 1_200);
    }
    killAll();
  }

  private void killAllDuringCreation() {
    String name = "transient";
    var creation = CreateGroupRequest.newBuilder().setName(name).addQueues(name).build();
    killAllDuring(VezAdminGrpc.getCreateGroupMethod(), creation);
    var _ = groups.call(VezAdminGrpc.getCreateGroupMethod(), creation);
    groups.awaitWhole();
    String store = "groups/group-" + groups.get(name).getNumber();

    var deletion = DeleteGroupRequest.newBuilder().setName(name).build();
    killAllDuring(VezAdminGrpc.getDeleteGroupMethod(), deletion);
    try {
      var _ = groups.call(VezAdminGrpc.getDeleteGroupMethod(), deletion);
    } catch (CompletionException failure) {
      if (Answer.of(failure) != Answer.NOT_FOUND) {
        throw failure;
      }
    }
    Attempts.until(
        "all nodes to delete " + store,
        WHOLE_LIMIT,
        () ->
            cluster.nodes().stream()
                .noneMatch(each -> Files.exists(each.dataFolder().resolve(store))));
  }

  private <Q> void killAllDuring(MethodDescriptor<Q, ?> method, Q request) {
    try (TestClient client = TestClient.of(any().address())) {
      client.connect().toCompletableFuture().join();
      recorder.fault(method.getBareMethodName() + " begins");
      var _ = client.call(method, request);
      elapse(0, 400);
      killAll();
    }
    cluster.awaitWhole();
  }

  /** A random duration; short ones are as likely as long ones. */
  private void pause(Broker member) {
    double most = pace.paused().toMillis() / (double) PAUSE_MILLIS_MIN;
    long millis = Math.round(PAUSE_MILLIS_MIN * Math.pow(most, random.nextDouble()));
    recorder.fault("SIGSTOP of node " + member.node() + " for " + millis + " ms");
    member.process().pause(Duration.ofMillis(millis));
    recorder.fault("SIGCONT to node " + member.node());
  }

  private void isolate(Broker member) {
    Cut how = how();
    recorder.fault("node " + member.node() + " is cut off, " + how);
    for (Broker other : cluster.others(member.node())) {
      network().cutBothWays(member.node(), other.node(), how);
    }
    waitAndHeal();
  }

  /** Blocks the traffic to or from a node. */
  private void oneWay() {
    Broker member = random.nextBoolean() ? leader() : any();
    boolean deaf = random.nextBoolean();
    recorder.fault("node " + member.node() + (deaf ? " hears nothing" : " is not heard"));
    for (Broker other : cluster.others(member.node())) {
      if (deaf) {
        network().cut(other.node(), member.node(), Cut.SILENT);
      } else {
        network().cut(member.node(), other.node(), Cut.SILENT);
      }
    }
    waitAndHeal();
  }

  /** Disconnects two nodes, which both still reach the third. */
  private void bridge() {
    Broker between = any();
    List<Broker> others = cluster.others(between.node());
    Cut how = how();
    recorder.fault("node " + between.node() + " is the bridge, " + how);
    network().cutBothWays(others.get(0).node(), others.get(1).node(), how);
    waitAndHeal();
  }

  private void slow() {
    Broker member = random.nextBoolean() ? leader() : any();
    Duration delay = Duration.ofMillis(random.nextInt(20, 400));
    recorder.fault("node " + member.node() + " is slow by " + delay.toMillis() + " ms");
    for (Broker other : cluster.others(member.node())) {
      network().delay(member.node(), other.node(), delay);
      network().delay(other.node(), member.node(), delay);
    }
    waitAndHeal();
  }

  /** Disconnects and reconnects a node repeatedly. */
  private void flap() {
    Broker member = leader();
    recorder.fault("node " + member.node() + " flaps");
    for (int times = random.nextInt(3, 10); times > 0; times--) {
      Cut how = how();
      for (Broker other : cluster.others(member.node())) {
        network().cutBothWays(member.node(), other.node(), how);
      }
      elapse(50, 1_500);
      network().heal();
      elapse(50, 1_500);
    }
    recorder.fault("the network is whole");
  }

  /** Simulates a lost disk: removes the node, and lets it join with an empty folder. */
  private void wipe() {
    Broker member = any();
    kill(member);
    elapse(0, 1_000);
    recorder.fault("the disk of node " + member.node() + " is lost");
    member.wipe();
    remove(member);
    joinAnew(member);
  }

  /** Removes a running node and lets it join again. */
  private void removeAndJoin() {
    Broker member = any();
    remove(member);
    elapse(0, 1_000);
    stop(member);
    member.wipe();
    joinAnew(member);
  }

  private void remove(Broker member) {
    recorder.fault("node " + member.node() + " is removed");
    String removed = "node " + member.node() + " to be removed";
    int node = member.node();
    List<Broker> others = cluster.others(node);
    Attempts.until(
        removed,
        WHOLE_LIMIT,
        () -> {
          Broker asked = others.get(random.nextInt(others.size()));
          try (TestClient client = TestClient.of(asked.address())) {
            client
                .call(
                    ClusterAdminGrpc.getRemoveNodeMethod(),
                    RemoveNodeRequest.newBuilder().setNodeId(node).build())
                .toCompletableFuture()
                .join();
            return true;
          } catch (CompletionException failure) {
            return isRemoved(asked, node);
          }
        });
    Attempts.until(
        "the group to let node " + node + " go",
        WHOLE_LIMIT,
        () -> others.stream().allMatch(other -> isRemoved(other, node)));
  }

  private boolean isRemoved(Broker asked, int node) {
    return cluster
        .statusAt(asked)
        .filter(
            status ->
                status.getNodesList().stream().noneMatch(each -> each.getNodeId() == node)
                    && status.getGroup().getLeaderNodeId() != 0
                    && !status.getGroup().getVotersList().contains((long) node)
                    && !status.getGroup().getLearnersList().contains((long) node))
        .isPresent();
  }

  private void joinAnew(Broker member) {
    cluster.joinThroughOthers(member);
    start(member);
    awaitServing(member);
  }

  /** Stops a node until the others have truncated their logs beyond its last entry. */
  private void lag() {
    List<Long> voters = busyGroup().findFirst().orElseThrow().getVotersList();
    Broker member = cluster.node(Math.toIntExact(voters.get(random.nextInt(voters.size()))));
    long missed = pace.missedEntries();
    do {
      kill(member);
      recorder.fault("node " + member.node() + " misses " + missed + " entries");
      long until = committed() + missed;
      // The leader keeps its log for a node that has just stopped.
      Elapse.of(Duration.ofMillis(SnapshotSchedule.FOLLOWER_LOST_MILLIS));
      Attempts.until("the others to go on", WHOLE_LIMIT, () -> committed() >= until);
      start(member);
      awaitServing(member);
      Attempts.until(
          "node " + member.node() + " to catch up", WHOLE_LIMIT, () -> applied(member) >= until);
      missed *= 2;
    } while (!member.process().output().contains("Installed a snapshot from the leader"));
  }

  /**
   * Returns reports on the Raft group with most of the load: the first named one, or else {@code
   * default}.
   */
  private Stream<ClusterGroup> busyGroup() {
    List<GroupInfo> named = groups.list();
    return named.isEmpty()
        ? cluster.nodes().stream()
            .flatMap(member -> cluster.statusAt(member).stream())
            .map(GetStatusResponse::getGroup)
        : Stream.of(named.getFirst().getRaft());
  }

  /** Highest committed index that a node reports. */
  private long committed() {
    return busyGroup().mapToLong(ClusterGroup::getCommittedIndex).max().orElse(0);
  }

  /** Highest index that a node has applied. */
  private long applied(Broker member) {
    return busyGroup()
        .flatMap(group -> group.getReplicasList().stream())
        .filter(replica -> replica.getNodeId() == member.node())
        .mapToLong(GroupReplica::getAppliedIndex)
        .max()
        .orElse(0);
  }

  private void rollingRestart() {
    for (Broker member : shuffled()) {
      stop(member);
      elapse(0, 1_000);
      start(member);
      awaitServing(member);
      cluster.awaitWhole();
      groups.awaitWhole();
    }
  }

  private void transfer() {
    for (int times = random.nextInt(1, 4); times > 0; times--) {
      Attempts.until("the leadership to move", WHOLE_LIMIT, this::moves);
      elapse(0, 1_000);
    }
  }

  /**
   * Transfers may be rejected, for example if the target lags behind or another transfer is in
   * progress.
   */
  private boolean moves() {
    int leader = cluster.leader();
    if (leader == 0) {
      return false;
    }
    List<Long> others =
        cluster.statusAt(cluster.node(leader)).stream()
            .flatMap(status -> status.getGroup().getVotersList().stream())
            .filter(voter -> voter != leader)
            .toList();
    if (others.isEmpty()) {
      return false;
    }
    long node = others.get(random.nextInt(others.size()));
    recorder.fault("the leadership goes to node " + node);
    try (TestClient client = TestClient.of(any().address())) {
      client
          .call(
              ClusterAdminGrpc.getTransferLeadershipMethod(),
              TransferLeadershipRequest.newBuilder().setNodeId(node).build())
          .toCompletableFuture()
          .join();
      return true;
    } catch (CompletionException failure) {
      if (!(failure.getCause() instanceof VezException refused)
          || !TRANSFER_REFUSALS.contains(refused.reason())) {
        throw failure;
      }
      recorder.fault("it does not: " + refused);
      return false;
    }
  }

  private void waitAndHeal() {
    elapse(CUT_MILLIS_MIN, pace.cut().toMillis());
    network().heal();
    recorder.fault("the network is whole");
  }

  private void elapse(long minMillis, long maxMillis) {
    Elapse.of(Duration.ofMillis(random.nextLong(minMillis, maxMillis)));
  }

  private Cut how() {
    return random.nextBoolean() ? Cut.SILENT : Cut.BROKEN;
  }

  private Broker any() {
    return cluster.node(random.nextInt(cluster.nodes().size()) + 1);
  }

  /** Returns the leader of a random group, or any node if no leader is known. */
  private Broker leader() {
    List<GroupInfo> named = groups.list();
    int chosen = random.nextInt(named.size() + 1);
    int node =
        chosen == named.size()
            ? cluster.leader()
            : Math.toIntExact(named.get(chosen).getRaft().getLeaderNodeId());
    return node == 0 ? any() : cluster.node(node);
  }

  private Broker follower() {
    int node = cluster.leader();
    List<Broker> others = cluster.others(node);
    return others.get(random.nextInt(others.size()));
  }

  private List<Broker> shuffled() {
    List<Broker> left = new ArrayList<>(cluster.nodes());
    List<Broker> shuffled = new ArrayList<>();
    while (!left.isEmpty()) {
      shuffled.add(left.remove(random.nextInt(left.size())));
    }
    return shuffled;
  }

  private FaultyNetwork network() {
    return cluster.network();
  }
}
