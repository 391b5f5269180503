package dev.vez.ports.consensus;

/**
 * A change to the members of the group. Only one change can be in progress. Has no effect if the
 * members are already as requested.
 */
public sealed interface MembershipChange {

  /** Adds a node that receives every entry but does not vote. */
  record AddLearner(GroupMember learner) implements MembershipChange {}

  /**
   * Makes a learner or a new node a voter, once it has every entry that was committed before the
   * change began. After a failure, a learner may have left the group.
   */
  record AddVoter(GroupMember voter) implements MembershipChange {}

  /**
   * Removes a node, which may be the leader. The node keeps its stored data. Fails while another
   * change is pending, even if the node is not a member.
   */
  record Remove(long nodeId) implements MembershipChange {}
}
