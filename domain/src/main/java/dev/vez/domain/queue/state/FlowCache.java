package dev.vez.domain.queue.state;

import dev.vez.domain.id.MessagePosition;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first pending messages of a flow, in order of position, and what the current entry has
 * changed in the flow. All other messages are only in the store and are read page by page.
 */
final class FlowCache extends Ring.Link<FlowCache> {

  final Flow flow;

  private @Nullable CachedMessage first;
  private @Nullable CachedMessage last;
  private int size;

  /** Memory that is accounted for these messages. */
  long bytes;

  /** Messages that the current entry has added and that are not in the cache. */
  @Nullable TreeMap<MessagePosition, CachedMessage> unstored;

  /**
   * Positions of stored messages that the current entry has removed from anywhere in the flow. The
   * store still contains them.
   */
  @Nullable TreeSet<MessagePosition> removed;

  /** Earliest due time of the delayed rows that the current entry has added; 0 for none. */
  long addedFromMicros;

  /** Position of the last message that the current entry has taken from the store. */
  MessagePosition takenFromStore = MessagePosition.NONE;

  FlowCache(Flow flow) {
    this.flow = flow;
  }

  boolean isEmpty() {
    return first == null;
  }

  int size() {
    return size;
  }

  @Nullable CachedMessage peekFirst() {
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

  void markRemoved(MessagePosition position) {
    if (removed == null) {
      removed = new TreeSet<>();
    }
    removed.add(position);
  }

  void endEntry() {
    addedFromMicros = 0;
    unstored = null;
    removed = null;
    takenFromStore = MessagePosition.NONE;
  }
}
