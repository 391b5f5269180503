package dev.vez.engine.admission;

import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a Raft group has disk space for new messages. A node can fill up with other
 * groups' messages, so the leader's own disk is not enough to go by. Thread-safe.
 */
public final class GroupDisk {

  private final DiskReserve local;
  private volatile @Nullable Rejection remote;
  private volatile Map<String, Long> exceededShares = Map.of();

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

  /**
   * Sets the clients that exceed their share on other nodes with a replica.
   *
   * @param nodesByClient one such node for each ID from {@link DiskReserve#clientsOverShare}
   */
  public void setExceededShares(Map<String, Long> nodesByClient) {
    exceededShares = Map.copyOf(nodesByClient);
  }

  /** Why redrives and the new messages of all clients are rejected, null if they are accepted. */
  public @Nullable Rejection refusal() {
    Rejection full = local.refusal();
    return full == null ? remote : full;
  }

  /** Why the new messages of a client are rejected, null if they are accepted. */
  public @Nullable Rejection refusal(Client client) {
    Rejection full = local.refusal(client);
    return full == null ? remoteRefusal(client) : full;
  }

  private @Nullable Rejection remoteRefusal(Client client) {
    Long node = exceededShares.isEmpty() ? null : exceededShares.get(DiskShares.idOf(client));
    return node == null
        ? remote
        : DiskReserve.rejection(
            "the disk of node %d is nearly full, and your messages occupy more than the space left"
                .formatted(node));
  }
}
