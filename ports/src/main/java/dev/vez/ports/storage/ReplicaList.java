package dev.vez.ports.storage;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of named groups that a node has on its disk. Unlike the node's copy of the
 * directory, the list never goes back in a crash.
 *
 * @param directoryIndex index of the directory that caused the last change; older directories are
 *     ignored
 */
public record ReplicaList(long directoryIndex, List<Replica> replicas) {

  public static final ReplicaList EMPTY = new ReplicaList(0, List.of());

  /** What the node does with a replica. */
  public enum State {
    /** Runs it. A missing store is damage. */
    ACTIVE,
    /** Deletes it, also after a crash. */
    DELETING,
    /** Stops it, and keeps its store and log for salvage. */
    SETTING_ASIDE
  }

  /**
   * A replica.
   *
   * @param group number of its group
   * @param since log index in {@code default} at which it was assigned to the node
   */
  public record Replica(int group, long since, State state) {}

  public ReplicaList {
    replicas = List.copyOf(replicas);
  }

  /** Returns the replica of a group, or null. */
  public @Nullable Replica find(int group) {
    return replicas.stream().filter(each -> each.group == group).findAny().orElse(null);
  }

  /** Returns a copy with a new or changed replica. */
  public ReplicaList with(Replica replica, long index) {
    return new ReplicaList(
        index,
        Stream.concat(without(replica.group).replicas.stream(), Stream.of(replica)).toList());
  }

  /** Returns a copy without the replica of a group. */
  public ReplicaList without(int group) {
    return new ReplicaList(
        directoryIndex, replicas.stream().filter(each -> each.group != group).toList());
  }
}
