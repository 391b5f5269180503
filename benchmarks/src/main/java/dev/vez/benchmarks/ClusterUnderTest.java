package dev.vez.benchmarks;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.VezClient;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.RemoveNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A cluster of brokers, three by default, each in its own process. */
public final class ClusterUnderTest implements AutoCloseable {

  public static final int NODES = 3;

  private static final String SECRET = GeneratedSecret.create();

  /** Long enough to copy a deep queue to a new node. */
  private static final long WHOLE_SECONDS_MAX = 900;

  private static final long LOOK_MILLIS = 25;

  /**
   * Maximum number of log entries by which a replica may be behind to count as caught up during
   * writes.
   */
  private static final long LAG_MAX = 500;

  /**
   * How the nodes run.
   *
   * @param heap value of {@code -Xmx}
   * @param roundTrip added to every exchange between two nodes
   * @param sections further configuration
   * @param nodes number of nodes
   * @param jvmOptions further options of the JVMs
   */
  public record Setup(
      String heap, Duration roundTrip, String sections, int nodes, List<String> jvmOptions) {

    /** Like small servers. Three brokers and the clients share the machine. */
    public static final Setup DEFAULT = new Setup("512m", Duration.ZERO, "");

    /** Three nodes. */
    public Setup(String heap, Duration roundTrip, String sections) {
      this(heap, roundTrip, sections, NODES, List.of());
    }
  }

  private final List<SlowLink> links = new ArrayList<>();
  private final List<BrokerUnderTest> nodes = new ArrayList<>();
  private final List<VezClient> clients = new ArrayList<>();

  private ClusterUnderTest() {}

  /**
   * Starts a cluster and waits until all nodes are ready.
   *
   * @param consensus value of {@code cluster.consensus}
   */
  public static ClusterUnderTest start(Path folder, String consensus)
      throws IOException, InterruptedException {
    return start(folder, consensus, Setup.DEFAULT);
  }

  /** The same, with another setup. */
  public static ClusterUnderTest start(Path folder, String consensus, Setup setup)
      throws IOException, InterruptedException {
    return start(folder, consensus, setup, _ -> {});
  }

