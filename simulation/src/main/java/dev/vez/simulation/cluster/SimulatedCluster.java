package dev.vez.simulation.cluster;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryCheckpoints;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.consensus.RaftNetwork;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.NodeFactory;
import dev.vez.simulation.world.NodeSetup;
import dev.vez.simulation.world.Replication;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A standalone node, or several nodes that replicate their logs. */
public final class SimulatedCluster {

  static final String CONSENSUS = "simulated";
  static final String CLUSTER_ID = "simulated";

  private static final Path BACKUP = Path.of("/backup");

  private final World world;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final boolean isRouted;
  private final InMemoryCheckpoints checkpoints = new InMemoryCheckpoints();
  private final @Nullable Interconnect interconnect;

  /**
   * Creates the parts of a node with an empty disk, given its ID and whether it replaces another
   * node.
   */
  private final BiFunction<Integer, Boolean, NodeSetup> setups;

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
    setups =
        (id, isReplacement) ->
            new NodeSetup(
                id,
                new InMemoryStateStores(checkpoints),
                options,
                () -> isUpgraded ? newestMachineVersion() : MachineVersion.NEWEST,
                hooks,
                count == 1 ? null : setup(id, isReplacement),
                replication,
                fittings);
    for (int id = 1; id <= count; id++) {
      nodes.add(new SimulatedNode(world, setups.apply(id, false)));
    }
  }

  /**
   * Nodes that start after all have been started run this release, and the others the first one.
   */
  private int newestMachineVersion() {
    return nodes.stream().allMatch(node -> node.incarnation() > 0)
        ? MachineVersion.NEWEST
        : MachineVersion.FIRST;
  }

  /**
   * Returns a copy of a group's state after the entry with this index; null if no node has it now.
   */
  public @Nullable RecordImage copyAt(GroupId group, long index) {
    return nodes.stream()
        .filter(node -> node.isServing(group) && node.appliedIndex(group.number()) == index)
        .findFirst()
        .map(node -> node.image(group.number()))
        .orElse(null);
  }

  /** Restores copies of another cluster's groups, by number. Call this before {@link #start}. */
  public void restore(Map<Integer, RecordImage> copies) {
    world.happened(new Event.Restored());
    copies.forEach(this::restore);
  }

  private void restore(int group, RecordImage copy) {
    Path backup = BACKUP.resolve("group-" + group);
    Path restored = Path.of("/restored", "group-" + group);
    checkpoints.put(backup, group, copy);
    AppliedPosition position = nodes.getFirst().restore(group, backup, restored);
    Interconnect links = interconnect;
    if (links != null) {
      links.createLogs(group, nodes.getFirst().member(), restored, position);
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

  /** Keeps the messages of {@code default} from one node of a cluster for a while. */
  public void delayDefault(long node, long millis) {
    RaftNetwork network = links().networkOf(GroupId.DEFAULT.number());
    world.faults().count(FaultKind.DEFAULT_DELAYED);
    network.setDetached(node, true);
    world.afterMicros(
        TimeUnit.MILLISECONDS.toMicros(millis),
        () -> {
          if (!world.faults().areOver()) {
            network.setDetached(node, false);
          }
        });
  }

  /** Gives a node an empty disk, with which it joins again. */
  void rebuild(SimulatedNode node) {
    world.faults().count(FaultKind.NODE_REPLACED);
    node.hold();
    node.rebuild(setups.apply(node.id(), true));
    links().rejoin(node);
  }

  Interconnect links() {
    return Objects.requireNonNull(interconnect);
  }

  /** Whether a group's nodes are up and have applied its log up to this index, and no further. */
  boolean hasApplied(int group, long index) {
    return nodes.stream()
        .filter(node -> isWanted(group, node))
        .allMatch(node -> node.isReady() && node.appliedIndex(group) == index);
  }

  private boolean isWanted(int group, SimulatedNode node) {
    NamedGroup named = world.groups().directory().find(group);
    return named == null
        ? group == GroupId.DEFAULT.number()
        : interconnect == null || named.placement().wantedNodes().contains((long) node.id());
  }

  /** Describes a creation, move or deletion of a group that is not complete, if there is one. */
  public Optional<String> unfinishedChange() {
    DirectoryRecord directory = world.groups().directory();
    for (NamedGroup group : directory.groups()) {
      if (world.groups().fence(group.number()).isClosed()
          || (group.id().isPerQueue() && world.groups().isUnused(group.number()))) {
        return Optional.of("Not deleted: " + group);
      }
      if (interconnect != null && !isPlaced(group)) {
        return Optional.of(
            "The voters are " + links().networkOf(group.number()).voters() + " in " + group);
      }
    }
    for (int group = 0; group <= directory.lastNumber(); group++) {
      for (SimulatedNode node : nodes) {
        if (node.hasStore(group) != isWanted(group, node)) {
          return Optional.of(
              "Node %d has not %s its store of group %d"
                  .formatted(node.id(), node.hasStore(group) ? "deleted" : "created", group));
        }
      }
    }
    return Optional.empty();
  }

  private boolean isPlaced(NamedGroup group) {
    Placement placement = group.placement();
    List<Long> wanted = placement.wantedNodes().stream().sorted().toList();
    return placement.leaving().isEmpty()
        && wanted.size() == Math.min(placement.size(), nodes.size())
        && wanted.equals(links().networkOf(group.number()).voters());
  }

  /**
   * Returns a node for a client to call, or null if none accepts calls. Usually this is the node
   * that is the leader according to its own view, sometimes any other.
   */
  public @Nullable SimulatedNode nodeToCall(GroupId group) {
    List<SimulatedNode> leaders = nodes.stream().filter(node -> node.isServing(group)).toList();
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

  private ClusterSetup setup(int id, boolean isReplacement) {
    String folder = "folder-" + id + (isReplacement ? "-" + world.nextNumber() : "");
    return new ClusterSetup(
        CLUSTER_ID,
        new MemberRecord(id, folder, address(id), clientAddress(id), MemberRecord.Role.VOTER),
        id == 1 && !isReplacement,
        CONSENSUS);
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
