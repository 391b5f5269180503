package dev.vez.engine.hooks;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A share of the script time, held by a client, one of its queues, or an origin within a queue. The
 * parts of a share get equal script time while they have tasks (start-time fair queueing: Goyal,
 * Vin and Cheng 1996). Not thread-safe.
 */
final class TimeShare {

  private static final Comparator<TimeShare> LEAST_USED_FIRST =
      Comparator.<TimeShare>comparingLong(each -> each.usedNanos)
          .thenComparingLong(each -> each.turn);

  private final @Nullable TimeShare whole;
  private final Object id;
  private final int threadsMax;
  private final Map<Object, TimeShare> parts = new HashMap<>();

  /** Parts that can use another thread. */
  private final TreeSet<TimeShare> ready = new TreeSet<>(LEAST_USED_FIRST);

  /** Idle parts that have used more time than the waiting parts. */
  private final TreeSet<TimeShare> ahead = new TreeSet<>(LEAST_USED_FIRST);

  /** Tasks of an origin. */
  private final ArrayDeque<HookTask> tasks = new ArrayDeque<>();

  private int running;
  private int requests;
  private long usedNanos;
  private long turn;
  private long lastTurn;

  /** Time used by the part that was chosen last. Parts that were idle start from this value. */
  private long floorNanos;

  private TimeShare(@Nullable TimeShare whole, Object id, int threadsMax) {
    this.whole = whole;
    this.id = id;
    this.threadsMax = threadsMax;
  }

  /** Creates the share of all clients. */
  static TimeShare ofAll() {
    return new TimeShare(null, "all", Integer.MAX_VALUE);
  }

  /**
   * Returns a part of this share, which may be new. A new one is stored with its first task.
   *
   * @param threadsMax number of threads that it can use at the same time
   */
  TimeShare part(Object partId, int threadsMax) {
    TimeShare known = parts.get(partId);
    return known == null ? new TimeShare(this, partId, threadsMax) : known;
  }

  /** Number of tasks that are waiting or running. */
  int requests() {
    return requests;
  }

  /** Whether a task can run. */
  boolean isReady() {
    return running < threadsMax && !(tasks.isEmpty() && ready.isEmpty());
  }

  /** Adds a task to this origin. */
  void add(HookTask task) {
    for (TimeShare each = this; each.whole != null; each = each.whole) {
      if (each.requests == 0) {
        each.whole.start(each);
      }
    }
    tasks.add(task);
    count(1);
    offer();
  }

  private void start(TimeShare part) {
    if (!ahead.remove(part)) {
      part.usedNanos = floorNanos;
      parts.put(part.id, part);
    }
  }

  private void count(int moreRequests) {
    for (TimeShare each = this; each != null; each = each.whole) {
      each.requests += moreRequests;
    }
  }

  /** Queues this share and its ancestors for a thread, if they can use one. */
  private void offer() {
    for (TimeShare each = this; each.whole != null; each = each.whole) {
      if (each.isReady() && !each.whole.ready.contains(each)) {
        each.turn = ++each.whole.lastTurn;
        each.whole.ready.add(each);
      }
    }
  }

  /**
   * Chooses the origin with the next task. {@link #poll} must be called next, and {@link #ended}
   * when the task has run.
   *
   * @return null if no task can run
   */
  @Nullable TimeShare choose() {
    TimeShare chosen = this;
    for (TimeShare next = ready.pollFirst(); next != null; next = next.ready.pollFirst()) {
      chosen.advance(next.usedNanos);
      next.running++;
      chosen = next;
    }
    chosen.offer();
    return chosen == this ? null : chosen;
  }

  /** Removes and returns the first task of this origin. */
  HookTask poll() {
    return tasks.remove();
  }

  /**
   * Charges the time of a task to this origin and to its ancestors.
   *
   * @param isUnfinished whether the task must run again before the next one of the origin
   */
  void ended(HookTask task, boolean isUnfinished, long nanos) {
    for (TimeShare each = this; each.whole != null; each = each.whole) {
      // Must be removed before its time changes, because the set is sorted by it.
      each.whole.ready.remove(each);
      each.running--;
      each.usedNanos += nanos;
    }
    if (isUnfinished) {
      tasks.addFirst(task);
    } else {
      count(-1);
    }
    offer();
    for (TimeShare each = this; each.whole != null && each.requests == 0; each = each.whole) {
      each.whole.stop(each, each == this);
    }
  }

  /**
   * Remembers an idle part's time until the other parts catch up. Otherwise, a part could gain time
   * by leaving and returning, or returning parts would have to wait for all others.
   *
   * <p>Origins are forgotten at once, because they are often new: each failed message is an origin.
   * If all of them started from the lowest time, origins with many tasks could starve.
   */
  private void stop(TimeShare part, boolean isOrigin) {
    ahead.add(part);
    advance(isOrigin || requests == 0 ? ahead.last().usedNanos : floorNanos);
  }

  private void advance(long nanos) {
    floorNanos = Math.max(floorNanos, nanos);
    while (!ahead.isEmpty() && ahead.first().usedNanos <= floorNanos) {
      parts.remove(ahead.removeFirst().id);
    }
  }
}
