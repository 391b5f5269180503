package dev.vez.engine.group;

import dev.vez.domain.hash.Digest;
import java.util.Map;

/**
 * State of the replica on one node.
 *
 * @param appliedIndex log index of the last applied entry
 * @param digest hash of the whole state; equal on all nodes at the same index
 * @param machineVersion version of the rules by which the group applies entries
 * @param earlierDigests digests at a few earlier log indexes, the same indexes on all replicas.
 *     They allow comparing busy replicas, which are rarely at the same index
 */
public record ReplicaState(
    long appliedIndex, Digest digest, int machineVersion, Map<Long, Digest> earlierDigests) {}
