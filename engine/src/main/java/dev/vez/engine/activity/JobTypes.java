package dev.vez.engine.activity;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.ports.delivery.MessageContent;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The types of the latest deliveries, in queues whose workers decline jobs. They show whether a
 * declined type succeeds on other workers: only the delivery thread sees a job's type, and only the
 * group thread its success. Thread-safe.
 */
public final class JobTypes {

  private static final int JOBS_MAX = 10_000;

  private final Set<QueueId> watched = ConcurrentHashMap.newKeySet();

  /** Guarded by this. */
  private final SequencedMap<MessageId, String> types = new LinkedHashMap<>();

  /** Remembers the type of a job if its queue is watched. */
  public void delivered(QueueId queue, MessageId job, MessageContent content) {
    if (watched.contains(queue)) {
      put(job, content.type());
    }
  }

  private synchronized void put(MessageId job, String type) {
    types.putLast(job, type);
    if (types.size() > JOBS_MAX) {
      types.pollFirstEntry();
    }
  }

  /** Returns the type of a job and forgets it; null if it is not known. */
  synchronized @Nullable String remove(MessageId job) {
    return types.remove(job);
  }

  synchronized void clear() {
    types.clear();
  }

  void watch(QueueId queue) {
    watched.add(queue);
  }

  void unwatch(QueueId queue) {
    watched.remove(queue);
  }
}
