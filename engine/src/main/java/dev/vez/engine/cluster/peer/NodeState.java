package dev.vez.engine.cluster.peer;

import dev.vez.engine.group.ReplicaState;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.SnapshotCopy;
import java.util.Optional;

/**
 * What a node reports about itself, and about its replica of one group.
 *
 * @param view the group as it sees it
 * @param incarnation of its replica; 0 if it has none that is running
 * @param groupsMax number of named groups for which it has memory
 * @param newestMachineVersion the newest machine version that it supports
 * @param isDiskNearlyFull whether less than twice its disk reserve is free
 * @param hasFailed whether an error has stopped its replica
 * @param replica state of its replica, empty if it is not open or too busy to answer
 * @param snapshotCopy its progress, if it is copying or installing the leader's snapshot
 */
public record NodeState(
    GroupView view,
    long incarnation,
    int groupsMax,
    int newestMachineVersion,
    boolean isDiskNearlyFull,
    boolean hasFailed,
    Optional<ReplicaState> replica,
    Optional<SnapshotCopy> snapshotCopy) {

  /** Whether the node is a member of the group, and not only about to join it. */
  public boolean hasLog() {
    return lastIndex() > 0;
  }

  /** The latest term that the node knows. */
  public long term() {
    return view.term();
  }

  /** Log index of its last entry, committed or not; 0 if it has no log yet. */
  public long lastIndex() {
    return view.lastIndex();
  }

  /** Log index of the last entry that the replica has applied, 0 if it is not open. */
  public long appliedIndex() {
    return replica.map(ReplicaState::appliedIndex).orElse(0L);
  }
}
