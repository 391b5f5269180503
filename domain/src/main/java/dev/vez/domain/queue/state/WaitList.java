package dev.vez.domain.queue.state;

import dev.vez.domain.id.RingPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The flows of one queue whose first message needs the same limits, in order of arrival. Each was
 * interrupted during its turn and will continue it, so that flows share a limit by turns, too.
 *
 * <p>The whole list waits at one limit that has no capacity. When that limit has capacity again but
 * another one has not, the list moves to that one, however many flows it has.
 */
public final class WaitList {

  /** Orders lists by the arrival of their first flow. */
  static final Comparator<WaitList> BY_FIRST =
      Comparator.comparing(list -> Objects.requireNonNull(list.listed));

  final MessageQueue queue;

  /** Shared limits of the limits that the next messages need, in order. */
  final List<String> needed;

  final Ring<Flow> flows = new Ring<>();

  /** The limit that currently blocks the list, with the other lists of the queue that it blocks. */
  WaitListsAtLimit at;

  /** Number of moves from one limit to another since one of its flows delivered a message. */
  int futileMoves;

  /** Whether limits reserve capacity for this list after too many moves. */
  boolean isStarved;

  /**
   * Log time until which limits keep capacity for it while it lacks a slot, or until which they did
   * last. If they never did, the time of its first futile move.
   */
  long keptUntilMicros;

  /** Ring position of its first flow, under which {@link #at} lists it; null if it is empty. */
  private @Nullable RingPosition listed;

  WaitList(MessageQueue queue, List<String> needed, WaitListsAtLimit at) {
    this.queue = queue;
    this.needed = needed;
    this.at = at;
  }

  Flow first() {
    return Objects.requireNonNull(flows.peekFirst());
  }

  void add(Flow flow) {
    flows.addLast(flow);
    if (first() == flow) {
      moveTo(at);
    }
  }

  /** Removes a flow. The list ends with its last one. */
  void remove(Flow flow) {
    boolean wasFirst = first() == flow;
    flows.remove(flow);
    if (flows.isEmpty()) {
      queue.waitLists.remove(needed);
    }
    if (wasFirst) {
      moveTo(at);
    }
    if (flows.isEmpty()) {
      queue.group.starvationGuard.forget(this);
    }
  }

  /** Marks the list dirty. With several limits, the first flow stores its state. */
  void markDirty() {
    if (!flows.isEmpty() && needed.size() > 1) {
      first().markDirty();
    }
  }

  /**
   * Returns the limit to name in the record of a flow. A list that needs several limits moves as a
   * whole, so only its first flow names the limit.
   */
  String storedLimitOf(Flow flow) {
    return needed.size() > 1 && first() != flow ? "" : at.limit.name;
  }

  public SharedLimit blockingLimit() {
    return at.limit;
  }

  /** Whether its flows need exactly these limits, which are distinct. */
  public boolean needsOnly(List<SharedLimit> limits) {
    return limits.size() == needed.size()
        && limits.stream().allMatch(limit -> needed.contains(limit.name));
  }

  /** Takes the place of its first flow among the lists at a limit, which may be the present one. */
  public void moveTo(WaitListsAtLimit next) {
    WaitListsAtLimit earlier = at;
    if (listed != null) {
      at.lists.remove(this);
    }
    at = next;
    Flow first = flows.peekFirst();
    listed = first == null ? null : first.ringPosition();
    if (first != null) {
      next.lists.add(this);
    }
    markDirty();
    earlier.list();
    next.list();
    if (earlier.lists.isEmpty()) {
      earlier.limit.waiters.remove(earlier);
    }
  }
}
