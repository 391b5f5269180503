package dev.vez.systemtests.harness;

import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** A cluster of processes, connected by a {@link FaultyNetwork}. Not thread-safe. */
public final class TestCluster implements AutoCloseable {

  /** Number of nodes, unless a test asks for more. */
  public static final int NODES = 3;

  private static final Duration POLL = Duration.ofMillis(100);

  private final FaultyNetwork network;
  private final List<ClusterMember> members = new ArrayList<>();

  /**
   * @param spec flags and settings shared by all nodes
   */
  public TestCluster(BrokerSpec spec) {
    this(spec, NODES);
  }

  /** Prepares nodes 1 to {@code nodes}, of which there must be at least three. */
  public TestCluster(BrokerSpec spec, int nodes) {
    network = new FaultyNetwork(nodes);
    for (int node = 1; node <= nodes; node++) {
      members.add(new ClusterMember(node, network, spec, peersOf(node, 1)));
    }
  }

  /** The network between the nodes. */
  public FaultyNetwork network() {
    return network;
  }

  /** All nodes, by node ID. */
  public List<ClusterMember> members() {
    return members;
  }

  /** Returns the node with this ID. */
  public ClusterMember member(int node) {
    return members.get(node - 1);
  }

  /** Returns all nodes except this one. */
  public List<ClusterMember> others(int node) {
    return members.stream().filter(each -> each.node() != node).toList();
  }

  /** Addresses through which a node can join, as seen by that node. */
  public List<String> addressesOfOthers(int node) {
    return others(node).stream().map(each -> network.consensusAddress(each.node())).toList();
  }

  private List<String> peersOf(int node, int first) {
    return node == first ? List.of() : List.of(network.consensusAddress(first));
  }

  /** Returns the cluster status reported by a node, or empty if the node does not respond. */
  public Optional<GetStatusResponse> statusAt(ClusterMember member) {
    if (!member.isUp()) {
      return Optional.empty();
    }
    try (TestClient client = TestClient.of(member.process().address(), member.process().probe())) {
      return Optional.of(
          client
              .call(ClusterAdminGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
              .toCompletableFuture()
              .join());
    } catch (CompletionException silent) {
      return Optional.empty();
    }
  }

  /** Returns the leader as reported by any node, or 0 if unknown. */
  public int leader() {
    for (ClusterMember member : members) {
      Optional<GetStatusResponse> status = statusAt(member);
      long leader = status.map(each -> each.getGroup().getLeaderNodeId()).orElse(0L);
      if (leader != 0) {
        return Math.toIntExact(leader);
      }
    }
    return 0;
  }

  /**
   * Waits until all nodes report that every node is reachable and has joined, and that there is a
   * leader.
   *
   * @throws AssertionError if this takes longer than {@code limit}
   */
  public void awaitWhole(Duration limit) {
    awaitAtAll("the cluster to be whole", limit, this::isWhole);
  }

  /**
   * Waits until all replicas have the same state at the same index.
   *
   * @throws AssertionError if two replicas differ at the same index, or this takes longer than
   *     {@code limit}
   */
  public void awaitAgreement(Duration limit) {
    awaitAtAll(
        "all nodes to hold the same",
        limit,
        status -> agree(status.getGroup().getReplicasList(), members.size()));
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

  /**
   * Waits until the condition holds for the status reported by every node.
   *
   * @throws AssertionError if this takes longer than {@code limit}
   */
  public void awaitAtAll(String what, Duration limit, Predicate<GetStatusResponse> wanted) {
    long end = System.nanoTime() + limit.toNanos();
    for (ClusterMember member : members) {
      Optional<GetStatusResponse> status = statusAt(member);
      while (status.isEmpty() || !wanted.test(status.get())) {
        if (System.nanoTime() - end > 0) {
          throw new AssertionError(
              "Waited %s for %s, but node %d says %s"
                  .formatted(limit, what, member.node(), status));
        }
        LockSupport.parkNanos(POLL.toNanos());
        status = statusAt(member);
      }
    }
  }

  private boolean isWhole(GetStatusResponse status) {
    return status.getNodesCount() == members.size()
        && status.getNodesList().stream()
            .allMatch(node -> node.getReachable() && !node.getJoining())
        && status.getGroup().getVotersCount()
            == Math.max(NODES, status.getGroup().getWantedVoters())
        && status.getGroup().getLeaderNodeId() != 0;
  }

  /** Kills all running nodes. */
  @Override
  public void close() {
    members.forEach(ClusterMember::close);
    network.close();
  }
}
