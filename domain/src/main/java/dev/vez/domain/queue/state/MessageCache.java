package dev.vez.domain.queue.state;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.statemachine.EntryContext;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cached messages of all flows, with a common memory limit. The contents of the cache never
 * affect a result: messages that are not cached are read from the store. They are merged with
 * messages that the current entry has added, which are not in the store yet.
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

  /** Adds a message at the end of its flow. */
  public void append(Flow flow, CachedMessage item) {
    // To replace or cancel a message with a unique key, all cached messages before it are searched.
    int max = item.traits().uniqueKey().isEmpty() ? messagesMax(flow) : limits.messagesMax();
    if (flow.cache.size() == flow.pending() && flow.cache.size() < max) {
      flow.cache.addLast(item);
      charge(flow, item.bytes());
    } else {
      keepUntilStored(flow, item);
    }
    flow.addPending(item.position());
  }

  /**
   * A queue with few flows caches more of each, because it delivers them faster. But only while
   * half of the memory is free.
   */
  private int messagesMax(Flow flow) {
    int share = limits.queueMessages() / Math.max(1, flow.queue.flows.size());
    return Math.max(limits.messagesMax(), usedBytes < limits.budgetBytes() / 2 ? share : 0);
  }

  /** Adds a message at its old position in its flow. */
  public void insert(Flow flow, CachedMessage item) {
    cache(flow, item, flow.pending());
    flow.addPending(item.position());
  }

  /** Replaces the message that has the same position. */
  public void replace(Flow flow, CachedMessage item) {
    flow.markDirty();
    uncache(flow, item.position());
    cache(flow, item, flow.pending() - 1);
  }

  private void cache(Flow flow, CachedMessage item, long otherMessages) {
    CachedMessage lastCached = flow.cache.peekLast();
    boolean belongs =
        flow.cache.size() == otherMessages
            || (lastCached != null && item.position().compareTo(lastCached.position()) < 0);
    if (!belongs) {
      keepUntilStored(flow, item);
      return;
    }
    flow.cache.insert(item);
    charge(flow, item.bytes());
    if (flow.cache.size() > 2 * messagesMax(flow)) {
      evict(flow);
    }
  }

  /** Returns the first message of a flow without removing it. There must be one. */
  public CachedMessage peekFirst(Flow flow) {
    if (flow.cache.isEmpty()) {
      readPage(flow);
    }
    return flow.cache.getFirst();
  }

  /** Removes and returns the first message of a flow. There must be one. */
  public CachedMessage takeFirst(Flow flow) {
    if (flow.cache.isEmpty()) {
      readPage(flow);
    }
    CachedMessage item = flow.cache.removeFirst();
    if (item.putIndex != entry.index()) {
      flow.cache.takenFromStore = item.position();
    }
    releaseBytes(flow, item);
    // Not the position of the next message, even if it is cached: the contents of the cache must
    // not affect a record.
    flow.removePending(item.position().next());
    return item;
  }

  /** Removes a message, wherever it is in its flow. */
  public void remove(Flow flow, MessagePosition position) {
    uncache(flow, position);
    // With an earlier position, each later read of the flow would skip the deleted rows again.
    flow.removePending(flow.pending() == 1 ? MessagePosition.NONE : peekFirst(flow).position());
  }

  private void uncache(Flow flow, MessagePosition position) {
    flow.cache.markRemoved(position);
    if (flow.cache.unstored != null) {
      flow.cache.unstored.remove(position);
    }
    CachedMessage item = flow.cache.remove(position);
    if (item != null) {
      releaseBytes(flow, item);
    }
  }

  private void releaseBytes(Flow flow, CachedMessage item) {
    long bytes = Math.min(item.bytes(), flow.cache.bytes);
    flow.cache.bytes -= bytes;
    flow.queue.cachedBytes -= bytes;
    usedBytes -= bytes;
    if (flow.cache.isEmpty()) {
      unlink(flow);
    }
  }

  /** Removes a deleted queue in O(1), regardless of the number of cached messages. */
  public void forget(MessageQueue queue) {
    usedBytes -= queue.cachedBytes;
    queue.cachedBytes = 0;
    if (queue.isInRing()) {
      queues.remove(queue);
    }
  }

  private void readPage(Flow flow) {
    int pageMessages = Math.max(limits.pageMessages(), messagesMax(flow) / PAGES);
    List<MessageRecord> stored = readStored(flow, pageMessages);
    int fromStore = 0;
    TreeMap<MessagePosition, CachedMessage> unstored = flow.cache.unstored;
    long bytes = 0;
    while (flow.cache.size() < pageMessages) {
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
      flow.cache.addLast(item);
      bytes += item.bytes();
    }
    if (flow.cache.isEmpty()) {
      throw new IllegalStateException(
          "Expected "
              + flow.pending()
              + " pending messages in a flow of queue "
              + flow.queue.id
              + ", but the store contains none");
    }
    charge(flow, bytes);
  }

  /** Reads a page of messages from the store, without those that this entry has removed. */
  private List<MessageRecord> readStored(Flow flow, int pageMessages) {
    TreeSet<MessagePosition> removed = flow.cache.removed;
    MessagePosition first = firstStored(flow);
    int skipped = removed == null ? 0 : removed.tailSet(first).size();
    List<MessageRecord> page =
        reader.readMessages(flow.queue.id, flow.tenant, first, pageMessages + skipped);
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
    MessagePosition taken = flow.cache.takenFromStore;
    return taken.compareTo(flow.first()) < 0
        ? flow.first()
        : new MessagePosition(taken.index(), taken.ordinal() + 1);
  }

  private void keepUntilStored(Flow flow, CachedMessage item) {
    TreeMap<MessagePosition, CachedMessage> unstored = flow.cache.unstored;
    if (unstored == null) {
      unstored = new TreeMap<>();
      flow.cache.unstored = unstored;
    }
    unstored.put(item.position(), item);
  }

  private void charge(Flow flow, long bytes) {
    MessageQueue queue = flow.queue;
    flow.cache.bytes += bytes;
    queue.cachedBytes += bytes;
    usedBytes += bytes;
    if (flow.cache.isInRing()) {
      queue.caches.moveToEnd(flow.cache);
    } else {
      queue.caches.addLast(flow.cache);
    }
    if (queue.isInRing()) {
      queues.moveToEnd(queue);
    } else {
      queues.addLast(queue);
    }
    while (usedBytes > limits.budgetBytes()) {
      MessageQueue oldest = queues.peekFirst();
      FlowCache victim = oldest == null ? null : oldest.caches.peekFirst();
      if (victim == null || victim == flow.cache) {
        return;
      }
      evict(victim.flow);
    }
  }

  private void evict(Flow flow) {
    FlowCache cache = flow.cache;
    for (CachedMessage item = cache.peekFirst(); item != null; item = item.next) {
      if (item.putIndex == entry.index()) {
        keepUntilStored(flow, item);
      }
    }
    cache.clear();
    flow.queue.cachedBytes -= cache.bytes;
    usedBytes -= cache.bytes;
    cache.bytes = 0;
    unlink(flow);
  }

  private void unlink(Flow flow) {
    flow.queue.caches.remove(flow.cache);
    if (flow.queue.caches.isEmpty()) {
      queues.remove(flow.queue);
    }
  }

  /**
   * Size of the cache. Does not affect any result.
   *
   * @param budgetBytes heap for the cached messages of all flows, 1 or greater
   * @param messagesMax number of messages that every flow may cache at publish time, 1 or greater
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
