package dev.vez.domain.queue.state;

import dev.vez.domain.id.RingPosition;
import java.util.Comparator;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The wait lists of one queue at one limit, the one whose first flow has arrived first in front.
 */
public final class WaitListsAtLimit extends Ring.Link<WaitListsAtLimit> {

  /** Orders the elements of {@link MessageQueue#eligible} by the arrival of their first flow. */
  static final Comparator<WaitListsAtLimit> BY_FIRST =
      Comparator.comparing(lists -> Objects.requireNonNull(lists.listed));

  final MessageQueue queue;
  public final SharedLimit limit;
  final TreeSet<WaitList> lists = new TreeSet<>(WaitList.BY_FIRST);

  /**
   * Ring position of its first flow while it is in {@link MessageQueue#eligible}, otherwise null.
   */
  private @Nullable RingPosition listed;

  WaitListsAtLimit(MessageQueue queue, SharedLimit limit) {
    this.queue = queue;
    this.limit = limit;
  }

  public Flow first() {
    return lists.first().first();
  }

  /**
   * Updates the entry in {@link MessageQueue#eligible}: these lists are there while the limit has
   * capacity, by the position of their first flow.
   */
  void list() {
    setListed(limit.waiters.isEligible && !lists.isEmpty() ? first().ringPosition() : null);
  }

  void unlist() {
    setListed(null);
  }

  private void setListed(@Nullable RingPosition position) {
    if (Objects.equals(position, listed)) {
      return;
    }
    if (listed != null) {
      queue.eligible.remove(this);
      limit.waiters.listed.remove(this);
    }
    listed = position;
    if (position != null) {
      queue.eligible.add(this);
      limit.waiters.listed.add(this);
    }
    queue.refreshRunnable();
  }

  /** Returns the number of flows in the first {@code max} lists. */
  public long countFlows(int max) {
    return lists.stream().limit(max).mapToLong(list -> list.flows.size()).sum();
  }
}
