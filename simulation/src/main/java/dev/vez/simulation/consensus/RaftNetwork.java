package dev.vez.simulation.consensus;

import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.simulation.audit.Event;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.SeededRandom;
import dev.vez.simulation.world.World;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The simulated network between the members of a group, and their persistent state. */
public final class RaftNetwork {

  private record Link(long from, long to) {}

  private final World world;
  private final ConsensusRates rates;
  private final Path snapshots;
  private final Map<Long, RaftDisk> disks = new HashMap<>();
  private final TreeMap<Long, RaftMember> running = new TreeMap<>();
  private final Set<Link> cut;

  /** Nodes whose members can neither send nor receive, although their links work. */
  private final Set<Long> detached = new HashSet<>();

  /** Nodes that have lost or deleted a log of this group. */
  private final Set<Long> erased = new HashSet<>();

  private List<GroupMember> committedMembers = List.of();
  private long committedIndex = -1;
  private long lastSnapshot;

  /**
   * @param snapshots parent directory of all snapshots
   */
  public RaftNetwork(World world, ConsensusRates rates, Path snapshots) {
    this(world, rates, snapshots, new HashSet<>());
  }

  private RaftNetwork(World world, ConsensusRates rates, Path snapshots, Set<Link> cut) {
    this.cut = cut;
    this.world = world;
    this.rates = rates;
    this.snapshots = snapshots;
  }

  /** Creates the network of another group, over the same links. */
  public RaftNetwork forGroup(int group) {
    return new RaftNetwork(world.of(group), rates, snapshots.resolve("group-" + group), cut);
  }

  /**
   * Returns the consensus library of one node.
   *
   * @param hasRoom whether the group on this node can accept another entry without blocking
   */
  public ReplicatedLogFactory node(long nodeId, IntPredicate hasRoom) {
    return (group, applied, incarnation) -> {
      List<GroupMember> initialMembers = incarnation.founders();
      if (erased.remove(nodeId) && (!initialMembers.isEmpty() || voters().contains(nodeId))) {
        breach("Node " + nodeId + " has lost its log, but starts as a voter");
      }
      if (!initialMembers.isEmpty()) {
        committed(0, initialMembers);
      }
      RaftDisk disk = disks.computeIfAbsent(nodeId, _ -> new RaftDisk());
      disk.form(initialMembers);
      return new RaftMember(
          this, disk, nodeId, incarnation.id(), applied, () -> hasRoom.test(group));
    };
  }

  /**
   * Creates the log of a node that does not start empty.
   *
   * @param checkpoint the state with which the log begins
   */
  public void createLog(
      long nodeId, Path checkpoint, AppliedPosition position, List<GroupMember> members) {
    RaftDisk disk = new RaftDisk();
    disk.enterTerm(position.term());
    disk.install(new Snapshot(checkpoint, position, members));
    disks.put(nodeId, disk);
    committed(position.index(), members);
  }

  /** A node deletes its log on purpose. */
  public void delete(long nodeId) {
    if (running.containsKey(nodeId)) {
      world.happened(new Event.Thrown("Node " + nodeId + " deletes the log of a running replica"));
    }
    if (disks.containsKey(nodeId)
        && voters().contains(nodeId)
        && world.groups().directory().find(world.group()) != null) {
      breach("Node " + nodeId + " deletes its log, but is a voter");
    }
    erase(nodeId);
  }

  /** A node loses its log, if it has one. */
  public void erase(long nodeId) {
    if (disks.remove(nodeId) != null) {
      erased.add(nodeId);
    }
  }

  private void breach(String what) {
    world.happened(new Event.Breached(Invariant.NO_VOTE_AFTER_DATA_LOSS, what));
  }

  /** A member has learned that a configuration is committed. */
  void committed(long index, List<GroupMember> members) {
    if (index > committedIndex) {
      committedIndex = index;
      checkRemovals(members);
      committedMembers = members;
    }
  }

  /** A named group has at least three nodes, unless the cluster has fewer. */
  private void checkRemovals(List<GroupMember> next) {
    NamedGroup group = world.groups().directory().find(world.group());
    for (GroupMember voter : committedMembers) {
      Placement.Replica replica = group == null ? null : group.placement().on(voter.nodeId());
      if (replica != null
          && next.size() < Placement.DEFAULT_SIZE
          && !next.contains(voter)
          && world.groups().isOnMember(replica)) {
        world.happened(
            new Event.Breached(
                Invariant.MOVE_KEEPS_VOTERS,
                "Node " + voter.nodeId() + " was removed, which leaves only " + next));
      }
    }
  }

