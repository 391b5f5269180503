package dev.vez.systemtests.groups;

import com.google.protobuf.ByteString;
import dev.vez.client.ClientOptions;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.RemoveNodeRequest;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.RaftGroups;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A scenario on a cluster that allows Raft groups and requires API keys. */
abstract class GroupScenario {

  static final Duration LIMIT = Duration.ofMinutes(2);

  /** Long, so that a busy machine causes no elections. */
  static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(4);

  final Cluster cluster;
  final RaftGroups groups;
  private final Brokers brokers;

  GroupScenario(Brokers brokers, String consensus, int nodes) {
    this.brokers = brokers;
    cluster =
        brokers
            .cluster(nodes)
            .asProcesses("-Xmx320m", "-XX:+UseSerialGC")
            .withFaultyNetwork()
            .each(Broker::withApiKey)
            .with(
                "cluster.consensus=" + consensus,
                "cluster.election_timeout_ms=" + ELECTION_TIMEOUT.toMillis(),
                "cluster.snapshot_log_bytes=4194304",
                "groups.max=8");
    groups = new RaftGroups(cluster);
  }

  /** Runs the steps on the started cluster. */
  abstract void play();

  /** Starts the cluster, plays the scenario, and checks that all replicas agree. */
  final void run() {
    recover();
    play();
    groups.awaitAgreement();
  }

  /** Starts the nodes that are down, and waits until all groups are whole. */
  final void recover() {
    cluster.start();
    groups.awaitWhole();
  }

  /** Removes a node from the cluster. */
  final void remove(int node) {
    var _ =
        groups.call(
            ClusterAdminGrpc.getRemoveNodeMethod(),
            RemoveNodeRequest.newBuilder().setNodeId(node).build());
  }

  /** Returns a client of one node that may do everything. */
  final TestClient root(int node) {
    return client(node, Broker.ROOT_KEY);
  }

  final TestClient client(int node, String key) {
    return brokers.closeLater(
        TestClient.of(
            cluster.node(node).address(),
            ClientOptions.DEFAULT.withApiKey(key).withTimeout(LIMIT)));
  }

  /** Enqueues a message with {@code fila.v1}, without retries, and returns its ID. */
  static String enqueue(TestClient client, String queue) {
    return join(client.enqueue(queue, Map.of(), ByteString.copyFromUtf8("hello")));
  }

  static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
