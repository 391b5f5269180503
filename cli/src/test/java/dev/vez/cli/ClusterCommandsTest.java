package dev.vez.cli;

import static dev.vez.cli.Invocation.printed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.ports.peers.ReservedPorts;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.ClusterNode;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
final class ClusterCommandsTest {

  @AutoClose private final CannedBroker broker = new CannedBroker();

  @Test
  void shouldSayThatANodeAloneHasNoCluster() {
    broker.clusterStatuses.add(clusterOf(1));
    broker.failure = Status.UNIMPLEMENTED;

    assertThat(vez("cluster", "status"))
        .isEqualTo(
            new Invocation(
                1,
                "",
                "Error: the broker at "
                    + broker.address()
                    + " does not support this call; cluster commands require cluster.enabled, and other commands may need a newer broker\n"));
  }

  @Test
  void shouldWaitUntilAllReplicasHaveCaughtUp() {
    broker.clusterStatuses.add(synced(100, 100, 40));
    // Entries committed in the meantime do not count.
    broker.clusterStatuses.add(synced(190, 190, 100));

    Invocation waited = vez("cluster", "status", "--wait-in-sync", "30", "--output", "json");

    assertThat(waited.code()).isZero();
    assertThat(waited.out()).contains("\"applied_index\":\"190\"").doesNotContain(":\"40\"");
  }

