package dev.vez.simulation.cluster;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.simulation.consensus.RaftNetwork;
import dev.vez.simulation.world.FaultKind;
import dev.vez.simulation.world.Faults;
import dev.vez.simulation.world.Replication;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.SimulatedNode;
import dev.vez.simulation.world.World;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The network between the nodes of a cluster, and an operator who transfers leadership and changes
 * members.
 */
final class Interconnect implements Replication {

  private static final long LOOK_MICROS = 1_500_000;

  private final World world;
  private final int count;
  private final ClusterRates rates;
  private final RaftNetwork network;
  private final List<GroupMember> members;

  /** Calls between nodes; null if nodes do not call each other. */
  private final @Nullable PeerNetwork peers;

  /** The networks of all groups, by number. */
  private final Map<Integer, RaftNetwork> networks = new TreeMap<>();

  /** The members of {@code default}, by node. */
  private final Map<Integer, ReplicatedLog> opened = new HashMap<>();

  private List<SimulatedNode> nodes = List.of();

  Interconnect(World world, int count, ClusterRates rates, boolean isRouted) {
    this.world = world;
    this.count = count;
    this.rates = rates;
    this.network = new RaftNetwork(world, rates.consensus(), Path.of("/simulated"));
    networks.put(GroupId.DEFAULT.number(), network);
    this.peers = isRouted ? new PeerNetwork(world, network, rates) : null;
    this.members = IntStream.rangeClosed(1, count).mapToObj(Interconnect::voter).toList();
  }

  @Override
  public ReplicatedLogFactory node(int nodeId, IntPredicate hasRoom) {
    return new ReplicatedLogFactory() {
      @Override
      public ReplicatedLog open(int group, AppliedPosition applied, Incarnation incarnation) {
        // Without calls between nodes, no node can join later, so all of them found the cluster.
        ReplicatedLog member =
            networkOf(group)
                .node(nodeId, hasRoom)
                .open(group, applied, peers == null ? new Incarnation(1, members) : incarnation);
        if (group == GroupId.DEFAULT.number()) {
          opened.put(nodeId, member);
        }
        return member;
      }

      @Override
      public void delete(int group) {
        networkOf(group).delete(nodeId);
      }
    };
  }

  RaftNetwork networkOf(int group) {
    return networks.computeIfAbsent(group, network::forGroup);
  }

  /** Erases all logs of a node, and lets it join again. */
  void rejoin(SimulatedNode node) {
    networks.values().forEach(each -> each.erase(node.id()));
    join(node, outside(node));
  }

  /** Returns the outgoing calls of a node that has not started. */
  PeerTransport outside(SimulatedNode node) {
    return Objects.requireNonNull(peers).ofOutside(node.id());
  }

  private GroupId anyGroup() {
    List<NamedGroup> named = world.groups().directory().groups();
    return named.isEmpty() || chance().oneIn(named.size() + 1)
        ? GroupId.DEFAULT
        : chance().any(named).id();
  }

  @Override
  public void crash(int nodeId) {
    networks.values().forEach(each -> each.crash(nodeId));
    if (peers != null) {
      peers.ended(nodeId);
    }
    opened.remove(nodeId);
  }

  @Override
  public @Nullable PeerTransport peers(SimulatedNode node) {
    return peers == null ? null : peers.of(node, node.incarnation());
  }

  @Override
  public void serve(SimulatedNode node, PeerService service) {
    if (peers != null) {
      peers.serve(node, node.incarnation(), service);
    }
  }

  /**
   * Starts all nodes. If nodes call each other, all but the first one join the cluster before they
   * start.
   */
  void begin(SimulatedCluster cluster) {
    nodes = cluster.nodes();
    PeerNetwork current = peers;
    if (current == null) {
      nodes.forEach(SimulatedNode::start);
      lookLater();
    } else {
      nodes.getFirst().start();
      nodes.stream().skip(1).forEach(node -> join(node, current.ofOutside(node.id())));
    }
  }

  /** Creates the logs of the nodes that found the cluster. They begin with a checkpoint. */
  void createLogs(int group, MemberRecord first, Path checkpoint, AppliedPosition position) {
    long incarnation =
        group == GroupId.DEFAULT.number() ? first.incarnation() : Placement.FIRST_INCARNATION;
    List<GroupMember> founders =
        peers == null
            ? members
            : List.of(
                new GroupMember(
                    first.nodeId(), incarnation, first.address(), GroupMember.Role.VOTER));
    founders.forEach(
        each -> networkOf(group).createLog(each.nodeId(), checkpoint, position, founders));
  }

  private void join(SimulatedNode node, PeerTransport outside) {
    String asked = SimulatedCluster.address(chance().between(1, count));
    world.listen(
        JoinClient.ask(
            outside, asked, node.member(), SimulatedCluster.CONSENSUS, node.newestMachineVersion()),
        outcome -> {
          switch (outcome) {
            case JoinClient.Outcome.Joined _ -> node.release();
            case JoinClient.Outcome.NotNow _ ->
                world.afterMicros(chance().between(1, LOOK_MICROS), () -> join(node, outside));
            case JoinClient.Outcome.Refused(var why) -> throw new IllegalStateException(why);
          }
        });
  }

