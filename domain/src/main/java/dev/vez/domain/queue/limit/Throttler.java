package dev.vez.domain.queue.limit;

import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.LimitMonitor;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.SharedLimit;
import dev.vez.domain.queue.state.StarvationGuard;
import dev.vez.domain.queue.state.WaitList;
import dev.vez.domain.queue.state.WaitListsAtLimit;
import dev.vez.domain.record.FlowRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Enforces rate limits and concurrency limits of shared limits, which all queues share.
 *
 * <p>A message needs capacity of all its limits. If one has none, the flow leaves the ring of its
 * queue in the middle of its turn and joins a {@link WaitList}, which waits at that limit. When the
 * limit has capacity again, the first waiting flow continues its turn at once, before the flows in
 * the ring, because it has already waited for its turn. At the end of the turn it goes to the end
 * of the ring, so that no flow gets more than one turn per rotation. If flows of several queues
 * wait for the same limit, the queues take turns.
 */
public final class Throttler {

  /** The answer to a flow that needs capacity for its first message. */
  public enum Answer {
    /** All limits have given the capacity. */
    GIVEN,
    /** The flow or its wait list has moved to a limit that has none. */
    MOVED,
    /** The flow keeps waiting for the same limit. */
    REFUSED
  }

  private final GroupState group;
  private final LimitTable limitTable;
  private final LimitMonitor monitor;
  private final StarvationGuard starvationGuard;

  /** Limits from which the current entry has requested capacity. */
  private final List<SharedLimit> asked = new ArrayList<>();

  public Throttler(GroupState group, LimitTable limitTable) {
    this.group = group;
    this.limitTable = limitTable;
    this.monitor = group.limitMonitor;
    this.starvationGuard = group.starvationGuard;
  }

  /** Whether any shared limit exists. */
  public boolean hasLimits() {
    return group.hasLimits();
  }

  /**
   * Takes what the first message of a flow needs from each of its limits. If one has no capacity
   * for the flow, the flow waits for it. The queue of the flow must be able to deliver. If the flow
   * is in a wait list, it must be the first of the lists whose turn it is.
   */
  public Answer request(Flow flow, CachedMessage head) {
    List<SharedLimit> needed = limitTable.neededBy(head);
    for (SharedLimit limit : needed) {
      if (!admits(limit, flow)) {
        return wait(flow, needed, limit) ? Answer.MOVED : Answer.REFUSED;
      }
    }
    for (SharedLimit limit : needed) {
      trackDecisions(limit);
      limit.take(flow.queue, head.amount(head.sharedLimits().indexOf(limit.name)));
    }
    WaitList list = flow.waitList();
    if (list != null) {
      starvationGuard.delivered(list);
    }
    return Answer.GIVEN;
  }

  /** See {@link LimitTable#lacksRoomFor}. */
  public boolean lacksRoomFor(Flow flow, CachedMessage head) {
    return limitTable.lacksRoomFor(head, flow.queue);
  }

  /** Frees the slots of a lease that has ended. */
  public void release(Lease lease) {
    if (lease.flow.queue.occupiesSlots()) {
      occupiedBy(lease).forEach(limit -> limit.free(lease.flow.queue, 1));
    }
  }

  /**
   * Corrects the amounts that a delivery has taken. Unused tokens are refunded, and overuse becomes
   * debt.
   */
  public void correct(Lease lease, List<LimitAmount> used) {
    for (LimitAmount each : used) {
      int i = lease.message().sharedLimits().indexOf(each.sharedLimit());
      SharedLimit limit = i < 0 ? null : limitTable.find(each.sharedLimit());
      if (limit != null) {
        limit.correct(lease, lease.message().amount(i) - each.amount());
      }
    }
  }

  /** Whether a message needs exactly the limits for which the flows of a list wait. */
  public boolean needsOnly(WaitList list, CachedMessage head) {
    return list.needsOnly(limitTable.neededBy(head));
  }

  /** Removes the waiting flows and occupied slots of a deleted queue. */
  public void forget(MessageQueue queue) {
    for (WaitListsAtLimit lists = queue.waiting.peekFirst();
        lists != null;
        lists = queue.waiting.peekFirst()) {
      lists.limit.waiters.remove(lists);
    }
    starvationGuard.forget(queue);
    group.freeSlotsOf(queue);
  }

  /** Counts the slots that a restored lease occupies. */
  public void restoreSlots(Lease lease) {
    occupiedBy(lease).forEach(limit -> limit.occupy(lease.flow.queue));
  }

  /**
   * Returns the wait list that the record of a flow names. The first flow of a list restores it.
   */
  public WaitList restoreWaitList(MessageQueue queue, FlowRecord record) {
    List<String> names =
        record.limits().needed().isEmpty() ? List.of(record.waitsAt()) : record.limits().needed();
    WaitList list = queue.waitList(names);
    if (list == null) {
      SharedLimit limit = group.limit(record.waitsAt());
      if (limit == null) {
        throw new IllegalStateException(
            "A flow of queue " + queue.id + " waits for a limit that does not exist");
      }
      list = queue.waitList(names, limit);
      starvationGuard.restore(list, record.limits());
    }
    return list;
  }

  /** Reports how often the entry has asked each limit for capacity. */
  public void report() {
    asked.forEach(limit -> group.entry.effect(limit.takeDecisions()));
    asked.clear();
  }

  private boolean admits(SharedLimit limit, Flow flow) {
    monitor.advance(limit);
    WaitList list = flow.waitList();
    return limit.hasCapacity()
        && !starvationGuard.isReserved(limit, list)
        && limit.waiters.isTurnOf(flow.queue, list);
  }

  /**
   * Makes a flow wait until a limit has capacity, behind other flows that need the same limits.
   *
   * @return whether the flow or its wait list has moved
   */
  private boolean wait(Flow flow, List<SharedLimit> needed, SharedLimit limit) {
    WaitList list = flow.waitList();
    if (list != null && list.needsOnly(needed)) {
      if (list.blockingLimit() == limit) {
        // The flow keeps its position, because its turn is not finished.
        if (starvationGuard.isReserved(limit, list)) {
          starvationGuard.reserve(limit);
        }
        return false;
      }
      list.moveTo(limit.waiters.listsOf(flow.queue));
      starvationGuard.moved(list);
    } else {
      flow.throttle(needed.stream().map(each -> each.name).sorted().toList(), limit);
    }
    trackDecisions(limit);
    limit.countRefusal();
    monitor.update(limit);
    return true;
  }

  /** Returns the limits of which a lease occupies a slot. */
  private List<SharedLimit> occupiedBy(Lease lease) {
    List<SharedLimit> occupied = new ArrayList<>();
    for (String name : lease.message().sharedLimits()) {
      SharedLimit limit = group.limit(name);
      if (limit != null && limit.isOccupiedBy(lease.id) && !occupied.contains(limit)) {
        occupied.add(limit);
      }
    }
    return occupied;
  }

  private void trackDecisions(SharedLimit limit) {
    if (!limit.hasDecisions()) {
      asked.add(limit);
    }
  }
}
