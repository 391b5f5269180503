package dev.vez.domain.queue.state;

import dev.vez.domain.id.QueueId;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The queues that wait at one shared limit. They take turns in the order of their IDs. */
public final class LimitWaiters {

  private final SharedLimit limit;
  private final LimitMonitor monitor;

  final TreeMap<QueueId, WaitListsAtLimit> byQueue = new TreeMap<>();

  /** The queues that may be able to deliver. {@link #nextAfter} removes those that cannot. */
  private final TreeMap<QueueId, WaitListsAtLimit> ready = new TreeMap<>();

  /** The queues that know of capacity; see {@link MessageQueue#eligible}. */
  final SequencedSet<WaitListsAtLimit> listed = new LinkedHashSet<>();

  /** Whether flows wait although there is capacity. */
  boolean isEligible;

  /** Whether the capacity is reserved for a starved wait list until the entry ends. */
  boolean isReserved;

  LimitWaiters(SharedLimit limit, LimitMonitor monitor) {
    this.limit = limit;
    this.monitor = monitor;
  }

  /** Returns the wait lists of a queue, which begins to wait here if it has none. */
  public WaitListsAtLimit listsOf(MessageQueue queue) {
    WaitListsAtLimit lists = byQueue.get(queue.id);
    if (lists == null) {
      lists = new WaitListsAtLimit(queue, limit);
      byQueue.put(queue.id, lists);
      ready.put(queue.id, lists);
      queue.waiting.addLast(lists);
    }
    return lists;
  }

  public void remove(WaitListsAtLimit lists) {
    lists.unlist();
    byQueue.remove(lists.queue.id);
    ready.remove(lists.queue.id);
    lists.queue.waiting.remove(lists);
    monitor.update(limit);
  }

  /**
   * Whether a queue may take capacity now, because no other queue's turn comes first.
   *
   * @param list the wait list of the flow that asks, or null
   */
  public boolean isTurnOf(MessageQueue queue, @Nullable WaitList list) {
    WaitListsAtLimit next = next();
    if (next == null || next.queue == queue || (list != null && list.isStarved)) {
      return true;
    }
    boolean isThisRound = queue.id.compareTo(limit.turn()) > 0;
    return isThisRound == (next.queue.id.compareTo(limit.turn()) > 0)
        ? queue.id.compareTo(next.queue.id) < 0
        : isThisRound;
  }

  /** Returns the wait lists whose turn it is, or null if no waiting queue can deliver. */
  @Nullable WaitListsAtLimit next() {
    return nextAfter(limit.turn());
  }

  /** Returns the wait lists of the next queue after {@code last} that can deliver, or null. */
  @Nullable WaitListsAtLimit nextAfter(QueueId last) {
    while (!ready.isEmpty()) {
      Map.Entry<QueueId, WaitListsAtLimit> higher = ready.higherEntry(last);
      WaitListsAtLimit next = (higher == null ? ready.firstEntry() : higher).getValue();
      if (next.queue.deliverable) {
        return next;
      }
      ready.remove(next.queue.id);
      next.queue.passedOver.add(next);
    }
    return null;
  }

  /** Considers wait lists again that {@link #nextAfter} has removed. */
  void resume(WaitListsAtLimit lists) {
    if (byQueue.get(lists.queue.id) == lists) {
      ready.put(lists.queue.id, lists);
      lists.list();
    }
  }
}
