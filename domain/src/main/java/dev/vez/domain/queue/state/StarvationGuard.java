package dev.vez.domain.queue.state;

import dev.vez.domain.record.FlowLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps capacity for a wait list that would otherwise starve.
 *
 * <p>A list that needs several limits could starve next to lists that need only one of them,
 * because its limits rarely have capacity at the same time. After {@link #FUTILE_MOVES_MAX} moves
 * from limit to limit without a delivery, its limits reserve one token and one slot for it. If it
 * lacks a token, they do so while that token is due within a second. If it lacks a slot, they do so
 * for half of its waiting time, because nobody knows when a lease will end.
 */
public final class StarvationGuard {

  /** Number of moves without a delivery after which a wait list is starved. */
  private static final int FUTILE_MOVES_MAX = 8;

  /** How long limits keep capacity for a starved wait list, at least if it lacks a slot. */
  private static final long RESERVED_MICROS = 1_000_000;

  /** How long they do so at most, however long the list has waited. */
  private static final long RESERVED_MICROS_MAX = 600_000_000;

  private final GroupState group;
  private final LimitMonitor monitor;

  /** Limits whose capacity is reserved for the rest of the entry. */
  private final List<SharedLimit> reserved = new ArrayList<>();

  /** The wait list for which limits keep capacity. Null if there is none. */
  private @Nullable WaitList starved;

  StarvationGuard(GroupState group, LimitMonitor monitor) {
    this.group = group;
    this.monitor = monitor;
  }

  /** Whether a limit keeps its last token or slot for another wait list than this one. */
  public boolean isReserved(SharedLimit limit, @Nullable WaitList list) {
    WaitList other = starved;
    if (other == null
        || other == list
        || other.at.limit == limit
        || !other.queue.deliverable
        || !other.needed.contains(limit.name)
        || limit.hasCapacityFor(2)) {
      return false;
    }
    return isCapacityDue(other);
  }

  /** Stops offering the capacity of a limit for the rest of the entry. */
  public void reserve(SharedLimit limit) {
    limit.waiters.isReserved = true;
    reserved.add(limit);
    monitor.refresh(limit);
  }

  /** Counts a move of a wait list to another limit. The list is starved if there were too many. */
  public void moved(WaitList list) {
    if (list.futileMoves++ == 0) {
      list.keptUntilMicros = group.logTimeMicros;
    }
    if (list.futileMoves >= FUTILE_MOVES_MAX && canStarve(list)) {
      end();
      list.isStarved = true;
      starved = list;
      if (list.at.limit.lacksSlot()) {
        long waitedMicros = group.logTimeMicros - list.keptUntilMicros;
        list.keptUntilMicros =
            group.logTimeMicros
                + Math.clamp(waitedMicros / 2, RESERVED_MICROS, RESERVED_MICROS_MAX);
      }
    }
  }

  /** Ends the starvation of a wait list, because it has delivered a message. */
  public void delivered(WaitList list) {
    list.futileMoves = 0;
    if (list.isStarved) {
      end();
    }
  }

  /** Removes a wait list without flows. */
  void forget(WaitList list) {
    if (list.isStarved) {
      end();
    }
  }

  /** Removes the wait lists of a deleted queue. */
  public void forget(MessageQueue queue) {
    if (starved != null && starved.queue == queue) {
      end();
    }
  }

  public void restore(WaitList list, FlowLimits record) {
    list.futileMoves = record.futileMoves();
    list.isStarved = record.isStarved();
    list.keptUntilMicros = record.keptUntilMicros();
    if (list.isStarved) {
      starved = list;
    }
  }

  /**
   * Offers all capacity again at the end of an entry.
   *
   * @return whether reserved capacity was left unused because the queue of the starved wait list
   *     can no longer deliver messages
   */
  public boolean endEntry() {
    WaitList list = starved;
    boolean isVoid = list != null && !list.queue.deliverable && !reserved.isEmpty();
    free();
    return isVoid;
  }

  /**
   * Returns when limits stop keeping capacity, or gain more than they keep, so that other flows can
   * continue; {@link Long#MAX_VALUE} if that needs no tick.
   */
  long nextMicros() {
    WaitList list = starved;
    if (list == null) {
      return Long.MAX_VALUE;
    }
    long next =
        list.at.limit.lacksSlot() && list.keptUntilMicros > group.logTimeMicros
            ? list.keptUntilMicros
            : Long.MAX_VALUE;
    for (String name : list.needed) {
      SharedLimit limit = group.limit(name);
      if (limit != null && limit != list.at.limit && !limit.waiters.byQueue.isEmpty()) {
        long second = limit.nextCapacityMicros(2);
        next = second > group.logTimeMicros ? Math.min(next, second) : next;
      }
    }
    return next;
  }

  /** Whether limits keep capacity for a starved wait list until it has what it lacks now. */
  private boolean isCapacityDue(WaitList list) {
    SharedLimit limit = list.at.limit;
    monitor.advance(limit);
    return limit.lacksSlot()
        ? group.logTimeMicros < list.keptUntilMicros
        : limit.gainsTokenBy(group.logTimeMicros + RESERVED_MICROS);
  }

  /** Whether limits can begin to keep capacity for a wait list that has just moved. */
  private boolean canStarve(WaitList list) {
    WaitList other = starved;
    if (other == null) {
      return true;
    }
    SharedLimit limit = list.at.limit;
    // Otherwise, lists that lack the same slot would keep capacity idle one after the other.
    boolean lacksSameSlot =
        other != list && other.queue.deliverable && other.at.limit == limit && limit.lacksSlot();
    return !lacksSameSlot && (isStuck(other) || hasWaitedLonger(list, other));
  }

  /**
   * Whether a wait list has waited longer than the one for which limits keep capacity. Otherwise, a
   * list that needs two fast limits, and is therefore soon starved again, could always be ahead of
   * one that needs a slow limit. Lists that lack slots keep them for a time of their own.
   */
  private static boolean hasWaitedLonger(WaitList list, WaitList other) {
    return !list.at.limit.lacksSlot()
        && !other.at.limit.lacksSlot()
        && list.keptUntilMicros < other.keptUntilMicros;
  }

  /** Whether a wait list cannot go on before limits would stop keeping capacity for it. */
  private boolean isStuck(WaitList list) {
    return !list.queue.deliverable || (!isCapacityDue(list) && !list.at.limit.hasCapacity());
  }

  private void end() {
    WaitList list = starved;
    if (list != null) {
      list.isStarved = false;
      starved = null;
      list.markDirty();
      free();
    }
  }

  private void free() {
    if (!reserved.isEmpty()) {
      List<SharedLimit> freed = List.copyOf(reserved);
      reserved.clear();
      for (SharedLimit limit : freed) {
        limit.waiters.isReserved = false;
        monitor.update(limit);
      }
    }
  }
}
