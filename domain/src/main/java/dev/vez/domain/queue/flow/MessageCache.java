package dev.vez.domain.queue.flow;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.statemachine.EntryContext;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cached messages of all flows of a group, with a common memory limit. The contents of the
 * cache never affect a result: messages that are not cached are read from the store. They are
 * merged with messages that the current entry has added, which are not in the store yet.
 */
public final class MessageCache {

  /** A flow that may cache many messages reads this part of them at a time. */
  private static final int PAGES = 16;

  private final StateReader reader;
  private final EntryContext entry;
  private final Limits limits;

  /** Queues with cached messages, the least recently changed first. */
  private final Ring<MessageQueue> queues = new Ring<>();

  private long usedBytes;

  public MessageCache(StateReader reader, EntryContext entry, Limits limits) {
    this.reader = reader;
    this.entry = entry;
    this.limits = limits;
  }

  /** Adds a message at the end of its flow. The flow must not have counted it yet. */
  public void append(Flow flow, CachedMessage item) {
    // To replace or cancel a named message, all cached messages before it are searched.
    int max = item.lifetime().name().isEmpty() ? messagesMax(flow) : limits.messagesMax();
    if (flow.isWindowComplete() && flow.window.size() < max) {
      flow.window.addLast(item);
      charge(flow, item.bytes());
    } else {
      keepUntilStored(flow, item);
    }
  }

  /**
   * A queue with few flows caches more of each, because it delivers them faster. But only while
   * half of the memory is free.
   */
  private int messagesMax(Flow flow) {
    int share = limits.queueMessages() / Math.max(1, flow.queue.flows.size());
    return Math.max(limits.messagesMax(), usedBytes < limits.budgetBytes() / 2 ? share : 0);
  }

  /** Adds a message at its old position in its flow. The flow must not have counted it yet. */
  public void insert(Flow flow, CachedMessage item) {
    CachedMessage lastInWindow = flow.window.peekLast();
    boolean belongs =
        flow.isWindowComplete()
            || (lastInWindow != null && item.position().compareTo(lastInWindow.position()) < 0);
    if (!belongs) {
      keepUntilStored(flow, item);
      return;
    }
    flow.window.insert(item);
    charge(flow, item.bytes());
    if (flow.window.size() > 2 * messagesMax(flow)) {
      evict(flow);
    }
  }

  /** Returns the first message of a flow without removing it. There must be one. */
  public CachedMessage peekFirst(Flow flow) {
    if (flow.window.isEmpty()) {
      readPage(flow);
    }
    return flow.window.getFirst();
  }

  /**
   * Removes and returns the first message of a flow. There must be one. The caller must update the
   * counts of the flow.
   */
  public CachedMessage takeFirst(Flow flow) {
    if (flow.window.isEmpty()) {
      readPage(flow);
    }
    CachedMessage item = flow.window.removeFirst();
    if (item.putIndex != entry.index()) {
      flow.takenFromStore = item.position();
    }
    discharge(flow, item);
    return item;
  }

  /**
   * Removes a message, wherever it is in its flow. The caller must update the counts of the flow.
   */
  public void remove(Flow flow, MessagePosition position) {
    flow.noteRemoved(position);
    if (flow.unstored != null) {
      flow.unstored.remove(position);
    }
    CachedMessage item = flow.window.remove(position);
    if (item != null) {
      discharge(flow, item);
    }
  }

  private void discharge(Flow flow, CachedMessage item) {
    long bytes = Math.min(item.bytes(), flow.window.bytes);
    flow.window.bytes -= bytes;
    flow.queue.windowBytes -= bytes;
    usedBytes -= bytes;
    if (flow.window.isEmpty()) {
      unlink(flow);
    }
  }

  /** Removes a deleted queue in O(1), regardless of the number of cached messages. */
  public void forget(MessageQueue queue) {
    usedBytes -= queue.windowBytes;
    queue.windowBytes = 0;
    if (queue.isInRing()) {
      queues.remove(queue);
    }
  }

