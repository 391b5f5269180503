package dev.vez.ports.consensus;

import java.util.List;

/**
 * A replica from its creation to its deletion. A node that returns to a group gets a new
 * incarnation with a new Raft identity, so that no older configuration can count its vote (as in
 * Kafka's KIP-853).
 *
 * @param id 1 or greater, and never used again for this node and group; 0 on a standalone node
 * @param founders the members of a new group, identical on all of them. Empty if this replica waits
 *     until a leader adds it. Ignored once it has a log, which then determines the members
 */
public record Incarnation(long id, List<GroupMember> founders) {

  /** A replica that is not part of a cluster. */
  public static final Incarnation STANDALONE = new Incarnation(0, List.of());

  public Incarnation {
    founders = List.copyOf(founders);
  }
}
