package dev.vez.domain.queue.flow;

import dev.vez.domain.id.MessagePosition;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** The cached messages of a flow, in order of position. */
public final class FlowCache extends Ring.Link<FlowCache> {

  final Flow flow;

  private @Nullable CachedMessage first;
  private @Nullable CachedMessage last;
  private int size;

  /** Memory that is accounted for these messages. */
  long bytes;

  FlowCache(Flow flow) {
    this.flow = flow;
  }

  boolean isEmpty() {
    return first == null;
  }

  int size() {
    return size;
  }

  public @Nullable CachedMessage peekFirst() {
    return first;
  }

  CachedMessage getFirst() {
    if (first == null) {
      throw new NoSuchElementException("The flow has no cached message");
    }
    return first;
  }

  @Nullable CachedMessage peekLast() {
    return last;
  }

  void addLast(CachedMessage item) {
    item.next = null;
    if (last == null) {
      first = item;
    } else {
      last.next = item;
    }
    last = item;
    size++;
  }

  /** Inserts a message at its position. The cost depends on the number of messages before it. */
  void insert(CachedMessage item) {
    MessagePosition position = item.position();
    CachedMessage before = null;
    CachedMessage behind = first;
    while (behind != null && behind.position().compareTo(position) < 0) {
      before = behind;
      behind = behind.next;
    }
    item.next = behind;
    if (before == null) {
      first = item;
    } else {
      before.next = item;
    }
    if (behind == null) {
      last = item;
    }
    size++;
  }

  CachedMessage removeFirst() {
    CachedMessage item = getFirst();
    first = item.next;
    if (first == null) {
      last = null;
    }
    item.next = null;
    size--;
    return item;
  }

  /**
   * Removes the message at a position. Returns null if it is not cached. The cost depends on the
   * number of messages before it.
   */
  @Nullable CachedMessage remove(MessagePosition position) {
    if (last == null || last.position().compareTo(position) < 0) {
      return null;
    }
    CachedMessage before = null;
    CachedMessage item = first;
    while (item != null && item.position().compareTo(position) < 0) {
      before = item;
      item = item.next;
    }
    if (item == null || !item.position().equals(position)) {
      return null;
    }
    if (before == null) {
      return removeFirst();
    }
    before.next = item.next;
    if (item == last) {
      last = before;
    }
    item.next = null;
    size--;
    return item;
  }

  void clear() {
    first = null;
    last = null;
    size = 0;
  }
}
