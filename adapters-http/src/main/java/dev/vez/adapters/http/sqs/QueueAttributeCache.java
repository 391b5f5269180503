package dev.vez.adapters.http.sqs;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches the attributes of queues for up to a second, for sending and receiving. In a cluster with
 * API keys, each read commits a log entry, which would double the latency of these calls.
 * Thread-safe.
 */
final class QueueAttributeCache {

  private static final long AGE_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int ENTRIES_MAX = 256;

  /** A caller must not learn the attributes of a queue for which it has no permission. */
  private record Key(String apiKey, String queue) {}

  /** Replaced as a whole, so that a slow read cannot insert a stale entry after a clear. */
  private record Cache(long sinceNanos, Map<Key, SqsQueue> queues) {}

  private final LongSupplier nanos;
  private volatile Cache cache;

  QueueAttributeCache(LongSupplier nanos) {
    this.nanos = nanos;
    this.cache = new Cache(nanos.getAsLong(), new ConcurrentHashMap<>());
  }

  /** Returns the queue from this API key's cache entries, or reads it on a miss. */
  SqsQueue get(String apiKey, String name, Supplier<SqsQueue> read) {
    if (nanos.getAsLong() - cache.sinceNanos() >= AGE_MAX_NANOS
        || cache.queues().size() >= ENTRIES_MAX) {
      clear();
    }
    Map<Key, SqsQueue> queues = cache.queues();
    Key key = new Key(apiKey, name);
    SqsQueue queue = queues.get(key);
    if (queue == null) {
      queue = read.get();
      queues.put(key, queue);
    }
    return queue;
  }

  /** Forgets all queues. */
  void clear() {
    cache = new Cache(nanos.getAsLong(), new ConcurrentHashMap<>());
  }
}
