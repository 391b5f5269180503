package dev.vez.ports.consensus;

/**
 * A member of the group.
 *
 * @param nodeId the node ID, 1 or greater
 * @param incarnation {@linkplain Incarnation#id identifies} the replica among those that the node
 *     has had
 * @param address address of its consensus library, as {@code host:port}
 * @param role voter or learner
 */
public record GroupMember(long nodeId, long incarnation, String address, Role role) {

  /** Role of a member. */
  public enum Role {
    /** Votes and counts towards the majority. */
    VOTER,
    /** Receives every entry, but does not vote or count towards the majority. */
    LEARNER
  }

  public GroupMember {
    if (nodeId < 1) {
      throw new IllegalArgumentException("Node ID must be at least 1, but is " + nodeId);
    }
    if (address.isEmpty()) {
      throw new IllegalArgumentException("The address of node " + nodeId + " is empty");
    }
  }

  /** Whether another member is the same replica, whatever its role. */
  public boolean isSameReplica(GroupMember other) {
    return nodeId == other.nodeId && incarnation == other.incarnation;
  }

  /** Returns the same replica in another role. */
  public GroupMember as(Role next) {
    return new GroupMember(nodeId, incarnation, address, next);
  }
}
