package dev.vez.domain.record;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a named group. All lists are empty on a standalone broker.
 *
 * @param createdIndex log index in {@code default} at which the group was created
 * @param changedIndex log index in {@code default} at which {@code wanted} last changed
 * @param size number of replicas that the group should have: 3 or 5
 * @param founders the initial Raft members, also if they have left since
 * @param wanted the replicas that should vote, the preferred leader first
 * @param leaving the replicas whose removal from the Raft group is not confirmed yet. They can
 *     become wanted again
 */
public record Placement(
    long createdIndex,
    long changedIndex,
    int size,
    List<Replica> founders,
    List<Replica> wanted,
    List<Replica> leaving) {

  /** Number of replicas unless an operator names five nodes. */
  public static final int DEFAULT_SIZE = 3;

  /** The {@linkplain #incarnationOf incarnation} of the founders. */
  public static final long FIRST_INCARNATION = 1;

  /**
   * A replica on a node. A node that leaves a group and returns gets a new replica.
   *
   * @param folderId distinguishes the node from a replacement with the same ID
   * @param address peer address as {@code host:port}, which outlives the node's membership
   * @param since log index in {@code default} at which the replica was assigned; for founders,
   *     {@code createdIndex}
   */
  public record Replica(long nodeId, String folderId, String address, long since) {

    /** Returns a new replica on a member. */
    public static Replica on(MemberRecord member, long since) {
      return new Replica(member.nodeId(), member.folderId(), member.address(), since);
    }
  }

  public Placement {
    founders = List.copyOf(founders);
    wanted = List.copyOf(wanted);
    leaving = List.copyOf(leaving);
  }

  /** Returns the placement of a group whose Raft log begins on these nodes. */
  public static Placement founded(long createdIndex, int size, List<MemberRecord> nodes) {
    List<Replica> founders = nodes.stream().map(node -> Replica.on(node, createdIndex)).toList();
    return new Placement(createdIndex, createdIndex, size, founders, founders, List.of());
  }

  /** Returns a number that distinguishes a replica from all others that its node has had. */
  public long incarnationOf(Replica replica) {
    return FIRST_INCARNATION + replica.since - createdIndex;
  }

  /** Returns the wanted replicas, and then the leaving ones. */
  public List<Replica> replicas() {
    return Stream.concat(wanted.stream(), leaving.stream()).toList();
  }

  /** Returns the wanted or leaving replica on a node, or null. */
  public @Nullable Replica on(long nodeId) {
    return replicas().stream().filter(each -> each.nodeId == nodeId).findAny().orElse(null);
  }

  /** Returns the IDs of the wanted nodes, the preferred leader first. */
  public List<Long> wantedNodes() {
    return wanted.stream().map(Replica::nodeId).toList();
  }

  /** Returns the IDs of the leaving nodes. */
  public List<Long> leavingNodes() {
    return leaving.stream().map(Replica::nodeId).toList();
  }

  /** Returns the node that should lead the group; 0 if no node is wanted. */
  public long preferredLeader() {
    return wanted.isEmpty() ? 0 : wanted.getFirst().nodeId;
  }

  /** Returns a copy in which these replicas are wanted, and all others are leaving. */
  public Placement withWanted(List<Replica> next, int nextSize, long index) {
    return new Placement(
        createdIndex,
        index,
        nextSize,
        founders,
        next,
        replicas().stream().filter(each -> !next.contains(each)).toList());
  }

  /** Returns a copy without a replica, if that replica is leaving. */
  public Placement withoutLeaving(long nodeId) {
    return new Placement(
        createdIndex,
        changedIndex,
        size,
        founders,
        wanted,
        leaving.stream().filter(each -> each.nodeId != nodeId).toList());
  }
}
