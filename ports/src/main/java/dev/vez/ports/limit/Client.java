package dev.vez.ports.limit;

import dev.vez.domain.id.QueueId;

/** A client that shares the log, the disk and the script threads of the broker with others. */
public sealed interface Client {

  /**
   * The owner of an API key.
   *
   * @param id as in {@code Caller.clientId}
   */
  record Named(String id) implements Client {}

  /**
   * A queue that belongs to no client, and counts as a client of its own. Its ID is unique only
   * within its Raft group.
   */
  record OfQueue(int group, QueueId queue) implements Client {}

  /** The sources of changes to the catalogue. The changes of each source keep their order. */
  enum OfCatalogue implements Client {
    /** All administrators together. */
    ADMINISTRATORS,
    /** The nodes of the cluster. */
    NODES
  }
}