  private void readPage(Flow flow) {
    int pageMessages = Math.max(limits.pageMessages(), messagesMax(flow) / PAGES);
    List<MessageRecord> stored = readStored(flow, pageMessages);
    int fromStore = 0;
    TreeMap<MessagePosition, CachedMessage> unstored = flow.unstored;
    long bytes = 0;
    while (flow.window.size() < pageMessages) {
      boolean storeHasMore = fromStore < stored.size();
      CachedMessage item;
      if (unstored != null
          && !unstored.isEmpty()
          && (!storeHasMore
              || unstored.firstKey().compareTo(stored.get(fromStore).position()) < 0)) {
        item = unstored.pollFirstEntry().getValue();
      } else if (storeHasMore) {
        item = CachedMessage.ofStore(stored.get(fromStore++));
      } else {
        break;
      }
      flow.window.addLast(item);
      bytes += item.bytes();
    }
    if (flow.window.isEmpty()) {
      throw new IllegalStateException(
          "Expected "
              + flow.pending
              + " pending messages in a flow of queue "
              + flow.queue.id
              + ", but the store contains none");
    }
    charge(flow, bytes);
  }

  /** Reads a page of messages from the store, without those that this entry has removed. */
  private List<MessageRecord> readStored(Flow flow, int pageMessages) {
    TreeSet<MessagePosition> removed = flow.removed;
    MessagePosition first = firstStored(flow);
    int skipped = removed == null ? 0 : removed.tailSet(first).size();
    List<MessageRecord> page =
        reader.readMessages(flow.queue.id, flow.key, first, pageMessages + skipped);
    return removed == null
        ? page
        : page.stream().filter(each -> !removed.contains(each.position())).toList();
  }

  /**
   * Returns the position at which to continue reading a flow from the store. Messages that this
   * entry has taken are still in the store and must be skipped, even if the entry has returned a
   * message to an earlier position.
   */
  private static MessagePosition firstStored(Flow flow) {
    MessagePosition taken = flow.takenFromStore;
    return taken.compareTo(flow.first()) < 0
        ? flow.first()
        : new MessagePosition(taken.index(), taken.ordinal() + 1);
  }

  private void keepUntilStored(Flow flow, CachedMessage item) {
    TreeMap<MessagePosition, CachedMessage> unstored = flow.unstored;
    if (unstored == null) {
      unstored = new TreeMap<>();
      flow.unstored = unstored;
    }
    unstored.put(item.position(), item);
  }

  private void charge(Flow flow, long bytes) {
    MessageQueue queue = flow.queue;
    flow.window.bytes += bytes;
    queue.windowBytes += bytes;
    usedBytes += bytes;
    if (flow.window.isInRing()) {
      queue.windows.moveToEnd(flow.window);
    } else {
      queue.windows.addLast(flow.window);
    }
    if (queue.isInRing()) {
      queues.moveToEnd(queue);
    } else {
      queues.addLast(queue);
    }
    while (usedBytes > limits.budgetBytes()) {
      MessageQueue oldest = queues.peekFirst();
      FlowCache victim = oldest == null ? null : oldest.windows.peekFirst();
      if (victim == null || victim == flow.window) {
        return;
      }
      evict(victim.flow);
    }
  }

  private void evict(Flow flow) {
    FlowCache window = flow.window;
    for (CachedMessage item = window.peekFirst(); item != null; item = item.next) {
      if (item.putIndex == entry.index()) {
        keepUntilStored(flow, item);
      }
    }
    window.clear();
    flow.queue.windowBytes -= window.bytes;
    usedBytes -= window.bytes;
    window.bytes = 0;
    unlink(flow);
  }

  private void unlink(Flow flow) {
    flow.queue.windows.remove(flow.window);
    if (flow.queue.windows.isEmpty()) {
      queues.remove(flow.queue);
    }
  }

  /**
   * Size of the cache. Does not affect any result.
   *
   * @param budgetBytes heap for the cached messages of all flows, 1 or greater
   * @param messagesMax number of messages that every flow may cache when they are enqueued, 1 or
   *     greater
   * @param pageMessages minimum number of messages per read from the store, 1 or greater
   * @param queueMessages number of messages that the flows of a queue divide among themselves, if
   *     each then gets more than {@code messagesMax}
   */
  public record Limits(long budgetBytes, int messagesMax, int pageMessages, int queueMessages) {

    private static final int MESSAGES_MAX = 128;
    private static final int PAGE_MESSAGES = 64;
    private static final int QUEUE_MESSAGES = 4_096;

    public Limits {
      if (budgetBytes < 1 || messagesMax < 1 || pageMessages < 1) {
        throw new IllegalArgumentException(
            "Expected limits of 1 or more, but got "
                + budgetBytes
                + " bytes, "
                + messagesMax
                + " messages, pages of "
                + pageMessages);
      }
    }

    public static Limits ofBudget(long budgetBytes) {
      return new Limits(budgetBytes, MESSAGES_MAX, PAGE_MESSAGES, QUEUE_MESSAGES);
    }
  }
}
