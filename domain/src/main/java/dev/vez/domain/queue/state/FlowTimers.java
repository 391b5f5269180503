package dev.vez.domain.queue.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the flows in which something is due, over all queues. There is one index for each {@link
 * Kind}. A time may be too early, for example because a message was cancelled.
 */
public final class FlowTimers {

  /** What can be due in a flow. */
  public enum Kind {
    /** The flow may be able to deliver again, or can be forgotten. */
    CHECK(0, QueueDeadlines.Kind.FLOW_CHECK),
    /** The first delay ends, the first pending message expires, or the timer of a lane is due. */
    WAKE(1, QueueDeadlines.Kind.FLOW_WAKE);

    /** Position in the arrays and lists that have an element for each kind. */
    final int index;

    private final QueueDeadlines.Kind ofQueue;

    Kind(int index, QueueDeadlines.Kind ofQueue) {
      this.index = index;
      this.ofQueue = ofQueue;
    }

    /** Creates the index of a queue: the flows ordered by time, then by tenant. */
    NavigableSet<Flow> newIndex() {
      return new TreeSet<>(
          Comparator.<Flow>comparingLong(flow -> flow.dueMicros(this))
              .thenComparing(flow -> flow.tenant));
    }
  }

  private final Kind kind;
  private final QueueDeadlines queues;

  FlowTimers(Kind kind) {
    this.kind = kind;
    this.queues = new QueueDeadlines(kind.ofQueue);
  }

  /** Sets when something is due in a flow, 0 for never. */
  public void set(Flow flow, long micros) {
    long earlier = flow.dueMicros(kind);
    if (micros == earlier) {
      flow.markDirty();
      return;
    }
    NavigableSet<Flow> flows = flowsOf(flow.queue);
    if (earlier > 0) {
      flows.remove(flow);
    }
    flow.setDueMicros(kind, micros);
    if (micros > 0) {
      flows.add(flow);
    }
    queues.replace(flow.queue, flows.isEmpty() ? Long.MAX_VALUE : flows.first().dueMicros(kind));
  }

  /** Notes that something is due in a flow at this time, which must be greater than 0. */
  public void note(Flow flow, long micros) {
    long earlier = flow.dueMicros(kind);
    if (earlier == 0 || micros < earlier) {
      set(flow, micros);
    }
  }

  /** Returns the flow that is overdue for the longest time, or null if none is due. */
  public @Nullable Flow firstDue(long nowMicros) {
    MessageQueue queue = queues.firstDue(nowMicros);
    return queue == null ? null : flowsOf(queue).first();
  }

  /** Returns the first {@code max} queues with due flows, the one that is overdue longest first. */
  public List<MessageQueue> dueQueues(long nowMicros, int max) {
    return queues.due(nowMicros, max);
  }

  /** Returns the first {@code max} due flows of a queue, the one that is overdue longest first. */
  public List<Flow> due(MessageQueue queue, long nowMicros, int max) {
    List<Flow> due = new ArrayList<>();
    for (Flow flow : flowsOf(queue)) {
      if (due.size() == max || flow.dueMicros(kind) > nowMicros) {
        break;
      }
      due.add(flow);
    }
    return due;
  }

  /** Returns when the first flow is due, {@link Long#MAX_VALUE} for never. */
  public long nextMicros() {
    return queues.nextMicros();
  }

  /** Removes a deleted queue. */
  void forget(MessageQueue queue) {
    queues.forget(queue);
  }

  private NavigableSet<Flow> flowsOf(MessageQueue queue) {
    return queue.timers.get(kind.index);
  }
}
