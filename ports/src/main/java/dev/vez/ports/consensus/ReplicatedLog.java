package dev.vez.ports.consensus;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One replicated log, as seen by this node. Thread-safe. The returned stages never complete
 * exceptionally: failures are part of their values.
 */
public interface ReplicatedLog {

  /**
   * Starts the group. The listener receives every entry above {@code appliedIndex}, in log order.
   *
   * @param appliedIndex last entry that the store contains; entries and snapshots up to this index
   *     are skipped
   */
  void start(long appliedIndex, ConsensusListener listener);

  /**
   * Completes when the log is open and {@link #view} shows the members. A library may open the log
   * in the background after {@link #start} has returned. Does not complete if the group fails
   * before.
   */
  default CompletionStage<Void> whenOpen() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Proposes an entry.
   *
   * @param expectedTerm the term in which the caller is the leader
   * @param entry at least one byte; the caller must not write to the array afterwards
   * @return may complete before or after the listener receives the entry, on any thread
   * @throws IllegalArgumentException if the entry is empty or exceeds the size limit of the group;
   *     it is not appended. This is a bug in the caller, who knows the limit
   */
  CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry);

  /**
   * Checks the size of an entry for {@link #propose}.
   *
   * @param bytesMax the size limit of the group
   * @throws IllegalArgumentException if the entry is empty or exceeds the limit
   */
  static void checkEntry(byte[] entry, int bytesMax) {
    if (entry.length == 0 || entry.length > bytesMax) {
      throw new IllegalArgumentException(
          "Expected an entry of 1 to " + bytesMax + " bytes, but got " + entry.length);
    }
  }

  /**
   * Returns by how many bytes a member's first snapshot is brought forward. All members count the
   * same bytes. If they took snapshots at the same time, the whole group would slow down. Snapshots
   * are therefore staggered over three different times.
   *
   * @param snapshotBytes bytes of entries between snapshots
   */
  static long snapshotHeadStart(long nodeId, long snapshotBytes) {
    return nodeId % 3 * snapshotBytes / 3;
  }

  /**
   * Whether a committed entry survives a crash of this node even if its store was not synced. If
   * not, clients get a response only after the sync that includes the entry.
   */
  boolean isDurableOnCommit();

  /**
   * Changes the members of the group. This node must be the leader. Fails if another change is in
   * progress.
   */
  CompletionStage<ChangeResult> changeMembers(MembershipChange change);

  /** Transfers leadership from this node to a voter that has caught up. */
  CompletionStage<ChangeResult> transferLeadership(long nodeId);

  /**
   * Reports that the process of a node has ended. If that node was the leader and this node can
   * replace it, this node starts an election immediately instead of waiting for the election
   * timeout. This is only a hint: a false report causes an unnecessary leader change, but no other
   * harm. Never blocks for long.
   */
  void reportLeaderDown(long nodeId);

  /**
   * Requests a snapshot now, regardless of the threshold. Completes with {@link ChangeResult.Done}
   * once the snapshot is stored and earlier log entries may be purged.
   */
  CompletionStage<ChangeResult> takeSnapshot();

  /** Returns what this node knows about the group. Never blocks for long. */
  GroupView view();

  /** Progress while this node copies or installs the leader's snapshot. Never blocks for long. */
  default Optional<SnapshotCopy> snapshotCopy() {
    return Optional.empty();
  }

  /**
   * Stops the group permanently. The listener is not called after this method has returned.
   * Idempotent.
   *
   * @param cause shown in the log and in the health status
   */
  void stop(String cause);
}
