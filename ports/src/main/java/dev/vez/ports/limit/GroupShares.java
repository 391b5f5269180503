package dev.vez.ports.limit;

/**
 * Divides a node's memory budgets among its Raft groups. The shares are fixed at startup, so a node
 * can hold all groups, and no group can take another's memory.
 *
 * @param groupsMax maximum number of groups besides {@code default}, 0 to {@link #GROUPS_LIMIT}
 */
public record GroupShares(int groupsMax) {

  /** Upper bound for {@code groupsMax}. */
  public static final int GROUPS_LIMIT = 32;

  /** For a node that has only the group {@code default}. */
  public static final GroupShares UNDIVIDED = new GroupShares(0);

  public GroupShares {
    if (groupsMax < 0 || groupsMax > GROUPS_LIMIT) {
      throw new IllegalArgumentException(
          "The number of groups must be from 0 to " + GROUPS_LIMIT + ", but is " + groupsMax);
    }
  }

  /**
   * Returns a group's share of a budget, rounded down. If groups are allowed, {@code default} gets
   * half, and the others divide the rest equally.
   *
   * @param group number of the group, 0 for {@code default}
   */
  public long of(int group, long budget) {
    if (groupsMax == 0) {
      return budget;
    }
    return group == 0 ? budget / 2 : budget / 2 / groupsMax;
  }
}
