package dev.vez.adapters.jraft;

import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupMember.Role;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.limit.GroupShares;
import dev.vez.ports.peers.InMemoryNetwork;
import dev.vez.ports.peers.PeerService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** Nodes of one cluster in one process. Each keeps its directory and address across restarts. */
final class TestNodes {

  private static final AtomicInteger CLUSTERS = new AtomicInteger();

  /** The ports only tell the nodes apart. Nothing binds them, because the network is in memory. */
  private static final AtomicInteger PORTS = new AtomicInteger(1_024);

  private final Path folder;
  private GroupShares shares = GroupShares.UNDIVIDED;
  private final String clusterId = "test-" + CLUSTERS.incrementAndGet();
  private final Map<Long, String> addresses = new ConcurrentHashMap<>();

  private final InMemoryNetwork network =
      new InMemoryNetwork(
          Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("wire").factory()));

  TestNodes(Path folder) {
    this.folder = folder;
  }

  /** Returns settings with a short election timeout. */
  JraftSettings settings(long nodeId) {
    return JraftSettings.of(clusterId, nodeId, address(nodeId), folder(nodeId))
        .withElectionTimeout(Duration.ofMillis(800))
        .withTimeouts(Duration.ofSeconds(4), Duration.ofSeconds(20));
  }

  JraftReplicatedLogFactory open(long nodeId) {
    return open(settings(nodeId));
  }

  /** Opens a node that the others can reach. */
  JraftReplicatedLogFactory open(JraftSettings settings) {
    return open(settings, service -> service);
  }

  /** Opens a node whose requests pass through a filter. */
  JraftReplicatedLogFactory open(JraftSettings settings, UnaryOperator<PeerService> filter) {
    JraftReplicatedLogFactory opened =
        new JraftReplicatedLogFactory(
            settings,
            network.peersOf(settings.nodeId(), settings.address()),
            new SnapshotCopyMeter(0, System::nanoTime),
            shares);
    network.serve(settings.address(), filter.apply(opened.peerService().orElseThrow()));
    return opened;
  }

  /** Divides the memory of the nodes that are opened from now on. */
  void allowGroups(int groupsMax) {
    shares = new GroupShares(groupsMax);
  }

  InMemoryNetwork network() {
    return network;
  }

  Path folder(long nodeId) {
    return folder.resolve("node-" + nodeId);
  }

  String address(long nodeId) {
    return addresses.computeIfAbsent(nodeId, id -> "127.0.0.1:" + PORTS.incrementAndGet());
  }

  GroupMember voter(long nodeId) {
    return new GroupMember(nodeId, 1, address(nodeId), Role.VOTER);
  }
}
