package dev.vez.simulation.world;

/** Kinds of faults. */
public enum FaultKind {
  /** The node loses power. All unsynced data is lost. */
  POWER_LOSS,
  /** The node loses power during writeback. Each store keeps a random part of its unsynced data. */
  TORN_POWER_LOSS,
  /** The process is killed. Everything that it has written survives. */
  PROCESS_KILL,
  /** The power fails while an entry is being written. */
  POWER_LOSS_IN_WRITE,
  /** The power fails during a sync. */
  POWER_LOSS_IN_SYNC,
  /** The node fails again before it has recovered. */
  CRASH_IN_RECOVERY,
  /** The node shuts down cleanly. */
  SHUTDOWN,
  WRITE_ERROR,
  SYNC_ERROR,
  READ_ERROR,
  /** A checkpoint cannot be written, for example because the disk is full. */
  CHECKPOINT_ERROR,
  /** A thread of the node is suspended for a while. */
  SLOW_THREAD,
  /** A node is suspended for a while, with all its timers. */
  NODE_SUSPENDED,
  /** A sync takes long. */
  SLOW_SYNC,
  CLOCK_JUMP,
  /** The clocks of a node run too fast or too slow. */
  CLOCK_DRIFT,
  REQUEST_LOST,
  ANSWER_LOST,
  CLIENT_DIED,
  /** A job kills its worker. */
  WORKER_KILLED,

  /** A worker abandons a job that hangs. */
  JOB_ABANDONED,

  /** A worker of an old release declines a job. */
  JOB_DECLINED,

  /** The connection of a worker breaks. */
  CONNECTION_BROKEN,
  /** A worker is suspended for a while. */
  WORKER_SUSPENDED,
  /** A client has failed, and the node notices it late. */
  HALF_OPEN,
  /** A consumer settles a message long after its lease has expired. */
  ZOMBIE_SETTLES,
  HOOK_FAILURE,
  /** A script runs into an endless loop and is stopped. */
  RUNAWAY_SCRIPT,
  /** A proposal never reaches the log. */
  PROPOSAL_LOST,
  /** A proposal reaches the log late, possibly in a later term. */
  PROPOSAL_LATE,
  /** A proposal was appended in another term than it was made for. */
  OTHER_TERM,
  /** A proposal is appended, but its proposer never learns whether it is committed. */
  ANSWERED_UNKNOWN,
  /** A member starts an election although there is a leader. */
  LEADER_CHANGE,
  /** A leadership transfer. */
  TRANSFER,
  /** Links between nodes are cut, in one direction or both. */
  PARTITION,
  /** A connection between two nodes stalls for a while, as when packets are lost. */
  STALLED_CONNECTION,
  /** A node leaves a group or comes back. */
  MEMBERSHIP_CHANGE,
  /** One node receives nothing of the group {@code default} for a while, but all other messages. */
  DEFAULT_DELAYED,
  /** The group {@code default} has no leader until all other groups have made progress. */
  DEFAULT_OUTAGE,
  /** The power fails while a replica is being created or deleted. */
  POWER_LOSS_IN_REPLICA_CHANGE,
  /** A named group is moved to other nodes. */
  GROUP_MOVED,
  /** A named group is deleted while clients use its names. */
  GROUP_DELETED,
  /** A node loses its disk, and joins again with the same ID. */
  NODE_REPLACED
}