  /** Returns the voters of the latest committed configuration, in ascending order. */
  public List<Long> voters() {
    return committedMembers.stream()
        .filter(it -> it.role() == GroupMember.Role.VOTER)
        .map(GroupMember::nodeId)
        .sorted()
        .toList();
  }

  /** Stops or resumes this group's messages from and to a node. */
  public void setDetached(long nodeId, boolean isDetached) {
    if (isDetached) {
      detached.add(nodeId);
    } else {
      detached.remove(nodeId);
    }
  }

  private boolean isBlocked(long from, long to) {
    return isCut(from, to) || detached.contains(from) || detached.contains(to);
  }

  /** A node has failed. Messages that it has just sent may be lost too. */
  public void crash(long nodeId) {
    RaftMember member = running.get(nodeId);
    if (member != null) {
      member.die();
    }
  }

  /** Cuts a link in one direction. */
  public void cut(long from, long to) {
    cut.add(new Link(from, to));
  }

  /** Restores all links. */
  public void mend() {
    cut.clear();
  }

  /** Makes a random member start an election although there may be a leader. It may lose. */
  public void disturb(SeededRandom chance) {
    if (!running.isEmpty()) {
      chance.any(List.copyOf(running.values())).campaign(true);
    }
  }

  World world() {
    return world;
  }

  ConsensusRates rates() {
    return rates;
  }

  Path nextSnapshot(long nodeId) {
    lastSnapshot++;
    return snapshots.resolve("node-" + nodeId + "-" + lastSnapshot);
  }

  void add(RaftMember member) {
    running.put(member.nodeId(), member);
  }

  void remove(RaftMember member) {
    running.remove(member.nodeId(), member);
  }

  /** Returns the member on another node if it is running and reachable in both directions. */
  @Nullable RaftMember reachable(RaftMember from, long nodeId) {
    RaftMember other = running.get(nodeId);
    return other == null || isBlocked(from.nodeId(), nodeId) || isCut(nodeId, from.nodeId())
        ? null
        : other;
  }

  /** Returns a reachable member only if it is this incarnation. */
  @Nullable RaftMember reachable(RaftMember from, GroupMember to) {
    RaftMember other = reachable(from, to.nodeId());
    return other != null && other.is(to) ? other : null;
  }

  /** Returns another member that is the leader and can reach {@code member}, or null. */
  @Nullable RaftMember leaderOf(RaftMember member) {
    for (RaftMember other : running.values()) {
      if (other.isLeader()
          && other.term() >= member.term()
          && other.view().members().stream().anyMatch(member::is)
          && reachable(other, member.nodeId()) == member) {
        return other;
      }
    }
    return null;
  }

  /** Whether a leader can reach {@code member}. */
  boolean hearsLeader(RaftMember member) {
    RaftMember leader = reachable(member, member.knownLeader());
    return member.isLeader() || (leader != null && leader.isLeaderIn(member.term()));
  }

  /** Sends a request, which another incarnation rejects. */
  void send(RaftMember from, GroupMember to, Arrival arrival, Runnable loss) {
    send(
        from,
        to.nodeId(),
        other -> {
          if (other.is(to)) {
            arrival.at(other);
          } else {
            world.afterMicros(RaftMember.RETRY_MICROS, loss);
          }
        },
        loss);
  }

  /**
   * Sends a message.
   *
   * @param arrival called with the member that receives the message
   * @param loss runs if the message is lost, at about the time when the loss is detected
   */
  void send(RaftMember from, long to, Arrival arrival, Runnable loss) {
    boolean isLost =
        isBlocked(from.nodeId(), to) || world.faults().strikesOneIn(rates.messageLostOneIn());
    world.afterMicros(
        delayMicros(),
        () -> {
          RaftMember other = running.get(to);
          if (isLost || other == null) {
            world.afterMicros(RaftMember.RETRY_MICROS, loss);
          } else {
            arrival.at(other);
          }
        });
  }

  long delayMicros() {
    return world.chance().skewed(50, Math.max(50, rates.delayMicrosMax()));
  }

  /** Whether a link is cut in this direction. */
  public boolean isCut(long from, long to) {
    return cut.contains(new Link(from, to));
  }

  /** The effect of a message on its receiver. */
  @FunctionalInterface
  interface Arrival {
    void at(RaftMember member);
  }
}
