package dev.vez.systemtests.upgrade;

import static dev.vez.systemtests.harness.Release.BASELINE;
import static dev.vez.systemtests.harness.Release.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.ClientOptions;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.ports.consensus.SnapshotSchedule;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.History;
import dev.vez.systemtests.harness.JobWorkload;
import dev.vez.systemtests.harness.RaftGroups;
import dev.vez.systemtests.harness.Release;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Three nodes with three Raft groups, whose releases change while the {@link JobWorkload} runs. */
final class MixedCluster {

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> NAMED_GROUPS = List.of("jobs", "lanes");

  /** A queue in each group, without workers. */
  private static final List<String> SPARE_QUEUES =
      List.of("spare", "app-jobs-spare", "app-lanes-spare");

  private final Cluster cluster;
  private final RaftGroups groups;
  private final JobWorkload workload;
  private final VezClient client;

  private MixedCluster(Brokers brokers, String consensus) {
    cluster =
        brokers
            .cluster(Cluster.VOTERS)
            .asProcesses("-Xmx320m", "-XX:+UseSerialGC")
            .withFaultyNetwork()
            .with(
                "cluster.consensus=" + consensus,
                "cluster.snapshot_log_bytes=1048576",
                "groups.max=2",
                "memory.store_bytes=67108864",
                "memory.message_cache_bytes=8388608",
                "memory.request_bytes=16777216");
    groups = new RaftGroups(cluster);
    workload = new JobWorkload(new History(), cluster.network().stableAddresses(), "app");
    client =
        VezClient.of(cluster.network().stableAddresses(), ClientOptions.DEFAULT.withTimeout(LIMIT));
    brokers.closeLater(workload);
    brokers.closeLater(client);
  }

  /**
   * Starts the baseline on all nodes, and runs the steps under load. Fails if a job is lost or
   * duplicated, or the application sees an error.
   */
  static void run(Brokers brokers, String consensus, Consumer<MixedCluster> steps) {
    MixedCluster mixed = new MixedCluster(brokers, consensus);
    mixed.start();
    var verdict =
        mixed.workload.check(
            brokers.folder().resolve("history.txt"), () -> mixed.runUnderLoad(steps));
    System.out.println(consensus + ": " + verdict.summary());
  }

  private void start() {
    cluster.each(node -> node.withRelease(BASELINE)).start();
    NAMED_GROUPS.forEach(name -> groups.create(name, "app-" + name + "*"));
    groups.awaitWhole();
    SPARE_QUEUES.forEach(client::declareQueue);
  }

  private void runUnderLoad(Consumer<MixedCluster> steps) {
    workload.start();
    workload.awaitProgress();
    steps.accept(this);
    workload.drain(cluster.node(1).address());
    cluster.awaitAgreement();
    groups.awaitAgreement();
  }

  /** Restarts nodes with a release, one at a time. */
  void install(Release release, int... nodes) {
    for (int node : nodes) {
      cluster.node(node).stop();
      rejoin(node, release);
    }
  }

  /** Restarts a node after the logs of all groups have been truncated beyond its last entry. */
  void installAndCopySnapshots(Release release, int node) {
    Broker member = cluster.node(node);
    Attempts.until(
        "node " + node + " to install a snapshot of each group",
        LIMIT,
        () -> {
          member.stop();
          // The leader keeps its log for a node that has just stopped.
          Elapse.of(Duration.ofMillis(SnapshotSchedule.FOLLOWER_LOST_MILLIS));
          for (int i = 0; i < 20; i++) {
            SPARE_QUEUES.forEach(queue -> client.publish(Message.of(queue, new byte[500_000])));
          }
          rejoin(node, release);
          return member
                  .process()
                  .output()
                  .lines()
                  .filter(line -> line.contains("Installed a snapshot"))
                  .map(
                      line ->
                          NAMED_GROUPS.stream()
                              .filter(name -> line.contains("Group " + name))
                              .toList())
                  .distinct()
                  .count()
              == SPARE_QUEUES.size();
        });
  }

  /** Tries to roll a node back, and then starts it with the current release again. */
  void assertDowngradeRefused(int node) {
    Broker member = cluster.node(node);
    member.stop();
    UpgradeAssertions.assertStartRefused(member.withRelease(BASELINE));
    rejoin(node, CURRENT);
  }

  private void rejoin(int node, Release release) {
    cluster.node(node).withRelease(release).start();
    awaitInSync();
  }

  /** Waits as an operator does. The command fails if the digests of two replicas differ. */
  private void awaitInSync() {
    cluster.node(1).vez("cluster status --wait-in-sync 180");
    workload.awaitProgress();
  }

  /** Makes a node the leader of all groups. */
  void lead(int node) {
    List<Long> nodes = Stream.of((long) node, 1L, 2L, 3L).distinct().toList();
    NAMED_GROUPS.forEach(name -> groups.move(name, nodes));
    Attempts.until(
        "node " + node + " to lead all groups",
        LIMIT,
        () -> {
          var _ =
              groups.call(
                  ClusterAdminGrpc.getTransferLeadershipMethod(),
                  TransferLeadershipRequest.newBuilder().setNodeId(node).build());
          return allGroups().allMatch(group -> group.getLeaderNodeId() == node);
        });
    awaitInSync();
  }

  void hold(boolean isHeld) {
    var _ =
        groups.call(
            VezAdminGrpc.getSetConfigMethod(),
            SetConfigRequest.newBuilder()
                .setKey("upgrade.hold")
                .setValue(Boolean.toString(isHeld))
                .build());
  }

  void assertNewFeaturesRejected() {
    assertThat(machineVersions()).containsOnly(MachineVersion.FIRST);
    SPARE_QUEUES.forEach(queue -> UpgradeAssertions.assertNewFeaturesRejected(client, queue));
  }

  void awaitNewFeatures() {
    List<Integer> raised =
        Collections.nCopies(Cluster.VOTERS * SPARE_QUEUES.size(), MachineVersion.NEWEST);
    Attempts.until("the new machine version", LIMIT, () -> machineVersions().equals(raised));
    SPARE_QUEUES.forEach(queue -> UpgradeAssertions.assertNewFeaturesWork(client, queue));
  }

  private List<Integer> machineVersions() {
    return allGroups()
        .flatMap(group -> group.getReplicasList().stream())
        .map(GroupReplica::getMachineVersion)
        .toList();
  }

  private Stream<ClusterGroup> allGroups() {
    return Stream.concat(
        Stream.of(
            groups
                .call(ClusterAdminGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                .getGroup()),
        groups.list().stream().map(GroupInfo::getRaft));
  }
}
