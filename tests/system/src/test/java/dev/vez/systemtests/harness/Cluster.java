package dev.vez.systemtests.harness;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The nodes of a cluster. Get one from {@link Brokers}. Not thread-safe. */
public final class Cluster {

  /** The default number of voters of a Raft group. */
  public static final int VOTERS = 3;

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

  private final Brokers owner;
  private final List<Broker> nodes = new ArrayList<>();
  private @Nullable FaultyNetwork network;

  Cluster(Brokers owner, Path folder, int size) {
    this.owner = owner;
    String secret = GeneratedSecret.create();
    for (int id = 1; id <= size; id++) {
      Broker node = owner.closeLater(new Broker(folder.resolve("node-" + id), folder));
      node.configureAsNode(id);
      node.with("cluster.secret=" + secret);
      nodes.add(node);
    }
    others(1).forEach(node -> node.with("cluster.peers=" + node(1).consensusAddress()));
  }

  /** Adds or replaces settings of all nodes; see {@link Broker#with}. */
  public Cluster with(String... settings) {
    return each(node -> node.with(settings));
  }

  /** Configures all nodes, for example with {@code Broker::withTls}. */
  public Cluster each(Consumer<Broker> configuration) {
    nodes.forEach(configuration);
    return this;
  }

  /** Runs each node as a process; see {@link Broker#asProcess}. */
  public Cluster asProcesses(String... jvmFlags) {
    return each(node -> node.asProcess(jvmFlags));
  }

  /** Connects the nodes through a {@link #network}. Call {@link #asProcesses} first. */
  public Cluster withFaultyNetwork() {
    FaultyNetwork proxies = owner.closeLater(new FaultyNetwork(nodes.size()));
    network = proxies;
    others(1).forEach(node -> node.with("cluster.peers=" + proxies.consensusAddress(1)));
    return each(node -> node.connectTo(proxies));
  }

  /** Lets a node with an empty data folder join through any other node, even if it is node 1. */
  public void joinThroughOthers(Broker joining) {
    FaultyNetwork proxies = network;
    joining.with(
        others(joining.node()).stream()
            .map(
                it -> proxies == null ? it.consensusAddress() : proxies.consensusAddress(it.node()))
            .collect(Collectors.joining(",", "cluster.peers=", "")));
  }

  /**
   * Starts all nodes that are down, and waits until the cluster {@linkplain #awaitWhole is whole}.
   */
  public Cluster start() {
    List<Broker> down = nodes.stream().filter(node -> !node.isUp()).toList();
    down.forEach(Broker::launch);
    down.forEach(Broker::awaitServing);
    awaitWhole();
    return this;
  }

  public FaultyNetwork network() {
    return Objects.requireNonNull(network, "the cluster has no faulty network");
  }

  /** All nodes, ordered by ID. */
  public List<Broker> nodes() {
    return nodes;
  }

  /** Returns the node with this ID. */
  public Broker node(int id) {
    return nodes.get(id - 1);
  }

  /** Returns all nodes except the one with this ID. */
  public List<Broker> others(int id) {
    return nodes.stream().filter(each -> each.node() != id).toList();
  }

  /** Returns a new client that knows all nodes. The caller must close it. */
  public TestClient connect() {
    return TestClient.of(nodes.stream().map(Broker::address).toList(), node(1).options());
  }

  /** Returns the cluster's status according to a node; empty if the node does not respond. */
  public Optional<GetStatusResponse> statusAt(Broker node) {
    if (!node.isUp()) {
      return Optional.empty();
    }
    try (TestClient client = TestClient.of(node.address(), node.options())) {
      return Optional.of(
          client
              .call(
                  ClusterAdminGrpc.getGetStatusMethod(),
                  GetStatusRequest.getDefaultInstance(),
                  PROBE_TIMEOUT)
              .toCompletableFuture()
              .join());
    } catch (CompletionException silent) {
      return Optional.empty();
    }
  }

  /** Returns the ID of the leader according to the first node that knows one, or else 0. */
  public int leader() {
    for (Broker node : nodes) {
      int leader = statusAt(node).map(Cluster::leaderIn).orElse(0);
      if (leader != 0) {
        return leader;
      }
    }
    return 0;
  }

  /** Waits until a node knows a leader that is up, and returns that leader. */
  public Broker awaitLeader() {
    Broker asked = nodes.stream().filter(Broker::isUp).findFirst().orElseThrow();
    GetStatusResponse status =
        awaitStatus(asked, "a leader", it -> leaderIn(it) != 0 && node(leaderIn(it)).isUp());
    return node(leaderIn(status));
  }

  private static int leaderIn(GetStatusResponse status) {
    return Math.toIntExact(status.getGroup().getLeaderNodeId());
  }

  /** Waits until all nodes report a leader, and that every node is reachable and has joined. */
  public void awaitWhole() {
    nodes.forEach(node -> awaitStatus(node, "the cluster to be whole", this::isWhole));
  }

  private boolean isWhole(GetStatusResponse status) {
    int voters = Math.max(VOTERS, status.getGroup().getWantedVoters());
    return status.getNodesCount() == nodes.size()
        && status.getNodesList().stream()
            .allMatch(node -> node.getReachable() && !node.getJoining())
        && status.getGroup().getVotersCount() == Math.min(voters, nodes.size())
        && leaderIn(status) != 0;
  }

  /**
   * Waits until all replicas have the same state at the same index.
   *
   * @throws AssertionError if two replicas differ at the same index
   */
  public void awaitAgreement() {
    for (Broker node : nodes) {
      awaitStatus(node, "the replicas to agree", this::replicasAgree);
    }
  }

  /** Whether {@link #awaitWhole} and {@link #awaitAgreement} would return at once. */
  public boolean isInSync() {
    return nodes.stream()
        .allMatch(
            node -> statusAt(node).filter(this::isWhole).filter(this::replicasAgree).isPresent());
  }

  private boolean replicasAgree(GetStatusResponse status) {
    return agree(status.getGroup().getReplicasList(), nodes.size());
  }

  /** Whether this many replicas are at the same index. Fails if their states differ there. */
  static boolean agree(List<GroupReplica> replicas, int count) {
    Map<Long, String> digests = new HashMap<>();
    for (GroupReplica replica : replicas) {
      String other = digests.putIfAbsent(replica.getAppliedIndex(), replica.getDigest());
      if (other != null && !other.equals(replica.getDigest())) {
        throw new AssertionError("Two nodes have different states: " + replicas);
      }
    }
    return replicas.size() == count && digests.size() == 1;
  }

  /** Polls a node until its status meets a condition, and returns that status. */
  public GetStatusResponse awaitStatus(
      Broker node, String what, Predicate<GetStatusResponse> wanted) {
    var last = new AtomicReference<Optional<GetStatusResponse>>(Optional.empty());
    try {
      Attempts.until(
          what,
          Broker.LIMIT,
          () -> last.updateAndGet(_ -> statusAt(node)).filter(wanted).isPresent());
    } catch (AssertionError failure) {
      throw new AssertionError(
          "%s; node %d reports %s".formatted(failure.getMessage(), node.node(), last), failure);
    }
    return Objects.requireNonNull(last.get()).orElseThrow();
  }
}
