package dev.vez.adapters.ratis;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.limit.GroupShares;
import dev.vez.ports.peers.InMemoryNetwork;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/** Nodes of one cluster in this process, each with its own directory and port. */
final class RatisNodes {

  static final int ENTRY_BYTES_MAX = 16 << 20;
  static final int SNAPSHOT_THRESHOLD = 600;
  static final int SNAPSHOT_BYTES = 2 << 20;

  private static final String HOST = "127.0.0.1";

  /** The ports only tell the nodes apart. Nothing binds them, because the network is in memory. */
  private static final AtomicInteger PORTS = new AtomicInteger(1_024);

  /**
   * The default of a server. Ratis deposes a leader, even a single one, that stalls for 1.5 times
   * as long.
   */
  private static final int ELECTION_MILLIS = 1_000;

  private final Path folder;
  private GroupShares shares = GroupShares.UNDIVIDED;
  private final int electionMillis;
  private final Map<Long, Integer> ports = new ConcurrentHashMap<>();
  private final Map<Long, Integer> replaced = new ConcurrentHashMap<>();

  private final InMemoryNetwork network =
      new InMemoryNetwork(
          Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("wire").factory()));

  RatisNodes(Path folder) {
    this(folder, ELECTION_MILLIS);
  }

  RatisNodes(Path folder, int electionMillis) {
    this.folder = folder;
    this.electionMillis = electionMillis;
  }

  RatisReplicatedLogFactory open(long nodeId) {
    return open(settings(nodeId));
  }

  /**
   * Opens a node for large entries that takes snapshots only on request or if a follower needs one.
   */
  RatisReplicatedLogFactory openWithRareSnapshots(long nodeId) {
    return open(settings(nodeId, 3_000, Integer.MAX_VALUE, Long.MAX_VALUE));
  }

  /** Opens a node for small entries that takes snapshots only on request. */
  RatisReplicatedLogFactory openWithoutSnapshots(long nodeId) {
    RatisSettings usual = settings(nodeId);
    return open(
        new RatisSettings(
            usual.clusterId(),
            nodeId,
            usual.folder(),
            usual.timing(),
            new RatisSettings.Limits(1 << 20, Integer.MAX_VALUE, 1L << 30, 0, 1 << 20)));
  }

  InMemoryNetwork network() {
    return network;
  }

  /** Opens a node with the given timeout for membership changes and leadership transfers. */
  RatisReplicatedLogFactory openWithChangeTimeout(long nodeId, int changeTimeoutMillis) {
    RatisSettings usual = settings(nodeId);
    RatisSettings.Timing timing = usual.timing();
    return open(
        new RatisSettings(
            usual.clusterId(),
            usual.nodeId(),
            usual.folder(),
            new RatisSettings.Timing(
                timing.electionTimeoutMillis(),
                timing.proposalTimeoutMillis(),
                changeTimeoutMillis,
                timing.snapshotTimeoutMillis()),
            usual.limits()));
  }

  /** Opens a node that the others can reach. */
  private RatisReplicatedLogFactory open(RatisSettings settings) {
    String address = address(settings.nodeId());
    RatisReplicatedLogFactory opened =
        new RatisReplicatedLogFactory(
            settings,
            network.peersOf(settings.nodeId(), address),
            new SnapshotCopyMeter(0, System::nanoTime),
            shares);
    network.serve(address, opened.peerService().orElseThrow());
    return opened;
  }

  /** Delays everything to and from a node until {@link #heal}. */
  void pause(long nodeId) {
    network.pause(address(nodeId));
  }

  void heal() {
    network.heal();
  }

  /** Sends a request to a node. */
  CompletableFuture<PeerResponse> ask(long from, long to, Bytes request) {
    return network
        .peersOf(from, address(from))
        .ask(address(to), PeerTransport.Lane.HEARTBEATS, request, 20_000)
        .toCompletableFuture();
  }

  /** Gives the node ID a new address and an empty directory. */
  void replace(long nodeId) {
    ports.put(nodeId, PORTS.incrementAndGet());
    replaced.merge(nodeId, 1, Integer::sum);
  }

  RatisSettings settings(long nodeId) {
    return settings(nodeId, electionMillis, SNAPSHOT_THRESHOLD, SNAPSHOT_BYTES);
  }

  private RatisSettings settings(
      long nodeId, int electionTimeoutMillis, int snapshotThreshold, long snapshotBytes) {
    return new RatisSettings(
        "cluster-of-a-test",
        nodeId,
        folder.resolve("node-" + nodeId + "-" + replaced.getOrDefault(nodeId, 0)),
        new RatisSettings.Timing(electionTimeoutMillis, 5_000, 20_000, 3_000),
        new RatisSettings.Limits(ENTRY_BYTES_MAX, snapshotThreshold, snapshotBytes, 0, 1 << 20));
  }

  /** Returns nodes 1 to {@code count} as voters. */
  List<GroupMember> voters(int count) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(node -> new GroupMember(node, 1, address(node), GroupMember.Role.VOTER))
        .toList();
  }

  /** Divides the memory of the nodes that are opened from now on. */
  void allowGroups(int groupsMax) {
    shares = new GroupShares(groupsMax);
  }

  Path folder(long nodeId) {
    return settings(nodeId).folder();
  }

  String address(long nodeId) {
    return HOST + ":" + port(nodeId);
  }

  private int port(long nodeId) {
    return ports.computeIfAbsent(nodeId, _ -> PORTS.incrementAndGet());
  }
}
