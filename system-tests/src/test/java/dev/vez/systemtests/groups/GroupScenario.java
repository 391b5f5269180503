package dev.vez.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.Invocation;
import dev.vez.client.ClientOptions;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.RemoveNodeRequest;
import dev.vez.systemtests.harness.BrokerSpec;
import dev.vez.systemtests.harness.ClusterMember;
import dev.vez.systemtests.harness.RaftGroups;
import dev.vez.systemtests.harness.TestClient;
import dev.vez.systemtests.harness.TestCluster;
import dev.vez.systemtests.harness.WorkFolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A scenario on a cluster that allows Raft groups and requires API keys. */
abstract class GroupScenario {

  static final Duration LIMIT = Duration.ofMinutes(2);

  /** Long, so that a busy machine causes no elections. */
  static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(4);

  private static final String ROOT = "a-bootstrap-key-of-more-than-32-characters";

  final TestCluster cluster;
  final RaftGroups groups;
  private final WorkFolder folder;
  private final List<TestClient> clients = new ArrayList<>();

  GroupScenario(String name, String consensus, int nodes) {
    folder = WorkFolder.named(name + "-" + consensus);
    cluster =
        new TestCluster(
            BrokerSpec.in(folder.path())
                .withJvmFlags("-Xmx320m", "-XX:+UseSerialGC")
                .withSettings(
                    Map.ofEntries(
                        Map.entry("auth.bootstrap_apikey", '"' + ROOT + '"'),
                        Map.entry("cluster.consensus", '"' + consensus + '"'),
                        Map.entry(
                            "cluster.election_timeout_ms",
                            Long.toString(ELECTION_TIMEOUT.toMillis())),
                        Map.entry("cluster.snapshot_log_bytes", "4194304"),
                        Map.entry("groups.max", "8"))),
            nodes);
    groups = new RaftGroups(cluster);
  }

  /** Runs the steps on the started cluster. */
  abstract void play();

  /** Starts the cluster, plays the scenario, and checks that all replicas agree. */
  final void run() {
    try (folder;
        cluster) {
      try {
        start(cluster.members());
        play();
        groups.awaitAgreement();
        folder.passed();
      } finally {
        clients.forEach(TestClient::close);
      }
    }
  }

  /** Starts nodes, and waits until the cluster has recovered. */
  final void start(List<ClusterMember> members) {
    members.forEach(ClusterMember::start);
    members.forEach(member -> member.awaitServing(LIMIT));
    cluster.awaitWhole(LIMIT);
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
    return client(node, ROOT);
  }

  final TestClient client(int node, String key) {
    TestClient client =
        TestClient.of(
            cluster.member(node).process().address(),
            ClientOptions.DEFAULT.withApiKey(key).withTimeout(LIMIT));
    clients.add(client);
    return client;
  }

  /** Runs the command line against node 1, and expects it to succeed. */
  final void vez(String arguments) {
    Invocation result =
        Invocation.in(
            Map.of(
                "VEZ_API_KEY",
                ROOT,
                "VEZ_ADDR",
                "127.0.0.1:" + cluster.member(1).process().address().port()),
            arguments.split(" ", -1));
    assertThat(result.code()).as("vez %s: %s", arguments, result).isZero();
  }

  /** Enqueues a message with {@code fila.v1}, without retries, and returns its ID. */
  static String enqueue(TestClient client, String queue) {
    return join(client.enqueue(queue, Map.of(), ByteString.copyFromUtf8("hello")));
  }

  static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
