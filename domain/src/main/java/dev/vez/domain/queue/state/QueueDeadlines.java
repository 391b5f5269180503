package dev.vez.domain.queue.state;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queue in which something is due first, over all queues. There is one index for each
 * {@link Kind}.
 */
public final class QueueDeadlines {

  /** What can be due in a queue. */
  public enum Kind {
    /** At or before the earliest deadline of a lease. */
    LEASE_EXPIRY(0),
    /** At or before the time at which the worker time of a lease is charged again. */
    WORKER_TIME_CHARGE(1),
    /** The first delay of a message ends, or the first pending message of a flow expires. */
    FLOW_WAKE(2),
    /** The first idempotency key must be checked. */
    IDEMPOTENCY_KEY_CHECK(3),
    /** The first flow must be checked. */
    FLOW_CHECK(4),
    /** A purge or redrive continues. */
    SWEEP(5);

    /** Index in {@link MessageQueue#dueMicros}. */
    private final int index;

    Kind(int index) {
      this.index = index;
    }
  }

  private final int kind;
  private final TreeSet<MessageQueue> queues;

  /** Creates an empty index. There must be no other one of this kind for the same queues. */
  public QueueDeadlines(Kind kind) {
    this.kind = kind.index;
    this.queues =
        new TreeSet<>(Comparator.comparingLong(this::of).thenComparing(queue -> queue.id));
  }

  /** Returns when the queue is due, {@link Long#MAX_VALUE} if nothing is. */
  public long of(MessageQueue queue) {
    return queue.dueMicros[kind];
  }

  /** Notes that something in the queue is due at this time. */
  public void note(MessageQueue queue, long micros) {
    if (micros < of(queue)) {
      replace(queue, micros);
    }
  }

  /** Sets when the queue is due; {@link Long#MAX_VALUE} if nothing is. */
  public void replace(MessageQueue queue, long micros) {
    if (of(queue) != Long.MAX_VALUE) {
      queues.remove(queue);
    }
    queue.dueMicros[kind] = micros;
    if (micros != Long.MAX_VALUE) {
      queues.add(queue);
    }
  }

  /** Removes a deleted queue. */
  public void forget(MessageQueue queue) {
    replace(queue, Long.MAX_VALUE);
  }

  /**
   * Returns the queue that is overdue for the longest time at {@code nowMicros}, or null if none is
   * due.
   */
  public @Nullable MessageQueue firstDue(long nowMicros) {
    return queues.isEmpty() || nextMicros() > nowMicros ? null : queues.first();
  }

  /** Returns the first {@code max} queues that are due, the one that is overdue longest first. */
  public List<MessageQueue> due(long nowMicros, int max) {
    return firstDue(nowMicros) == null
        ? List.of()
        : queues.stream().takeWhile(queue -> of(queue) <= nowMicros).limit(max).toList();
  }

  /** Returns when the first queue is due, {@link Long#MAX_VALUE} if none is. */
  public long nextMicros() {
    return queues.isEmpty() ? Long.MAX_VALUE : of(queues.first());
  }
}
