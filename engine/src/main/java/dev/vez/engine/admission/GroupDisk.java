package dev.vez.engine.admission;

import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a Raft group has disk space for new messages. A node can fill up with other
 * groups' messages, so the leader's own disk is not enough to go by. Thread-safe.
 */
public final class GroupDisk {

  private final DiskReserve local;
  private volatile @Nullable Rejection remote;

  public GroupDisk(DiskReserve local) {
    this.local = local;
  }

  /** Sets another node with a replica whose disk is below its reserve; empty if there is none. */
  public void setFullNode(OptionalLong nodeId) {
    remote =
        nodeId.isEmpty()
            ? null
            : DiskReserve.rejection("the disk of node " + nodeId.getAsLong() + " is nearly full");
  }

  /** Why redrives and the new messages of all clients are rejected, null if they are accepted. */
  public @Nullable Rejection refusal() {
    Rejection full = local.refusal();
    return full == null ? remote : full;
  }

  /** Why the new messages of a client are rejected, null if they are accepted. */
  public @Nullable Rejection refusal(Client client) {
    Rejection full = local.refusal(client);
    return full == null ? remote : full;
  }
}
