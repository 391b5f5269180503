package dev.vez.domain.queue.flow;

import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.ThrottleDecisions;
import dev.vez.domain.message.ThrottleAmount;
import dev.vez.domain.record.FlowRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Enforces rate limits and concurrency limits of throttle keys, which all queues share.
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
  private final List<Limit> asked = new ArrayList<>();

  public Throttler(GroupState group, LimitTable limitTable) {
    this.group = group;
    this.limitTable = limitTable;
    this.monitor = group.limitMonitor;
    this.starvationGuard = group.starvationGuard;
  }

  /** Whether any throttle key has a limit. */
  public boolean hasLimits() {
    return !group.limits.isEmpty();
  }

  /**
   * Takes what the first message of a flow needs from each of its limits. If one has no capacity
   * for the flow, the flow waits for it. The queue of the flow must be able to deliver. If the flow
   * is in a wait list, it must be the first of the lists whose turn it is.
   */
  public Answer request(Flow flow, CachedMessage head) {
    List<Limit> needed = limitTable.neededBy(head);
    for (Limit limit : needed) {
      if (!admits(limit, flow)) {
        return wait(flow, needed, limit) ? Answer.MOVED : Answer.REFUSED;
      }
    }
    for (Limit limit : needed) {
      noteAsked(limit);
      if (limit.concurrency != Setting.UNSET) {
        occupySlot(flow.queue, limit);
      }
      limit.take(flow.queue.id, head.amount(head.throttleKeys().indexOf(limit.key)));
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
      for (Limit limit : occupiedBy(lease)) {

        lease.flow.queue.slots.computeIfPresent(
            limit.key, (_, count) -> count == 1 ? null : count - 1);
        limit.freeSlots(1);
      }
    }
  }

  /**
   * Corrects the amounts that a delivery has taken. What was not used is returned, and what was
   * used in addition becomes debt.
   */
  public void correct(Lease lease, List<ThrottleAmount> used) {
    for (ThrottleAmount each : used) {
      int i = lease.message.throttleKeys().indexOf(each.throttleKey());
      Limit limit = i < 0 ? null : limitTable.find(each.throttleKey());
      if (limit != null && !limit.hasNoRate && lease.id.index() >= limit.rateSince) {
        limit.correct(lease.flow.queue.id, lease.message.amount(i) - each.amount());
      }
    }
  }

  /** Whether a message needs exactly the limits for which the flows of a list wait. */
  boolean needsOnly(WaitList list, CachedMessage head) {
    List<Limit> needed = limitTable.neededBy(head);
    return needed.size() == list.needed.size()
        && needed.stream().allMatch(limit -> list.needed.contains(limit.key));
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
        (key, count) -> {
          Limit limit = group.limits.get(key);
          if (limit != null) {
            monitor.touch(limit);
            limit.freeSlots(count);
          }
        });
  }

  /** Counts the slots that a restored lease occupies. */
  void restoreSlots(Lease lease) {
    for (Limit limit : occupiedBy(lease)) {
      limit.occupied++;
      occupySlot(lease.flow.queue, limit);
    }
  }

  private void occupySlot(MessageQueue queue, Limit limit) {
    if (queue.slots.isEmpty()) {
      group.occupying.add(queue);
    }
    queue.slots.merge(limit.key, 1L, Long::sum);
  }

  /**
   * Returns the wait list that the record of a flow names. The first flow of a list restores it.
   */
  WaitList restoreWaitList(MessageQueue queue, FlowRecord record) {
    List<String> keys =
        record.limits().needed().isEmpty() ? List.of(record.bucket()) : record.limits().needed();
    WaitList list = queue.waitLists.get(keys);
    if (list == null) {
      Limit limit = group.limits.get(record.bucket());
      if (limit == null) {
        throw new IllegalStateException(
            "A flow of queue " + queue.id + " waits for a limit that does not exist");
      }
      list = queue.waitList(keys, limit);
      starvationGuard.restore(list, record.limits());
    }
    return list;
  }

  /** Reports how often the entry has asked each limit for capacity. */
  public void report() {
    for (Limit limit : asked) {
      group.entry.effect(new ThrottleDecisions(limit.key, limit.given, limit.refusals));
      limit.given = 0;
      limit.refusals = 0;
    }
    asked.clear();
  }

  private boolean admits(Limit limit, Flow flow) {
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
  private boolean wait(Flow flow, List<Limit> needed, Limit limit) {
    WaitList list = flow.waitList();
    List<String> keys = needed.stream().map(each -> each.key).sorted().toList();
    if (list != null && list.needed.equals(keys)) {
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
      flow.throttle(keys, limit);
    }
    noteRefusal(limit);
    monitor.update(limit);
    return true;
  }

  /** Returns the limits of which a lease occupies a slot. */
  private List<Limit> occupiedBy(Lease lease) {
    List<Limit> occupied = new ArrayList<>();
    for (String key : lease.message.throttleKeys()) {
      Limit limit = group.limits.get(key);
      if (limit != null && limit.isOccupiedBy(lease.id) && !occupied.contains(limit)) {
        occupied.add(limit);
      }
    }
    return occupied;
  }

  private void noteRefusal(Limit limit) {
    noteAsked(limit);
    limit.refusals++;
  }

  private void noteAsked(Limit limit) {
    if (limit.given == 0 && limit.refusals == 0) {
      asked.add(limit);
    }
  }
}
