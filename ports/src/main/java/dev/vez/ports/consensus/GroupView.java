package dev.vez.ports.consensus;

import java.util.List;

/**
 * What this node knows about the group at one moment. Other nodes may have newer information.
 *
 * @param term current term, 0 if unknown
 * @param leaderNodeId leader in this term, 0 if unknown
 * @param members ordered by node ID, from the latest configuration in this node's log. During joint
 *     consensus, the union of the old and the new configuration
 * @param lastIndex log index of the last entry on this node, committed or not
 * @param committedIndex log index of the last committed entry, as far as this node knows
 * @param snapshotIndex log index of the newest snapshot, 0 if there is none
 */
public record GroupView(
    long term,
    long leaderNodeId,
    List<GroupMember> members,
    long lastIndex,
    long committedIndex,
    long snapshotIndex) {

  /** The view of a node without an open replica. */
  public static final GroupView UNKNOWN = new GroupView(0, 0, List.of(), 0, 0, 0);

  public GroupView {
    members = List.copyOf(members);
  }

  /** Returns a copy with another leader, 0 for none. */
  public GroupView withLeader(long nodeId) {
    return new GroupView(term, nodeId, members, lastIndex, committedIndex, snapshotIndex);
  }

  /** Returns the IDs of all members, in order. */
  public List<Long> nodes() {
    return members.stream().map(GroupMember::nodeId).toList();
  }

  /** Returns the IDs of the voters, in order. */
  public List<Long> voters() {
    return members.stream()
        .filter(each -> each.role() == GroupMember.Role.VOTER)
        .map(GroupMember::nodeId)
        .toList();
  }
}
