package dev.vez.domain.id;

/**
 * Identifies a Raft group.
 *
 * @param number 0 for {@code default}; never reused
 * @param name for users; can be reused after the group was deleted
 */
public record GroupId(int number, String name) {

  /**
   * The group that every broker has. It also stores the API keys, the runtime configuration, the
   * members and the directory.
   */
  public static final GroupId DEFAULT = new GroupId(0, "default");

  /** Begins the names of the groups that {@code groups.per_queue} creates. */
  public static final String PER_QUEUE_PREFIX = "queue:";

  public boolean isDefault() {
    return number == 0;
  }

  /** Whether the group was created for one queue, and is deleted when it is unused. */
  public boolean isPerQueue() {
    return name.startsWith(PER_QUEUE_PREFIX);
  }

  /** Returns the start of log messages about this group; empty for {@code default}. */
  public String logPrefix() {
    return isDefault() ? "" : "Group " + name + ": ";
  }

  /**
   * Names the group at the start of a sentence that callers can see without permission for its
   * queues.
   */
  public String publicLabel() {
    return isPerQueue() ? "The group of a single queue" : "Group " + name;
  }
}
