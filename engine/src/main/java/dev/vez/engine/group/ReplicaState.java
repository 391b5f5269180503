package dev.vez.engine.group;

import dev.vez.domain.hash.Digest;

/**
 * State of the replica on one node.
 *
 * @param appliedIndex log index of the last applied entry
 * @param digest hash of the whole state; equal on all nodes at the same index
 * @param machineVersion version of the rules by which the group applies entries
 */
public record ReplicaState(long appliedIndex, Digest digest, int machineVersion) {}
