package dev.vez.domain.command;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.NamePatterns;
import java.util.List;

/**
 * A command that concerns named groups. {@link AdvanceFence} and {@link CloseGroup} belong in the
 * log of their group; the others change the directory, in the log of {@code default}. All are
 * idempotent.
 */
public sealed interface GroupCommand extends CatalogueCommand {

  /**
   * A reachable node, which may be given replicas.
   *
   * @param groupsMax number of named groups for which it has memory
   */
  record Candidate(long nodeId, int groupsMax) {}

  /**
   * Sets the maximum number of groups, and adds nodes to groups that have too few. Creates the
   * directory if there is none.
   *
   * @param groupsMax 0 to 32
   */
  record UpdateCapacity(int groupsMax, List<Candidate> candidates) implements GroupCommand {}

  /**
   * Creates a group. From then on, {@code default} rejects its names.
   *
   * @param nodes three or five of the candidates, the preferred leader first; empty to choose those
   *     with the fewest replicas
   */
  record CreateGroup(
      String name, NamePatterns patterns, List<Long> nodes, List<Candidate> candidates)
      implements GroupCommand {}

  /** Gives a group more names. */
  record AddPatterns(String name, NamePatterns patterns) implements GroupCommand {}

  /**
   * Changes the wanted nodes of a group. Replaces an unfinished move.
   *
   * @param nodes three or five nodes, the preferred leader first. New ones must be candidates
   */
  record MoveGroup(String name, List<Long> nodes, List<Candidate> candidates)
      implements GroupCommand {}

  /**
   * Reports that a leaving replica is no longer a Raft member, so that its node may delete it.
   *
   * @param changedIndex of the placement in which the replica was leaving. The report is ignored
   *     after a later change, which may have taken the replica back
   */
  record ReleaseReplica(int group, long nodeId, long changedIndex) implements GroupCommand {}

  /**
   * Removes a closed group from the directory. Its names return to {@code default}.
   *
   * @param isForced whether the group is not closed, but has lost its majority for good
   */
  record RemoveGroup(int group, boolean isForced) implements GroupCommand {}

  /**
   * Raises the fence, and adopts what {@code default} had decided by then. Ignored unless the index
   * is above the fence.
   *
   * @param index a log index of {@code default}, which the leader's node has applied
   */
  record AdvanceFence(long index, GroupSettings settings, int machineVersion)
      implements GroupCommand {}

  /**
   * Closes a group for good, unless it has queues.
   *
   * @param onlyWithoutSettings whether settings also keep it open
   */
  record CloseGroup(boolean onlyWithoutSettings) implements GroupCommand {}

  /** The possible outcomes. */
  sealed interface Outcome extends CommandOutcome {}

  /** The change has taken effect, now or earlier. */
  record Changed() implements Outcome {}

  /** Rejected: there are already {@code groupsMax} groups. */
  record TooManyGroups(int groupsMax) implements Outcome {}

  /** Rejected: the directory has no such group. */
  record UnknownGroup(String name) implements Outcome {}

  /**
   * Rejected: the request conflicts with the current state.
   *
   * @param problem what is wrong, and what the operator can do
   */
  record Invalid(String field, String problem) implements Outcome {}
}
