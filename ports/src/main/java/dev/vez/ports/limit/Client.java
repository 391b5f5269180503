package dev.vez.ports.limit;

import dev.vez.domain.id.QueueId;

/** A client that shares the log, the disk and the script threads of the broker with others. */
public sealed interface Client {

  /** Returns the holder of a bound API key's quotas; this client if the tenant is empty. */
  default Client part(String boundTenant) {
    return boundTenant.isEmpty() ? this : new OfTenant(this, boundTenant);
  }

  /** A tenant that uses the queues of a client with bound API keys. */
  record OfTenant(Client owner, String tenant) implements Client {}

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
