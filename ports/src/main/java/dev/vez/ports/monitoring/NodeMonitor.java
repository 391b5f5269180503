package dev.vez.ports.monitoring;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * Current state of this node. The cost of a call depends on the number of queues, never on the
 * number of messages or tenants. Thread-safe, never blocks.
 */
public interface NodeMonitor {

  /** Whether this node accepts calls: there is a leader, here or on another node. */
  boolean isServing();

  /** Returns all Raft groups, also those without a replica on this node. */
  List<GroupId> groups();

  /** Returns this node's replica of a group; empty if it has none, or is still opening it. */
  Optional<ReplicaReading> replica(GroupId group);

  /** Whether an error has stopped this node's replica of a group, or kept it from opening. */
  boolean hasFailed(GroupId group);

  /** Progress while this node copies or installs the leader's snapshot. */
  Optional<SnapshotCopy> snapshotCopy(GroupId group);

  /**
   * Returns a group's queues. Rejected if this node is not the leader, so that exactly one node of
   * a cluster reports each queue.
   */
  CompletionStage<Result<QueueReadings>> queues(GroupId group);

  /**
   * Returns when the latest complete backup was created, in seconds since 1970; empty if there is
   * none.
   */
  OptionalLong latestBackupSeconds();

  /** Whether a queue exists in a group with a replica on this node. */
  boolean hasQueue(String name);
}
