package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;

import com.google.protobuf.ByteString;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.VezException;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import dev.vez.systemtests.harness.WireTap;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three nodes in this process, whose connections to each other are recorded. */
final class TappedCluster implements AutoCloseable {

  static final int NODES = 3;

  private static final long WHOLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Path folder;
  private final List<String> settings;
  private final Map<Integer, VezServer> servers = new TreeMap<>();
  private final List<Integer> clientPorts = new ArrayList<>();
  private final List<Integer> consensusPorts = new ArrayList<>();
  private final List<WireTap> consensusTaps = new ArrayList<>();

  private boolean hasQueue;

  /**
   * @param settings settings of all nodes
   */
  TappedCluster(Path folder, String... settings) {
    this.folder = folder;
    this.settings = List.of(settings);
    for (int node = 1; node <= NODES; node++) {
      clientPorts.add(LoopbackPorts.free());
      consensusPorts.add(LoopbackPorts.free());
      consensusTaps.add(WireTap.before(consensusPorts.getLast()));
    }
  }

  /** Starts or restarts a node with additional settings. Blocks until it serves calls. */
  void start(int node, String... more) {
    stop(node);
    String[] all =
        Stream.of(
                List.of(
                    "server.listen_addr=127.0.0.1:" + clientPorts.get(node - 1),
                    "cluster.enabled=true",
                    "cluster.node_id=" + node,
                    "cluster.peers=" + (node == 1 ? "" : consensusTaps.getFirst().address()),
                    "cluster.bind_addr=127.0.0.1:" + consensusPorts.get(node - 1),
                    "cluster.advertise_addr=" + consensusTaps.get(node - 1).address()),
                settings,
                Arrays.asList(more))
            .flatMap(List::stream)
            .toArray(String[]::new);
    servers.put(node, VezServer.start(TestConfig.with(folder.resolve("node-" + node), all)));
  }

  /** Stops a node if it runs. */
  void stop(int node) {
    VezServer running = servers.remove(node);
    if (running != null) {
      running.close();
    }
  }

  /** Connects to a node directly. */
  TestClient client(int node) {
    return TestClient.of(new BrokerAddress("127.0.0.1", clientPorts.get(node - 1)));
  }

  /** Sends a message to the queue {@code orders} through each node, and creates the queue first. */
  void enqueueAtEachNode(String payload) {
    for (int node = 1; node <= NODES; node++) {
      try (TestClient client = client(node)) {
        if (!hasQueue) {
          repeat(() -> client.createQueue(NewQueue.named("orders")));
          hasQueue = true;
        }
        repeat(() -> client.enqueue("orders", Map.of(), ByteString.copyFromUtf8(payload)));
      }
    }
  }

  /** Leaderships may still move after a start, and the outcome of a call is then unknown. */
  private static void repeat(Supplier<CompletionStage<?>> call) {
    long start = System.nanoTime();
    while (true) {
      try {
        join(call.get());
        return;
      } catch (CompletionException failure) {
        if (failure.getCause() instanceof VezException known
            && known.code() == VezException.Code.ALREADY_EXISTS) {
          return;
        }
        if (System.nanoTime() - start > WHOLE_NANOS_MAX) {
          throw failure;
        }
      }
    }
  }

  /**
   * Waits until every node shows that all nodes are voters, and have applied what any of them had
   * applied when this call started. More entries may follow meanwhile.
   */
  void awaitWhole() {
    long start = System.nanoTime();
    AtomicLong wanted = new AtomicLong();
    for (int node = 1; node <= NODES; node++) {
      while (true) {
        String problem = problemAt(node, wanted);
        if (problem.isEmpty()) {
          break;
        }
        if (System.nanoTime() - start > WHOLE_NANOS_MAX) {
          throw new AssertionError("Node " + node + ": " + problem);
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  /**
   * Returns why the cluster is not whole according to a node; empty if it is.
   *
   * @param wanted the index that all replicas must have applied, set by the first answer
   */
  private String problemAt(int node, AtomicLong wanted) {
    try (TestClient client = client(node)) {
      ClusterGroup group =
          join(client.call(
                  ClusterAdminGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance()))
              .getGroup();
      return isWhole(group, wanted) ? "" : group + ", expected index " + wanted;
    } catch (CompletionException notYet) {
      return notYet.toString();
    }
  }

  private static boolean isWhole(ClusterGroup group, AtomicLong wanted) {
    LongSummaryStatistics applied =
        group.getReplicasList().stream()
            .mapToLong(GroupReplica::getAppliedIndex)
            .summaryStatistics();
    if (applied.getCount() != NODES
        || group.getLeaderNodeId() == 0
        || group.getVotersCount() != NODES) {
      return false;
    }
    wanted.compareAndSet(0, applied.getMax());
    return applied.getMin() >= wanted.get();
  }

  /** Returns what nodes have sent to each other since the last call. */
  String takeTraffic() {
    return consensusTaps.stream().map(WireTap::take).collect(Collectors.joining());
  }

  @Override
  public void close() {
    List.copyOf(servers.keySet()).reversed().forEach(this::stop);
    consensusTaps.forEach(WireTap::close);
  }
}
