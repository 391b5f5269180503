package dev.vez.ports.monitoring;

/**
 * This node's replica.
 *
 * @param isLeader whether this node is the leader
 * @param leaderChanges term of the leader, which increases with each leader change
 * @param appliedIndex log index of the last entry in the store of this node
 * @param hasFoundDivergence whether this node is the leader, and replicas have different data at
 *     the same log index
 */
public record ReplicaReading(
    boolean isLeader, long leaderChanges, long appliedIndex, boolean hasFoundDivergence) {}
