package dev.vez.ports.consensus;

import dev.vez.ports.peers.PeerService;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import java.util.Optional;

/** Opens this node's replicas of the groups. Thread-safe. */
public interface ReplicatedLogFactory extends AutoCloseable {

  /**
   * Opens the group, which the caller must then start. It can be open only once.
   *
   * @param group number of the group
   * @param logged last position that the group's log is known to have had on this node
   * @param incarnation must keep its ID until the log is deleted
   * @throws DamagedStoreException if the log is missing although it had entries: without it, the
   *     node could cast votes that contradict entries it has acknowledged. If only the end of the
   *     log is missing, the group reports this as a failure after its start
   */
  ReplicatedLog open(int group, AppliedPosition logged, Incarnation incarnation);

  /**
   * Deletes the log and the snapshots of a group, which must be stopped or not open. Afterwards,
   * the group can be opened again, as a new replica. Blocks. Idempotent: another call completes a
   * deletion that a crash has interrupted. The default is for groups without a log.
   */
  default void delete(int group) {}

  /**
   * Returns the handler for the library's requests from other nodes. Empty if the library needs no
   * other nodes, or has a transport of its own.
   */
  default Optional<PeerService> peerService() {
    return Optional.empty();
  }

  /** Closes the resources of the library. The group must be stopped. Blocks. Idempotent. */
  @Override
  default void close() {}
}
