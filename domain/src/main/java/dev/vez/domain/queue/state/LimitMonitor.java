package dev.vez.domain.queue.state;

import dev.vez.domain.id.QueueId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Notices when limits gain or lose capacity, and notifies the queues whose flows wait for it.
 *
 * <p>The record of a limit decides whether it has capacity. It is refilled when its next token is
 * due, so that the work is bounded and every replica gets the same result.
 *
 * <p>A scarce limit gains and loses capacity with each token. If many queues wait for it, they are
 * therefore not notified at once: a queue learns of the capacity when its turn comes, and most of
 * them never do, because the token is taken before. Each turn looks at all such limits. The more
 * there are, the more queues are therefore notified at once.
 */
public final class LimitMonitor {

  /**
   * Number of waiting queues that are notified at once if there are no other limits to announce.
   */
  private static final int NOTIFIED_AT_ONCE_MIN = 8;

  private final GroupState group;

  /** Limits that need a tick. */
  private final TreeSet<SharedLimit> deadlines = new TreeSet<>(SharedLimit.BY_NEXT_TICK);

  /** Limits with capacity not yet announced to all waiting queues, by name. */
  private final TreeMap<String, SharedLimit> unannounced = new TreeMap<>();

  /** Whether limits were added there since the last {@link #announceTo}. */
  private boolean isNew;

  /** Limits that the current entry has changed. */
  private final SequencedSet<SharedLimit> changed = new LinkedHashSet<>();

  LimitMonitor(GroupState group) {
    this.group = group;
  }

  /**
   * Refills up to {@code max} limits that are due to have capacity for waiting flows.
   *
   * @return whether more limits are due
   */
  public boolean refillDue(int max) {
    for (int left = max; nextMicros() <= group.logTimeMicros; left--) {
      if (left == 0) {
        return true;
      }
      update(deadlines.first());
    }
    return false;
  }

  /**
   * Returns when the next limit will have capacity for waiting flows, {@link Long#MAX_VALUE} for
   * never.
   */
  long nextMicros() {
    return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().tickMicros();
  }

  /**
   * Notifies the next queue after this one that can deliver about capacity for its waiting flows,
   * so that {@link GroupState#runnable} contains it.
   */
  void announceToNext(QueueId last) {
    unannounced
        .values()
        .removeIf(
            limit -> {
              WaitListsAtLimit next = limit.waiters.nextAfter(last);
              if (next != null) {
                next.list();
              }
              // If no queue can deliver, each is notified as soon as it can.
              return next == null;
            });
  }

  /** Notifies the queue whose turn it is about capacity that its flows have gained meanwhile. */
  public void announceTo(MessageQueue queue) {
    if (!isNew) {
      return;
    }
    isNew = false;
    for (SharedLimit limit : unannounced.values()) {
      WaitListsAtLimit lists = limit.waiters.byQueue.get(queue.id);
      if (lists != null) {
        lists.list();
      }
    }
  }

  /** Refills a limit, and offers its capacity to the waiting flows or withdraws it. */
  public void update(SharedLimit limit) {
    advance(limit);
    refresh(limit);
  }

  /** Like {@link #update}, for a limit whose record has changed. */
  public void save(SharedLimit limit) {
    touch(limit);
    update(limit);
  }

  /** Refills a limit, and ends its pause. The record must show that, too. */
  public void advance(SharedLimit limit) {
    boolean wasPaused = limit.isPaused();
    limit.advance(group.logTimeMicros);
    if (wasPaused && !limit.isPaused()) {
      touch(limit);
      refresh(limit);
    }
  }

  public void refresh(SharedLimit limit) {
    boolean isAwaited = !limit.waiters.byQueue.isEmpty();
    boolean hasCapacity = limit.hasCapacity();
    boolean eligible = isAwaited && hasCapacity && !limit.waiters.isReserved;
    if (eligible != limit.waiters.isEligible) {
      limit.waiters.isEligible = eligible;
      if (!eligible) {
        unannounced.remove(limit.name);
        List.copyOf(limit.waiters.listed).forEach(WaitListsAtLimit::list);
      } else if (limit.waiters.byQueue.size() <= NOTIFIED_AT_ONCE_MIN + unannounced.size()) {
        limit.waiters.byQueue.values().forEach(WaitListsAtLimit::list);
      } else {
        unannounced.put(limit.name, limit);
        isNew = true;
      }
    }
    // The stored record must show that waiting flows can continue.
    if (eligible || limit.isRedundant()) {
      touch(limit);
    }
    register(limit, nextTickMicros(limit, isAwaited, hasCapacity));
  }

  /** Marks a limit as changed, so that its record is written. */
  public void touch(SharedLimit limit) {
    changed.add(limit);
  }

  /** Passes on the limits that the entry has changed, and forgets them. */
  public void drainChanged(Consumer<SharedLimit> writer) {
    changed.forEach(writer);
    changed.clear();
  }

  /** Removes a deleted limit. */
  void forget(SharedLimit limit) {
    register(limit, Long.MAX_VALUE);
  }

  private static long nextTickMicros(SharedLimit limit, boolean isAwaited, boolean hasCapacity) {
    if (isAwaited) {
      return hasCapacity ? Long.MAX_VALUE : limit.nextCapacityMicros();
    }
    // A redundant limit is deleted at the end of the entry.
    return limit.isTemporary() && !limit.isRedundant()
        ? limit.nextRedundantMicros()
        : Long.MAX_VALUE;
  }

  private void register(SharedLimit limit, long micros) {
    if (micros == limit.tickMicros()) {
      return;
    }
    if (limit.tickMicros() != Long.MAX_VALUE) {
      deadlines.remove(limit);
    }
    limit.setTickMicros(micros);
    if (micros != Long.MAX_VALUE) {
      deadlines.add(limit);
    }
  }
}
