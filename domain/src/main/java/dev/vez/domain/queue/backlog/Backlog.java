package dev.vez.domain.queue.backlog;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.limit.Throttler;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageCache;
import dev.vez.domain.queue.state.WaitList;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Sweep;
import org.jspecify.annotations.Nullable;

/** The pending messages of each flow, in the store and in the cache. */
public final class Backlog {

  private final GroupState group;
  private final MessageCache messageCache;
  private final Throttler throttler;

  public Backlog(GroupState group, MessageCache messageCache, Throttler throttler) {
    this.group = group;
    this.messageCache = messageCache;
    this.throttler = throttler;
  }

  /** Adds a message at a position that no other message has, wherever that is in the flow. */
  public void put(Flow flow, MessagePosition position, MessageMetadata message) {
    CachedMessage item = write(flow, position, message);
    // A follow-up can return to a position that this entry has given to it earlier.
    if (position.index() == group.entry.index() && !flow.hasRemoved(position)) {
      messageCache.append(flow, item);
    } else {
      messageCache.insert(flow, item);
      leaveWrongWaitList(flow);
    }
  }

  private CachedMessage write(Flow flow, MessagePosition position, MessageMetadata message) {
    MessageRecord record = new MessageRecord(flow.queue.id, flow.tenant, position, message);
    int slot = group.changes.put(flow.queue.sum, record);
    if (message.traits().expiresMicros() > 0) {
      group.wakes.note(flow, message.traits().expiresMicros());
    }
    return new CachedMessage(position, message, group.entry.index(), slot);
  }

  /** Returns the first pending message. There must be one. */
  public CachedMessage peekFirst(Flow flow) {
    return messageCache.peekFirst(flow);
  }

  /** Removes the first pending message. The flow keeps its place. */
  public MessageRecord takeFirst(Flow flow) {
    CachedMessage item = messageCache.takeFirst(flow);

    MessageRecord record = item.toRecord(flow);
    if (item.putIndex == group.entry.index()) {
      group.changes.cancel(flow.queue.sum, item.slot);
    } else {
      group.changes.remove(flow.queue.sum, record);
    }
    return record;
  }

  /**
   * Removes the first pending message without delivering it. There must be one.
   *
   * @param isInTurn whether that costs the flow as much as a delivery
   */
  public MessageMetadata removeFirst(Flow flow, boolean isInTurn) {
    MessageRecord record = takeFirst(flow);
    if (isInTurn) {
      flow.turns.payForMessage();
    } else {
      leaveWrongWaitList(flow);
    }
    flow.restIfEmpty();
    return record.message();
  }

  /** Returns the cancellation in progress that concerns the first pending message, or null. */
  public @Nullable Sweep cancellationOfFirst(Flow flow) {
    return flow.pending() > 0 && flow.queue.sweeps.isCancelling(flow)
        ? flow.queue.sweeps.cancellationOf(flow, messageCache.peekFirst(flow).pendingSince())
        : null;
  }

  /** Whether the first pending message has expired. */
  public boolean hasExpired(Flow flow) {
    return flow.pending() > 0
        && messageCache.peekFirst(flow).traits().hasExpired(group.logTimeMicros());
  }

  /** Returns when the first pending message expires, 0 for never or if there is none. */
  public long firstExpiryMicros(Flow flow) {
    return flow.pending() == 0 ? 0 : messageCache.peekFirst(flow).traits().expiresMicros();
  }

  /** Removes a pending message, wherever it is in its flow. */
  public void remove(Flow flow, MessageRecord record) {
    messageCache.remove(flow, record.position());
    group.changes.remove(flow.queue.sum, record);
    leaveWrongWaitList(flow);
    flow.restIfEmpty();
  }

  /**
   * Replaces a pending message by another one, which gets its position. Unlike after {@link
   * #remove}, the flow keeps its turn.
   */
  public void replace(Flow flow, MessageRecord earlier, MessageMetadata message) {
    group.changes.remove(flow.queue.sum, earlier);
    messageCache.replace(flow, write(flow, earlier.position(), message));
    leaveWrongWaitList(flow);
  }

  /** Whether a flow is in a wait list for other limits than its first message needs. */
  public boolean isInWrongWaitList(Flow flow) {
    WaitList list = flow.waitList();
    return list != null
        && flow.pending() > 0
        && !throttler.needsOnly(list, messageCache.peekFirst(flow));
  }

  /** Returns a flow to the ring if it {@link #isInWrongWaitList}. */
  public void leaveWrongWaitList(Flow flow) {
    if (isInWrongWaitList(flow)) {
      flow.activate();
    }
  }
}