  /**
   * The same, with data from before the cluster grew.
   *
   * @param fill gets a client of the first node before the others join
   */
  public static ClusterUnderTest start(
      Path folder, String consensus, Setup setup, Consumer<VezClient> fill)
      throws IOException, InterruptedException {
    ClusterUnderTest cluster = new ClusterUnderTest();
    try {
      int first = 0;
      for (int node = 1; node <= setup.nodes(); node++) {
        int port = LoopbackPorts.free();
        int bound = LoopbackPorts.free();
        int advertised = bound;
        if (setup.roundTrip().isPositive()) {
          cluster.links.add(new SlowLink(bound, setup.roundTrip()));
          advertised = cluster.links.getLast().port();
        }
        first = node == 1 ? advertised : first;
        BrokerUnderTest broker =
            new BrokerUnderTest(
                Files.createDirectory(folder.resolve("node-" + node)),
                Stream.concat(Stream.of("-Xmx" + setup.heap()), setup.jvmOptions().stream())
                    .toList(),
                port,
                """
                [cluster]
                enabled = true
                node_id = %d
                bind_addr = "127.0.0.1:%d"
                advertise_addr = "127.0.0.1:%d"
                secret = "%s"
                consensus = "%s"
                peers = [%s]
                %s
                """
                    .formatted(
                        node,
                        bound,
                        advertised,
                        SECRET,
                        consensus,
                        node == 1 ? "" : "\"127.0.0.1:" + first + "\"",
                        setup.sections()));
        cluster.nodes.add(broker);
        if (node == 1) {
          broker.start();
        } else {
          broker.launch(); // It answers no calls until it has copied the data.
        }
        cluster.clients.add(VezClient.of(new BrokerAddress("127.0.0.1", port)));
        int started = node;
        awaitStatus(
            "node " + node + " to join",
            cluster.client(1),
            status -> hasMembers(status.getGroup(), started));
        if (node == 1) {
          fill.accept(cluster.client(1));
        }
      }
      cluster.awaitWhole();
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /**
   * Returns a node.
   *
   * @param node node ID, 1 to 3
   */
  public BrokerUnderTest node(int node) {
    return nodes.get(node - 1);
  }

  /**
   * Returns the client of a node. Every call returns the same one.
   *
   * @param node node ID, 1 to 3
   */
  public VezClient client(int node) {
    return clients.get(node - 1);
  }

  /** Returns a new client that knows all nodes, as an application does. */
  public VezClient connect() {
    return VezClient.of(
        nodes.stream().map(node -> new BrokerAddress("127.0.0.1", node.port())).toList(),
        ClientOptions.DEFAULT);
  }

  /** Returns the leader, while all nodes are running. */
  public int leader() {
    return Math.toIntExact(status(1).getGroup().getLeaderNodeId());
  }

  /**
   * Kills a node, removes it from the cluster, and starts it with an empty data folder.
   *
   * @param node 2 or 3, because node 1 knows no peers
   */
  public void replace(int node) throws IOException, InterruptedException {
    node(node).kill();
    RawCalls.call(
            client(1),
            ClusterAdminGrpc.getRemoveNodeMethod(),
            RemoveNodeRequest.newBuilder().setNodeId(node).build())
        .join();
    node(node).deleteData();
    node(node).launch();
  }

  /** Returns another node than the given one. */
  public static int other(int node) {
    return node % NODES + 1;
  }

  /** Returns the cluster status as seen by a running node. */
  public GetStatusResponse status(int node) {
    return status(client(node));
  }

  private static GetStatusResponse status(VezClient client) {
    return RawCalls.call(
            client, ClusterAdminGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
        .join();
  }

  /** Returns the leader of a queue as seen by a running node. */
  public int leaderOf(String queue, int asked) {
    return Math.toIntExact(
        RawCalls.call(
                client(asked),
                FilaAdminGrpc.getGetStatsMethod(),
                GetStatsRequest.newBuilder().setQueue(queue).build())
            .join()
            .getLeaderNodeId());
  }

  /** The current term. Its increase is the number of elections. */
  public long term() {
    return status(1).getGroup().getTerm();
  }

  /** CPU time of all nodes in nanoseconds, with a resolution of 10 ms each. */
  public long processorNanos() {
    return nodes.stream().mapToLong(BrokerUnderTest::processorNanos).sum();
  }

  /** Waits until all nodes are reachable and have caught up. */
  public void awaitWhole() throws InterruptedException {
    await("all nodes to be reachable and to catch up", this::isWhole);
  }

  /**
   * Waits until all replicas have applied the same entries. Only useful if nothing is written.
   * Before that, the cluster may not be able to lose a node without an interruption.
   */
  public void awaitLevel() throws InterruptedException {
    await("all replicas to apply the same entries", () -> isWhole() && isLevel());
  }

  private boolean isLevel() {
    // Compares applied indexes only, because the library may have committed internal entries after
    // them.
    return status(1).getGroup().getReplicasList().stream()
            .map(GroupReplica::getAppliedIndex)
            .distinct()
            .count()
        == 1;
  }

  /** Waits until the status reported by a node meets a condition, and returns that status. */
  public static GetStatusResponse awaitStatus(
      String what, VezClient node, Predicate<GetStatusResponse> condition)
      throws InterruptedException {
    AtomicReference<GetStatusResponse> last = new AtomicReference<>();
    await(
        what,
        () -> {
          try {
            GetStatusResponse status = status(node);
            last.set(status);
            return condition.test(status);
          } catch (CompletionException notNow) {
            return false;
          }
        });
    return last.get();
  }

  /** Polls a condition until it is true. */
  public static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WHOLE_SECONDS_MAX);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("Waited " + WHOLE_SECONDS_MAX + " s for " + what);
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }

  private boolean isWhole() {
    for (int node = 1; node <= nodes.size(); node++) {
      try {
        if (!isWhole(status(node), nodes.size())) {
          return false;
        }
      } catch (CompletionException notYet) {
        return false;
      }
    }
    return true;
  }

  /** Whether a status shows all nodes as reachable and caught up. */
  public static boolean isWhole(GetStatusResponse status) {
    return isWhole(status, NODES);
  }

  private static boolean isWhole(GetStatusResponse status, int size) {
    return status.getNodesCount() == size
        && status.getNodesList().stream()
            .allMatch(node -> node.getReachable() && !node.getJoining())
        && isWhole(status.getGroup(), size);
  }

  private static boolean isWhole(ClusterGroup group, int size) {
    // Not the committed index, which includes the library's internal entries.
    long applied =
        group.getReplicasList().stream().mapToLong(GroupReplica::getAppliedIndex).max().orElse(0);
    return group.getLeaderNodeId() != 0
        && hasMembers(group, size)
        && group.getReplicasCount() == size
        && group.getReplicasList().stream()
            .allMatch(replica -> replica.getAppliedIndex() >= applied - LAG_MAX);
  }

  private static boolean hasMembers(ClusterGroup group, int size) {
    return group.getVotersCount() >= Math.min(size, NODES)
        && group.getVotersCount() + group.getLearnersCount() == size;
  }

  @Override
  public void close() {
    clients.forEach(VezClient::close);
    for (BrokerUnderTest node : nodes) {
      node.abandon();
    }
    links.forEach(SlowLink::close);
  }
}
