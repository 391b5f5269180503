package dev.vez.ports.monitoring;

import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.ports.result.Result;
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

  /** Returns this node's replica; empty if it has none, or is still opening it. */
  Optional<ReplicaReading> replica();

  /** Progress while this node copies or installs the leader's snapshot. */
  Optional<SnapshotCopy> snapshotCopy();

  /**
   * Returns the queues. Rejected if this node is not the leader, so that exactly one node of a
   * cluster reports each queue.
   */
  CompletionStage<Result<QueueReadings>> queues();

  /**
   * Returns when the latest complete backup was created, in seconds since 1970; empty if there is
   * none.
   */
  OptionalLong latestBackupSeconds();

  /** Whether a queue exists, on any node of the cluster. */
  boolean hasQueue(String name);
}
