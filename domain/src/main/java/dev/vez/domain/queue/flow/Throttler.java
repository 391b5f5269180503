package dev.vez.domain.queue.flow;

import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.ThrottleDecisions;
import dev.vez.domain.message.LimitAmount;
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

  /** Whether any shared limit has a limit. */
  public boolean hasLimits() {
    return !group.limits.isEmpty();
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
      noteAsked(limit);
      if (limit.concurrency != Setting.UNSET) {
        occupySlot(flow.queue, limit);
      }
      limit.take(flow.queue.id, head.amount(head.sharedLimits().indexOf(limit.name)));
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
  void release(Lease lease) {
    if (!lease.flow.queue.slots.isEmpty()) {
      for (SharedLimit limit : occupiedBy(lease)) {

        lease.flow.queue.slots.computeIfPresent(
            limit.name, (_, count) -> count == 1 ? null : count - 1);
        limit.freeSlots(1);
      }
    }
  }

  /**
   * Corrects the amounts that a delivery has taken. What was not used is returned, and what was
   * used in addition becomes debt.
   */
  public void correct(Lease lease, List<LimitAmount> used) {
    for (LimitAmount each : used) {
      int i = lease.message.sharedLimits().indexOf(each.sharedLimit());
      SharedLimit limit = i < 0 ? null : limitTable.find(each.sharedLimit());
      if (limit != null && !limit.hasNoRate && lease.id.index() >= limit.rateSince) {
        limit.correct(lease.flow.queue.id, lease.message.amount(i) - each.amount());
      }
    }
  }

  /** Whether a message needs exactly the limits for which the flows of a list wait. */
  boolean needsOnly(WaitList list, CachedMessage head) {
    List<SharedLimit> needed = limitTable.neededBy(head);
    return needed.size() == list.needed.size()
        && needed.stream().allMatch(limit -> list.needed.contains(limit.name));
  }

  /** Removes the waiting flows and occupied slots of a deleted queue. */
  public void forget(MessageQueue queue) {
    for (WaitListsAtLimit lists = queue.waiting.peekFirst();
        lists != null;
        lists = queue.waiting.peekFirst()) {
      lists.limit.remove(lists);
    }
    starvationGuard.forget(queue);
    group.occupying.remove(queue);
    queue.slots.forEach(
        (name, count) -> {
          SharedLimit limit = group.limits.get(name);
          if (limit != null) {
            monitor.touch(limit);
            limit.freeSlots(count);
          }
        });
  }

  /** Counts the slots that a restored lease occupies. */
  void restoreSlots(Lease lease) {
    for (SharedLimit limit : occupiedBy(lease)) {
      limit.occupied++;
      occupySlot(lease.flow.queue, limit);
    }
  }

  private void occupySlot(MessageQueue queue, SharedLimit limit) {
    if (queue.slots.isEmpty()) {
      group.occupying.add(queue);
    }
    queue.slots.merge(limit.name, 1L, Long::sum);
  }

  /**
   * Returns the wait list that the record of a flow names. The first flow of a list restores it.
   */
  WaitList restoreWaitList(MessageQueue queue, FlowRecord record) {
    List<String> names =
        record.limits().needed().isEmpty() ? List.of(record.waitsAt()) : record.limits().needed();
    WaitList list = queue.waitLists.get(names);
    if (list == null) {
      SharedLimit limit = group.limits.get(record.waitsAt());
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
    for (SharedLimit limit : asked) {
      group.entry.effect(new ThrottleDecisions(limit.name, limit.given, limit.refusals));
      limit.given = 0;
      limit.refusals = 0;
    }
    asked.clear();
  }

  private boolean admits(SharedLimit limit, Flow flow) {
    monitor.advance(limit);
    WaitList list = flow.waitList();
    if (!limit.hasCapacity() || starvationGuard.isReserved(limit, list)) {
      return false;
    }
    WaitListsAtLimit next = limit.next();
    if (next == null || (list != null && (next == list.at || list.isStarved))) {
      return true;
    }
    return next.queue == flow.queue || limit.isBefore(flow.queue.id, next.queue.id);
  }

  /**
   * Makes a flow wait until a limit has capacity, behind other flows that need the same limits.
   *
   * @return whether the flow or its wait list has moved
   */
  private boolean wait(Flow flow, List<SharedLimit> needed, SharedLimit limit) {
    WaitList list = flow.waitList();
    List<String> names = needed.stream().map(each -> each.name).sorted().toList();
    if (list != null && list.needed.equals(names)) {
      if (list.at.limit == limit) {
        // The flow keeps its position, because its turn is not finished.
        if (starvationGuard.isReserved(limit, list)) {
          starvationGuard.reserve(limit);
        }
        return false;
      }
      list.moveTo(limit.listsOf(flow.queue));
      starvationGuard.moved(list);
    } else {
      flow.throttle(names, limit);
    }
    noteRefusal(limit);
    monitor.update(limit);
    return true;
  }

  /** Returns the limits of which a lease occupies a slot. */
  private List<SharedLimit> occupiedBy(Lease lease) {
    List<SharedLimit> occupied = new ArrayList<>();
    for (String name : lease.message.sharedLimits()) {
      SharedLimit limit = group.limits.get(name);
      if (limit != null && limit.isOccupiedBy(lease.id) && !occupied.contains(limit)) {
        occupied.add(limit);
      }
    }
    return occupied;
  }

  private void noteRefusal(SharedLimit limit) {
    noteAsked(limit);
    limit.refusals++;
  }

  private void noteAsked(SharedLimit limit) {
    if (limit.given == 0 && limit.refusals == 0) {
      asked.add(limit);
    }
  }
}
