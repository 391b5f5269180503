package dev.vez.ports.storage;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.StateReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Stores the replicated state. Only the group thread writes. {@link #sync}, {@link #readPayload},
 * {@link #readPayloads} and {@link #readFailures} may run concurrently on other threads.
 *
 * <p>All failures are {@link StoreException}s. After a failed write or sync, every later {@link
 * #write} or {@link #sync} fails too, because the stored state is uncertain.
 */
public interface StateStore extends StateReader, AutoCloseable {

  /** Returns the position of the last write; {@link AppliedPosition#NONE} in a new store. */
  AppliedPosition applied();

  /**
   * Returns the last position that the group's log is known to have had on this node, at least
   * {@link #applied()}. It is later than that if the node was killed and the store relies on the
   * log for its latest writes. A log that ends earlier is incomplete.
   */
  default AppliedPosition logged() {
    return applied();
  }

  /**
   * Atomically writes all mutations of one entry, and its position. All later reads see them. They
   * become durable with the next {@link #sync}.
   *
   * @throws IllegalArgumentException if the index of the write is not greater than that of {@link
   *     #applied()}
   */
  void write(StoreWrite write);

  /**
   * Reads the payloads of several messages. Costs less than {@link #readPayload} if they were
   * published one after another. The result may lack payloads that exist; read those by {@link
   * #readPayload}.
   *
   * @param published positions at which the messages were published, at least one
   * @param bytesMax size of the payloads after which to stop; the last one may exceed it
   */
  default Map<MessagePosition, Bytes> readPayloads(
      QueueId queue, SortedSet<MessagePosition> published, long bytesMax) {
    Map<MessagePosition, Bytes> found = new HashMap<>();
    long bytes = 0;
    for (MessagePosition position : published) {
      Optional<Bytes> payload = bytes < bytesMax ? readPayload(queue, position) : Optional.empty();
      if (payload.isPresent()) {
        found.put(position, payload.get());
        bytes += payload.get().size();
      }
    }
    return found;
  }

  /** Makes all earlier writes durable. Blocks. Only one caller at a time is allowed. */
  void sync();

  /**
   * Copies the state as of {@link #applied()} to {@code folder}, which must not exist. The copy is
   * durable. Only the group's apply loop calls this, so there are no concurrent writes.
   *
   * @return the position read from the copy itself
   */
  AppliedPosition checkpoint(Path folder);

  /** Closes the store. Data that was not synced may be lost. Idempotent. */
  @Override
  void close();
}