  /** The consensus library commits entries of its own, which no replica applies. */
  @Test
  void shouldNotWaitForEntriesThatAreNeverApplied() {
    broker.clusterStatuses.add(synced(105, 100, 100));

    assertThat(vez("cluster", "status", "--wait-in-sync", "30").code()).isZero();
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("clustersThatAreNotInSync")
  void shouldFailIfAReplicaDoesNotCatchUpInTime(GetStatusResponse status, String reason) {
    assertThat(notInSync(status)).isEqualTo(reason);
  }

  static List<Arguments> clustersThatAreNotInSync() {
    GetStatusResponse isBehind = synced(100, 100, 40);
    GetStatusResponse isDown =
        isBehind.toBuilder()
            .setNodes(1, isBehind.getNodes(1).toBuilder().setReachable(false))
            .setGroup(synced(100, 100).getGroup())
            .build();
    GetStatusResponse hasNoReplica =
        isBehind.toBuilder().setGroup(isBehind.getGroup().toBuilder().removeReplicas(1)).build();
    GetStatusResponse hasSilentLeader =
        isBehind.toBuilder().setGroup(isBehind.getGroup().toBuilder().removeReplicas(0)).build();
    GetStatusResponse hasNoLeader =
        isBehind.toBuilder()
            .setGroup(synced(100, 100).getGroup().toBuilder().setLeaderNodeId(0))
            .build();
    // A node has joined again after it has lost its data.
    GetStatusResponse.Builder lacksANode = synced(100, 100, 100).toBuilder();
    lacksANode.getGroupBuilder().setWantedVoters(3);
    return List.of(
        Arguments.of(isBehind, "node 2 has applied 40 of 100 entries"),
        Arguments.of(isDown, "node 2 is down; there are 1 of 2 replicas"),
        Arguments.of(hasNoReplica, "node 2 has applied 0 of 100 entries"),
        Arguments.of(hasNoLeader, "there is no leader"),
        Arguments.of(hasSilentLeader, "the leader does not answer: node 1"),
        Arguments.of(lacksANode.build(), "there are 2 of 3 voters"));
  }

  @Test
  void shouldShowNodesThatCopyASnapshotOrWaitForOne() {
    GetStatusResponse.Builder status = synced(100, 100, 100, 100).toBuilder();
    status
        .getNodesBuilder(1)
        .setJoining(true)
        .getSnapshotCopyBuilder()
        .setCopiedBytes(1_200_000_000)
        .setTotalBytes(3_700_000_000L)
        .setBytesPerSecond(100_000_000);
    status.getNodesBuilder(2).setJoining(true);
    broker.clusterStatuses.add(status.build());
    String progress = "copying a snapshot: 1,200 of 3,700 MB at 100.0 MB/s, 25 s left";

    assertThat(vez("cluster", "status").out())
        .containsPattern("1 +up .*\n +2 +copying .*\n +3 +joining ")
        .endsWith("\nNode 2 is " + progress + "\n");
    assertThat(notInSync(status.build()))
        .isEqualTo("node 2 is " + progress + "; node 3 is joining");
  }

  @Test
  void shouldFailAtOnceIfReplicasHaveDiverged() {
    GetStatusResponse.Builder status = synced(100, 100, 100, 40).toBuilder();
    status.getGroupBuilder().addDivergedNodes(2);
    broker.clusterStatuses.add(status.build());

    for (Invocation run :
        List.of(
            vez("cluster", "status"),
            vez("cluster", "status", "--output", "json"),
            vez("cluster", "status", "--wait-in-sync", "3600"))) {
      assertThat(run.code()).isEqualTo(1);
      assertThat(run.out()).contains("c-1");
      assertThat(run.err()).startsWith("Error: the replicas have diverged: nodes [2] ");
    }
  }

  @Test
  void shouldWaitForEveryGroup() {
    GetStatusResponse.Builder status = synced(9, 9, 9, 9).toBuilder();
    status.getGroupBuilder().setWantedVoters(3);
    broker.groups.add(group(1, "level", 5, 5, 5).build());
    broker.groups.add(group(2, "behind", 70, 70, 40).build());
    broker.groups.add(group(3, "moving", 5, 5, 5).addLeavingNodes(4).build());
    broker.groups.add(group(4, "small", 5).build());
    broker.groups.add(group(5, "lost", 5, 5, 5).setHasLeader(false).clearRaft().build());

    assertThat(notInSync(status.build()).split("; ", -1))
        .containsExactly(
            "group behind: node 3 has applied 40 of 70 entries",
            "group moving: nodes [4] are still leaving",
            "group small: it has 1 of 3 nodes (is groups.max set on all nodes?)",
            "group lost: there is no leader");
    assertThat(vez("cluster", "status").out())
        .containsPattern("1:70,2:70,3:40 .* behind\n")
        .contains("Group moving is moving to nodes 1,2,3");
  }

  @Test
  void shouldNameTheGroupThatHasDiverged() {
    broker.clusterStatuses.add(synced(9, 9, 9, 9));
    assertThat(vez("cluster", "status").out()).doesNotContainIgnoringCase("group");
    GroupInfo.Builder billing = group(1, "billing", 5, 5, 5);
    billing.getRaftBuilder().addDivergedNodes(2);
    broker.groups.add(billing.build());

    assertThat(vez("cluster", "status").err()).contains("nodes [2] of group billing differ");
  }

  private static GroupInfo.Builder group(int number, String name, long... applied) {
    ClusterGroup raft = synced(applied[0], applied).getGroup();
    return GroupInfo.newBuilder()
        .setNumber(number)
        .setName(name)
        .setHasLeader(true)
        .addAllNodes(raft.getVotersList())
        .setRaft(raft);
  }

  /** Such as a node that was just restarted. */
  @Test
  void shouldWaitForABrokerThatDoesNotAnswerYet() throws IOException {
    CompletableFuture<Invocation> waiting;
    int port = ReservedPorts.reserve();
    try (ServerSocket restarting = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      waiting =
          CompletableFuture.supplyAsync(
              () ->
                  Invocation.of(
                      "cluster", "status", "--addr", "localhost:" + port, "--wait-in-sync", "60"));
      restarting.accept().close();
    }

    try (CannedBroker _ = new CannedBroker(port, synced(100, 100, 100))) {
      assertThat(waiting.join().code()).isZero();
    }
  }

  private String notInSync(GetStatusResponse status) {
    broker.clusterStatuses.clear();
    broker.clusterStatuses.add(status);
    Invocation waited = vez("cluster", "status", "--wait-in-sync", "1");
    assertThat(waited.code()).isEqualTo(1);
    assertThat(waited.out()).isEmpty();
    String before = "Error: the cluster is not in sync after 1 s: ";
    assertThat(waited.err()).startsWith(before);
    return waited.err().substring(before.length()).strip();
  }

  /** A cluster whose first node is the leader. */
  private static GetStatusResponse synced(long committed, long... applied) {
    GetStatusResponse status = clusterOf(LongStream.rangeClosed(1, applied.length).toArray());
    ClusterGroup.Builder group =
        status.getGroup().toBuilder().setLeaderNodeId(1).setCommittedIndex(committed);
    for (int i = 0; i < applied.length; i++) {
      group.addReplicas(
          GroupReplica.newBuilder().setNodeId(i + 1L).setAppliedIndex(applied[i]).setDigest("d"));
    }
    return status.toBuilder().setGroup(group).build();
  }

  @Test
  void shouldTransferTheLeadership() {
    assertThat(vez("cluster", "transfer", "3")).isEqualTo(printed("Node 3 is the leader\n"));
    assertThat(broker.requests)
        .containsExactly(TransferLeadershipRequest.newBuilder().setNodeId(3).build());
  }

  @Test
  void shouldCreateASecretWithoutABroker() {
    Invocation created = Invocation.of("cluster", "secret");

    assertThat(created.code()).isZero();
    assertThat(GeneratedSecret.parse(created.out().strip())).isNotNull();
  }

  private static GetStatusResponse clusterOf(long... nodes) {
    GetStatusResponse.Builder status = GetStatusResponse.newBuilder().setClusterId("c-1");
    LongStream.of(nodes)
        .mapToObj(
            node ->
                ClusterNode.newBuilder()
                    .setNodeId(node)
                    .setAddress("n" + node + ":5556")
                    .setClientAddress("n" + node + ":5555")
                    .setVoter(true)
                    .setReachable(true))
        .forEach(status::addNodes);
    return status
        .setGroup(ClusterGroup.newBuilder().addAllVoters(LongStream.of(nodes).boxed().toList()))
        .build();
  }

  private Invocation vez(String... args) {
    return broker.vez(args);
  }
}
