package dev.vez.adapters.grpc.call;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Records the lease under which each message was last delivered to each connection. {@code fila.v1}
 * clients do not see leases, so the broker needs this to distinguish the current consumer's nack
 * from a late one.
 *
 * <p>Only recent deliveries are kept. A nack for an older delivery is treated as if the connection
 * had never received the message. Thread-safe.
 */
public final class DeliveredLeases {

  /** Maximum number of entries: about 30 MB. */
  static final int MAX = 200_000;

  private record Key(long connection, MessageId message) {}

  private final Map<Key, LeaseId> leases =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, LeaseId> eldest) {
          return size() > MAX;
        }
      };

  /**
   * Adds a delivery. Call this before the message is sent, because the client may settle it at
   * once.
   */
  synchronized void add(long connection, MessageId message, LeaseId lease) {
    leases.put(new Key(connection, message), lease);
  }

  /** Returns the lease of the latest delivery; {@link LeaseId#NONE} if not known. */
  public synchronized LeaseId find(long connection, MessageId message) {
    return leases.getOrDefault(new Key(connection, message), LeaseId.NONE);
  }

  /** Removes a message that was settled. */
  public synchronized void remove(long connection, MessageId message) {
    leases.remove(new Key(connection, message));
  }
}
