package dev.vez.engine.delivery;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the payloads of the latest entries, so that a message that is delivered soon is not read
 * back from the store. In clusters, the payloads of an entry are parts of one array with the whole
 * entry, so they are evicted together, the oldest entry first. Only changed on the group thread,
 * but any thread can look up a payload.
 */
final class PayloadCache {

  private static final int BYTES_PER_PAYLOAD = 64;

  private final long bytesMax;
  private final Map<Long, Payloads> byIndex = new ConcurrentHashMap<>();
  private final ArrayDeque<Payloads> oldestFirst = new ArrayDeque<>();
  private long bytes;

  /**
   * @param bytesMax maximum size of all cached payloads and of the entries that they belong to; 0
   *     disables the cache
   */
  PayloadCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Caches the payloads of the messages that an entry publishes. */
  @SuppressWarnings("ReferenceEquality") // Counts each array once.
  void add(long index, List<Mutation> mutations) {
    Map<Integer, Bytes> byOrdinal = new HashMap<>();
    long size = 0;
    byte[] last = null;
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Put(PayloadRecord record, _)
          && record.published().index() == index) {
        byOrdinal.put(record.published().ordinal(), record.payload());
        byte[] array = record.payload().array();
        size += BYTES_PER_PAYLOAD + (array == last ? 0 : array.length);
        last = array;
      } else if (mutation instanceof Mutation.Put(DelayedMessageRecord delayed, _)
          && delayed.message().published().index() == index) {
        byOrdinal.remove(delayed.message().published().ordinal()); // Not needed soon.
      }
    }
    if (!byOrdinal.isEmpty() && size <= bytesMax) {
      Payloads payloads = new Payloads(index, byOrdinal, size);
      byIndex.put(index, payloads);
      oldestFirst.add(payloads);
      bytes += size;
      evict();
    }
  }

  /** Returns null for the run of a schedule, whose payload can change from lease to lease. */
  @Nullable Bytes find(MessageMetadata message) {
    return message.traits().run() == null ? find(message.published()) : null;
  }

  /** Returns a payload that does not keep its entry in memory. */
  @Nullable Bytes find(MessagePosition published) {
    Payloads payloads = byIndex.get(published.index());
    Bytes found = payloads == null ? null : payloads.byOrdinal().get(published.ordinal());
    return found == null ? null : found.compact();
  }

  private void evict() {
    while (bytes > bytesMax) {
      Payloads oldest = oldestFirst.remove();
      byIndex.remove(oldest.index());
      bytes -= oldest.bytes();
    }
  }

  /** The payloads of one entry. */
  private record Payloads(long index, Map<Integer, Bytes> byOrdinal, long bytes) {}
}
