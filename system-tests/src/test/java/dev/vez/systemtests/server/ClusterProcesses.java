package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.repeated;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs the three nodes of a test cluster in their own processes on this machine. */
abstract class ClusterProcesses {

  private static final String SECRET = GeneratedSecret.create();

  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

  /** The latest process of each node. */
  final Map<Integer, ServerProcess> nodes = new LinkedHashMap<>();

  @TempDir private Path folder;

  private final Map<Integer, Integer> clientPorts = new LinkedHashMap<>();
  private final Map<Integer, Integer> consensusPorts = new LinkedHashMap<>();

  @AfterEach
  void stop() {
    for (ServerProcess node : nodes.values()) {
      node.close();
    }
  }

  /**
   * Starts or restarts a node without waiting until it accepts calls. The first node forms the
   * cluster, the others join it.
   *
   * @param more further settings, for example {@code cluster.learner=true}
   */
  void start(int node, String consensus, String... more) throws IOException {
    Path data = Files.createDirectories(folderOf(node));
    List<String> settings = new ArrayList<>();
    settings.add("cluster.enabled=true");
    settings.add("cluster.node_id=" + node);
    settings.add("cluster.consensus=" + consensus);
    settings.add("cluster.bind_addr=127.0.0.1:" + port(consensusPorts, node));
    if (node > 1) {
      settings.add("cluster.peers=127.0.0.1:" + port(consensusPorts, 1));
    }
    settings.addAll(List.of(more));
    Path file = folder.resolve("vez.toml");
    Files.writeString(file, "cluster.secret = \"" + SECRET + "\"\n");
    String[] flags =
        Stream.concat(
                Stream.of("--config", file.toString()),
                settings.stream().flatMap(each -> Stream.of("--set", each)))
            .toArray(String[]::new);
    nodes.put(node, ServerProcess.startOn(data, port(clientPorts, node), flags));
  }

  /** Starts or restarts all nodes at the same time, and waits until they accept calls. */
  void startAll(String consensus) throws IOException, InterruptedException {
    for (int node = 1; node <= 3; node++) {
      start(node, consensus);
    }
    for (int node = 1; node <= 3; node++) {
      node(node).awaitPort();
    }
  }

  /** Starts a standalone broker with the data folder of a node, and waits until it serves. */
  void startAlone(int node) throws IOException, InterruptedException {
    Path data = Files.createDirectories(folderOf(node));
    nodes.put(node, ServerProcess.startOn(data, port(clientPorts, node)));
    node(node).awaitPort();
  }

  /** Data folder of a node. */
  Path folderOf(int node) {
    return folder.resolve("node-" + node);
  }

  ServerProcess node(int node) {
    return Objects.requireNonNull(nodes.get(node));
  }

  /** Client address of a node, for the command line. */
  String addressOf(int node) {
    return "http://127.0.0.1:" + port(clientPorts, node);
  }

  /** Returns a client that knows several nodes, which need not have been started. */
  TestClient client(int... some) {
    return TestClient.of(
        Arrays.stream(some)
            .mapToObj(node -> new BrokerAddress("127.0.0.1", port(clientPorts, node)))
            .toList(),
        ClientOptions.DEFAULT);
  }

  /** Health status of a node, as a load balancer sees it. */
  ServingStatus health(int node) {
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                "127.0.0.1:" + port(clientPorts, node), InsecureChannelCredentials.create())
            .build();
    try {
      return HealthGrpc.newBlockingStub(channel)
          .check(HealthCheckRequest.getDefaultInstance())
          .getStatus();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Polls the status of a node until the condition holds, and returns it. */
  GetStatusResponse awaitStatus(int node, Predicate<GetStatusResponse> wanted)
      throws InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    try (TestClient client = client(node)) {
      while (true) {
        GetStatusResponse status =
            repeated(
                () ->
                    client.call(
                        ClusterAdminGrpc.getGetStatusMethod(),
                        GetStatusRequest.getDefaultInstance()));
        if (wanted.test(status)) {
          return status;
        }
        if (System.nanoTime() - end > 0) {
          throw new AssertionError("Expected another cluster than " + status);
        }
        TimeUnit.MILLISECONDS.sleep(200);
      }
    }
  }

  /** Whether there is a leader and all nodes are voters. */
  static boolean hasAllNodes(GetStatusResponse status) {
    return status.getNodesCount() == 3
        && status.getGroup().getVotersCount() == 3
        && status.getGroup().getLeaderNodeId() != 0;
  }

  private static int port(Map<Integer, Integer> ports, int node) {
    return ports.computeIfAbsent(node, _ -> LoopbackPorts.free());
  }
}
