package dev.vez.engine.messaging;

import dev.vez.domain.effect.ScheduleDue;
import dev.vez.domain.id.QueueId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Due schedules that wait for the leader's answer. The tenants of a queue take turns. Memory is
 * limited, and no queue or tenant can use it up. A schedule that does not fit is discarded: the
 * state machine asks again. Thread-safe.
 */
final class DueSchedules {

  /** Maximum number of schedules. One queue can use half of it, and one tenant a fifth. */
  static final int MAX = 20_000;

  private static final class OfQueue {

    /** By tenant and unique key. The tenant whose turn is next comes first. */
    final SequencedMap<String, SequencedMap<String, ScheduleDue>> tenants = new LinkedHashMap<>();

    int count;
  }

  private final Map<QueueId, OfQueue> queues = new HashMap<>();
  private int count;

  /**
   * Adds a schedule, which replaces one with the same unique key.
   *
   * @return whether its queue was idle. If so, the caller must call {@link #take} until the result
   *     is empty
   */
  synchronized boolean add(ScheduleDue due) {
    boolean wasIdle = !queues.containsKey(due.queue());
    OfQueue queue = queues.computeIfAbsent(due.queue(), _ -> new OfQueue());
    SequencedMap<String, ScheduleDue> ofTenant = queue.tenants.get(due.tenant());
    int free = MAX - count;
    if (queue.count < free && (ofTenant == null || ofTenant.size() < free / 4)) {
      ofTenant = queue.tenants.computeIfAbsent(due.tenant(), _ -> new LinkedHashMap<>());
      if (ofTenant.put(due.message().traits().uniqueKey(), due) == null) {
        queue.count++;
        count++;
      }
    }
    return wasIdle;
  }

  /** Removes the next schedules of a queue. If there are none, the queue is idle again. */
  synchronized List<ScheduleDue> take(QueueId id, int max) {
    OfQueue queue = Objects.requireNonNull(queues.get(id));
    List<ScheduleDue> taken = new ArrayList<>();
    while (taken.size() < max && !queue.tenants.isEmpty()) {
      var tenant = queue.tenants.pollFirstEntry();
      taken.add(tenant.getValue().pollFirstEntry().getValue());
      if (!tenant.getValue().isEmpty()) {
        queue.tenants.put(tenant.getKey(), tenant.getValue());
      }
    }
    queue.count -= taken.size();
    count -= taken.size();
    if (taken.isEmpty()) {
      queues.remove(id);
    }
    return taken;
  }
}
