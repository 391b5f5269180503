package dev.vez.simulation.cluster;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryCheckpoints;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.world.NodeFactory;
import dev.vez.simulation.world.NodeSetup;
import dev.vez.simulation.world.Replication;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A standalone node, or several nodes that replicate their log. */
public final class SimulatedCluster {

  static final String CONSENSUS = "simulated";

  private static final Path BACKUP = Path.of("/backup");

  private final World world;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final boolean isRouted;
  private final InMemoryCheckpoints checkpoints = new InMemoryCheckpoints();
  private final @Nullable Interconnect interconnect;

  /**
   * @param count number of nodes, 1 for a standalone node
   * @param isRouted whether nodes forward calls to the leader
   * @param isUpgraded whether nodes are upgraded during the run, each by its first restart after
   *     all nodes have been started
   */
  public SimulatedCluster(
      World world,
      int count,
      boolean isRouted,
      boolean isUpgraded,
      ClusterRates rates,
      EngineOptions options,
      HookCompiler hooks,
      NodeFactory fittings) {
    this.world = world;
    this.isRouted = isRouted;
    interconnect = count == 1 ? null : new Interconnect(world, count, rates, isRouted);
    Replication replication = interconnect == null ? Replication.NONE : interconnect;
    for (int id = 1; id <= count; id++) {
      nodes.add(
          new SimulatedNode(
              world,
              new NodeSetup(
                  id,
                  new InMemoryStateStores(checkpoints),
                  options,
                  () -> isUpgraded ? newestMachineVersion() : MachineVersion.NEWEST,
                  hooks,
                  count == 1 ? null : setup(id),
                  replication,
                  fittings)));
    }
  }

  /**
   * Nodes that start after all have been started run a future release. Its version has no rules of
   * its own. But the version is part of the state, so replicas that change to it at different
   * entries have different digests.
   */
  private int newestMachineVersion() {
    return nodes.stream().allMatch(node -> node.incarnation() > 0)
        ? MachineVersion.NEWEST + 1
        : MachineVersion.FIRST;
  }

  /** Returns a copy of the state after the entry with this index; null if no node has it now. */
  public @Nullable RecordImage copyAt(long index) {
    return nodes.stream()
        .filter(node -> node.isServing() && node.appliedIndex() == index)
        .findFirst()
        .map(SimulatedNode::image)
        .orElse(null);
  }

  /** Restores a copy of the state of another cluster. Call this before {@link #start}. */
  public void restore(RecordImage copy) {
    Path restored = Path.of("/restored");
    checkpoints.put(BACKUP, GroupId.DEFAULT.number(), copy);
    AppliedPosition position = nodes.getFirst().restore(BACKUP, restored);
    Interconnect links = interconnect;
    if (links != null) {
      links.createLogs(restored, position);
    }
  }

  /** Starts all nodes. */
  public void start() {
    Interconnect links = interconnect;
    if (links == null) {
      nodes.forEach(SimulatedNode::start);
    } else {
      links.begin(this);
    }
  }

  /** Gives faults a chance to strike one node. Call this between two events. */
  public void betweenEvents() {
    int chosen = nodes.size() == 1 ? 0 : chance().between(0, nodes.size() - 1);
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).betweenEvents(i == chosen);
    }
    Interconnect links = interconnect;
    if (links != null) {
      links.betweenEvents();
    }
  }

  /** Cuts off one node of a cluster for a while. */
  public void isolateAnyNode(long millis) {
    Interconnect links = interconnect;
    if (links != null) {
      links.isolateAnyNode(millis);
    }
  }

  /** Ends all faults and starts nodes that are down. */
  public void heal() {
    Interconnect links = interconnect;
    if (links != null) {
      links.heal();
    }
    nodes.forEach(SimulatedNode::heal);
  }

  /** Verifies the stores of all nodes. */
  public void recount() {
    nodes.forEach(SimulatedNode::recount);
  }

  /** Whether all nodes are up and have applied the log up to this index, and no further. */
  public boolean hasApplied(long index) {
    return nodes.stream().allMatch(node -> node.isReady() && node.appliedIndex() == index);
  }

  /**
   * Returns a node for a client to call, or null if none accepts calls. Usually this is the node
   * that is the leader according to its own view, sometimes any other.
   */
  public @Nullable SimulatedNode nodeToCall() {
    List<SimulatedNode> leaders = nodes.stream().filter(SimulatedNode::isServing).toList();
    if (!leaders.isEmpty() && (nodes.size() == 1 || chance().percent(isRouted ? 40 : 90))) {
      return leaders.size() == 1 ? leaders.getFirst() : chance().any(leaders);
    }
    List<SimulatedNode> ready = nodes.stream().filter(SimulatedNode::isReady).toList();
    return ready.isEmpty() ? null : ready.size() == 1 ? ready.getFirst() : chance().any(ready);
  }

  /** Returns the nodes that accept calls. */
  public List<SimulatedNode> readyNodes() {
    return nodes.stream().filter(SimulatedNode::isReady).toList();
  }

  /** Describes how each node sees the cluster. */
  public String describe() {
    Interconnect links = interconnect;
    return links == null ? "" : links.describe();
  }

  List<SimulatedNode> nodes() {
    return nodes;
  }

  private SeededRandom chance() {
    return world.chance();
  }

  private static ClusterSetup setup(int id) {
    return new ClusterSetup("simulated", member(id), id == 1, CONSENSUS);
  }

  static MemberRecord member(int id) {
    return new MemberRecord(
        id, "folder-" + id, address(id), clientAddress(id), MemberRecord.Role.VOTER);
  }

  static String clientAddress(int id) {
    return "node-" + id + ":5555";
  }

  /** Returns the node with the given {@link #address}. */
  static int nodeAt(String address) {
    return Integer.parseInt(address, "node-".length(), address.indexOf(':'), /* radix= */ 10);
  }

  static String address(int id) {
    return "node-" + id + ":5556";
  }
}
