package dev.vez.domain.queue.state;

import java.util.NavigableSet;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lease that is due first, over all queues: at its deadline, or for its next charge. Each
 * queue is registered with a time no later than its first lease's deadline. The registration is
 * corrected only when necessary, so that an ack does not cost anything here.
 */
public final class LeaseDeadlines {

  private final Function<MessageQueue, NavigableSet<Lease>> leases;
  private final ToLongFunction<Lease> time;
  private final ObjLongConsumer<Lease> setTime;
  private final QueueDeadlines queues;

  private LeaseDeadlines(
      Function<MessageQueue, NavigableSet<Lease>> leases,
      ToLongFunction<Lease> time,
      ObjLongConsumer<Lease> setTime,
      QueueDeadlines queues) {
    this.leases = leases;
    this.time = time;
    this.setTime = setTime;
    this.queues = queues;
  }

  /** Creates an empty index of the times at which leases expire. */
  public static LeaseDeadlines ofExpiry() {
    return new LeaseDeadlines(
        queue -> queue.deadlines,
        lease -> lease.deadlineMicros,
        (lease, micros) -> lease.deadlineMicros = micros,
        new QueueDeadlines(QueueDeadlines.Kind.LEASE_EXPIRY));
  }

  /** Creates an empty index of the times at which the worker time of leases is charged again. */
  public static LeaseDeadlines ofCharges() {
    return new LeaseDeadlines(
        queue -> queue.charges,
        lease -> lease.nextChargeMicros,
        (lease, micros) -> lease.nextChargeMicros = micros,
        new QueueDeadlines(QueueDeadlines.Kind.WORKER_TIME_CHARGE));
  }

  /** Adds a lease to those of its queue. */
  public void add(Lease lease) {
    MessageQueue queue = lease.flow.queue;
    leases.apply(queue).add(lease);
    queues.note(queue, time.applyAsLong(lease));
  }

  /** Stops tracking the deadline of a lease. */
  public void remove(Lease lease) {
    leases.apply(lease.flow.queue).remove(lease);
  }

  /** Changes the time of a lease, {@link Long#MAX_VALUE} for never. */
  public void set(Lease lease, long micros) {
    if (time.applyAsLong(lease) != Long.MAX_VALUE) {
      remove(lease);
    }
    setTime.accept(lease, micros);
    if (micros != Long.MAX_VALUE) {
      add(lease);
    }
  }

  /** Removes all leases of a queue. */
  public void forget(MessageQueue queue) {
    leases.apply(queue).clear();
    queues.forget(queue);
  }

  /** Returns the lease that is due first, or null if none is due at {@code nowMicros}. */
  public @Nullable Lease firstDue(long nowMicros) {
    for (MessageQueue queue = queues.firstDue(nowMicros);
        queue != null;
        queue = queues.firstDue(nowMicros)) {
      NavigableSet<Lease> ofQueue = leases.apply(queue);
      long actual = ofQueue.isEmpty() ? Long.MAX_VALUE : time.applyAsLong(ofQueue.first());
      if (actual == queues.of(queue)) {
        return ofQueue.first();
      }
      queues.replace(queue, actual);
    }
    return null;
  }

  /**
   * Returns a time at or before that of the first lease, {@link Long#MAX_VALUE} if there are none.
   */
  public long nextMicros() {
    return queues.nextMicros();
  }
}
