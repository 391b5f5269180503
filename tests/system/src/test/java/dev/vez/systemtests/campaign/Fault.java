package dev.vez.systemtests.campaign;

import java.util.List;
import java.util.stream.Stream;

/** Faults that {@link Nemesis} injects. */
enum Fault {
  /** Kills a leader with {@code kill -9} and restarts it. */
  KILL_LEADER,
  /** Kills a follower with {@code kill -9} and restarts it. */
  KILL_FOLLOWER,
  /** Kills all nodes at once with {@code kill -9} and restarts them. */
  KILL_ALL,
  /** Pauses a leader with SIGSTOP. */
  PAUSE_LEADER,
  /** Pauses any node with SIGSTOP. */
  PAUSE_ANY,
  /** Disconnects a leader from both other nodes. */
  ISOLATE_LEADER,
  /** Disconnects any node from both other nodes. */
  ISOLATE_ANY,
  /** Blocks the traffic of a node in one direction. */
  ONE_WAY,
  /** Disconnects two nodes from each other, but not from the third. */
  BRIDGE,
  /** Delays all traffic of a node. */
  SLOW,
  /** Disconnects and reconnects a leader several times. */
  FLAP,
  /** Deletes the data of a node, removes it and lets it join again. */
  WIPE,
  /**
   * Stops a node until the others have truncated the log entries that it needs, so that it needs a
   * snapshot.
   */
  LAG,
  /** Restarts all nodes, one after the other. */
  ROLLING_RESTART,
  /** Removes a running node and lets it join again. */
  REMOVE_AND_JOIN,
  /** Transfers leaderships to random nodes. */
  TRANSFER,
  /** Kills all nodes at once while a Raft group moves to another node. */
  KILL_ALL_DURING_MOVE,
  /** Kills all nodes at once while a Raft group is created, and again while it is deleted. */
  KILL_ALL_DURING_CREATION;

  /** The faults that need named Raft groups. */
  static final List<Fault> OF_GROUPS = List.of(KILL_ALL_DURING_MOVE, KILL_ALL_DURING_CREATION);

  /** Returns the faults for a cluster with or without named groups. */
  static List<Fault> all(boolean hasGroups) {
    return Stream.of(values()).filter(each -> hasGroups || !OF_GROUPS.contains(each)).toList();
  }
}