  void betweenEvents() {
    Faults faults = world.faults();
    if (faults.strikesOneIn(rates.leaderChangeOneInEvents())) {
      faults.count(FaultKind.LEADER_CHANGE);
      networkOf(anyGroup().number()).disturb(chance());
    }
    if (faults.strikesOneIn(rates.transferOneInEvents())) {
      transfer(chance().between(1, count));
    }
    if (faults.strikesOneIn(rates.partitionOneInEvents())) {
      faults.count(FaultKind.PARTITION);
      partition();
    }
    if (faults.strikesOneIn(rates.membershipChangeOneInEvents())) {
      changeMembers();
    }
  }

  void heal() {
    network.mend();
    nodes.forEach(node -> network.setDetached(node.id(), false));
  }

  /** Describes how each node sees the group, to diagnose a cluster without progress. */
  String describe() {
    StringBuilder text = new StringBuilder();
    for (SimulatedNode node : nodes) {
      ReplicatedLog member = opened.get(node.id());
      text.append("; node ").append(node.id()).append(": ");
      text.append(member == null ? "down" : member.view());
      text.append(node.isServing(GroupId.DEFAULT) ? ", serving" : "");
    }
    return text.toString();
  }

  /** Cuts either all links of one node or one link, in one direction or both. */
  private void partition() {
    int node = chance().between(1, count);
    int only = chance().percent(50) ? chance().between(1, count) : 0;
    cut(node, only, chance().between(1, 3), chance().skewed(1, rates.partitionMillisMax()));
  }

  /**
   * Cuts all links of a random node, in both directions. Others may start an election at once, so
   * that an isolated leader is deposed long before it notices.
   */
  void isolateAnyNode(long millis) {
    world.faults().count(FaultKind.PARTITION);
    cut(chance().between(1, count), 0, 3, millis);
    for (int elections = chance().between(0, 3); elections > 0; elections--) {
      world.faults().count(FaultKind.LEADER_CHANGE);
      networkOf(anyGroup().number()).disturb(chance());
    }
  }

  private void cut(int node, int only, int directions, long millis) {
    for (int other = 1; other <= count; other++) {
      if (other != node && (only == 0 || only == other)) {
        if ((directions & 1) != 0) {
          network.cut(node, other);
        }
        if ((directions & 2) != 0) {
          network.cut(other, node);
        }
      }
    }
    world.afterMicros(TimeUnit.MILLISECONDS.toMicros(millis), network::mend);
  }

  private void transfer(int to) {
    GroupId group = anyGroup();
    ReplicatedLog leader = group.isDefault() ? leader() : leaderOf(group);
    if (leader != null) {
      world.faults().count(FaultKind.TRANSFER);
      world.listen(leader.transferLeadership(to), _ -> {});
    }
  }

  /** Removes a member from the group, or adds one that was removed. */
  private void changeMembers() {
    ReplicatedLog leader = leader();
    if (leader == null) {
      return;
    }
    if (peers != null) {
      // The cluster adds it again by itself.
      if (leader.view().members().size() >= 3) {
        world.faults().count(FaultKind.MEMBERSHIP_CHANGE);
        long removed = chance().between(1, count);
        if (leader.view().members().stream()
            .anyMatch(
                member -> member.role() == GroupMember.Role.VOTER && member.nodeId() != removed)) {
          world.listen(leader.changeMembers(new MembershipChange.Remove(removed)), _ -> {});
        }
      }
      return;
    }
    world.faults().count(FaultKind.MEMBERSHIP_CHANGE);
    MembershipChange change = restoring(leader);
    if (change instanceof MembershipChange.AddVoter(var voter) && chance().percent(30)) {
      change = new MembershipChange.AddLearner(voter.as(GroupMember.Role.LEARNER));
    } else if (change == null) {
      if (count < 3) {
        // If the remaining node did not learn of the removal, it could never win an election.
        return;
      }
      change = new MembershipChange.Remove(chance().between(1, count));
    }
    world.listen(leader.changeMembers(change), _ -> {});
  }

  private @Nullable MembershipChange restoring(ReplicatedLog leader) {
    List<GroupMember> missing = new ArrayList<>(members);
    missing.removeAll(leader.view().members());
    return missing.isEmpty() ? null : new MembershipChange.AddVoter(chance().any(missing));
  }

  /** Periodically makes nodes voters again, always once faults have ended. */
  private void lookLater() {
    world.afterMicros(
        chance().between(LOOK_MICROS / 2, LOOK_MICROS),
        () -> {
          check();
          lookLater();
        });
  }

  private void check() {
    ReplicatedLog leader = leader();
    MembershipChange change = leader == null ? null : restoring(leader);
    if (leader != null && change != null && (world.faults().areOver() || chance().percent(20))) {
      world.listen(leader.changeMembers(change), _ -> {});
    }
  }

  private @Nullable ReplicatedLog leader() {
    for (SimulatedNode node : nodes) {
      ReplicatedLog member = opened.get(node.id());
      if (member != null
          && node.isLeader(GroupId.DEFAULT)
          && member.view().leaderNodeId() == node.id()) {
        return member;
      }
    }
    return null;
  }

  private @Nullable ReplicatedLog leaderOf(GroupId group) {
    return nodes.stream()
        .filter(node -> node.isLeader(group))
        .findFirst()
        .flatMap(node -> node.services(group))
        .map(services -> services.group().replica().consensus())
        .orElse(null);
  }

  private SeededRandom chance() {
    return world.chance();
  }

  private static GroupMember voter(int id) {
    return new GroupMember(id, 1, SimulatedCluster.address(id), GroupMember.Role.VOTER);
  }
}
