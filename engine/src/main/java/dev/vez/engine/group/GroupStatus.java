package dev.vez.engine.group;

/** Status of the replica on this node. */
public sealed interface GroupStatus {

  /** The store is being opened, or the group has no leader yet. */
  record Starting() implements GroupStatus {}

  /** This node is the leader and accepts requests. */
  record Leading(long term) implements GroupStatus {}

  /**
   * Another node is the leader.
   *
   * @param leaderNodeId that node
   */
  record Following(long leaderNodeId) implements GroupStatus {}

  /** This node is not the leader and does not know which node is. */
  record LeaderUnknown() implements GroupStatus {}

  /**
   * The replica has failed and stays stopped until the process is restarted.
   *
   * @param cause the error
   */
  record Failed(Throwable cause) implements GroupStatus {}

  /** The replica was stopped on request. */
  record Stopped() implements GroupStatus {}
}
