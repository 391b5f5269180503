package dev.vez.ports.consensus;

/**
 * A change to the members of the group. Only one change can be in progress. Has no effect if the
 * members are already as requested.
 */
public sealed interface MembershipChange {

  /** Adds a node that receives every entry but does not vote. */
  record AddLearner(GroupMember learner) implements MembershipChange {}

  /**
   * Makes a learner or a new node a voter. Completes only once it has caught up with the leader, so
   * that a node with an empty log never counts towards the majority.
   */
  record AddVoter(GroupMember voter) implements MembershipChange {}

  /** Removes a node, which may be the leader. The node keeps its stored data. */
  record Remove(long nodeId) implements MembershipChange {}
}
