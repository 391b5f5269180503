package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts, reads and removes messages in each {@link Place}, and keeps their unique keys up to date.
 */
public final class WaitingMessages {

  private final GroupState group;
  private final Backlog backlog;
  final Lanes lanes;
  private final UniqueKeyIndex uniqueKeys;
  private final EndedMessages ended;
  private final BatchMembers members;

  public WaitingMessages(
      GroupState group,
      Backlog backlog,
      Lanes lanes,
      UniqueKeyIndex uniqueKeys,
      EndedMessages ended,
      BatchMembers members) {
    this.group = group;
    this.backlog = backlog;
    this.lanes = lanes;
    this.uniqueKeys = uniqueKeys;
    this.ended = ended;
    this.members = members;
  }

  /**
   * Adds a message. A pending message that has a lane gets the position in that lane.
   *
   * @param position a position that no other message has
   */
  public void put(Flow flow, Place place, MessagePosition position, MessageMetadata message) {
    if (Place.isPending(place) && message.lane().isActive()) {
      MessageMetadata inLane = message.inLaneAt(position);
      lanes.put(flow, inLane);
      uniqueKeys.put(flow, Place.pendingOf(inLane), position, inLane);
      return;
    }
    if (place instanceof Place.Pending) {
      backlog.put(flow, position, message);
    } else {
      writeDelayed(group, new WaitingMessage(flow, place, position, message));
    }
    uniqueKeys.put(flow, place, position, message);
  }

  /**
   * Writes and counts a row that is not pending. Static, because {@link JobResults} needs it and is
   * itself a dependency of this class.
   */
  static void writeDelayed(GroupState group, WaitingMessage row) {
    group.changes.put(row.flow().queue.sum, row.toRecord());
    row.flow().addDelayed(row.place(), row.message());
  }

  /**
   * Returns the message at a position if an earlier entry has put it there and it still is;
   * otherwise null.
   */
  public @Nullable WaitingMessage find(@Nullable Flow flow, Place place, MessagePosition position) {
    if (flow != null && place instanceof Place.InLane(String lane)) {
      MessageMetadata message = lanes.find(flow, lane, position);
      return message == null ? null : new WaitingMessage(flow, place, position, message);
    }
    if (flow == null
        || flow.hasRemoved(position)
        || (place instanceof Place.Pending ? !flow.mayHaveStored(position) : flow.delayed() == 0)) {
      return null;
    }
    StateReader reader = group.reader;
    QueueId queue = flow.queue.id;
    Stream<WaitingMessage> next =
        switch (place) {
          case Place.Pending _, Place.InLane _ ->
              reader.readMessages(queue, flow.tenant, position, 1).stream()
                  .filter(it -> !it.message().lane().isActive()) // A front belongs to its lane.
                  .map(it -> new WaitingMessage(flow, place, it.position(), it.message()));
          case Place.Delayed(long due, _) ->
              reader.readDelayed(queue, flow.tenant, due, position, due, 1).stream()
                  .map(it -> WaitingMessage.of(flow, it));
        };
    return next.filter(it -> it.position().equals(position)).findFirst().orElse(null);
  }

  /**
   * Returns the follow-up or schedule with a unique key; null if a row of this kind does not hold
   * the key.
   */
  @Nullable WaitingMessage find(MessageQueue queue, String uniqueKey, RowKind kind) {
    UniqueKeyIndex.Holder holder = uniqueKeys.find(queue, uniqueKey);
    return holder == null || holder.record().place().kind() != kind ? null : find(queue, holder);
  }

  /** Returns the row to which a unique key refers. The message must not have a lease. */
  WaitingMessage find(MessageQueue queue, UniqueKeyIndex.Holder holder) {
    UniqueKeyRecord at = holder.record();
    Flow flow = Objects.requireNonNull(queue.flow(at.tenant()));
    MessageMetadata message = holder.message();
    return message == null
        ? Objects.requireNonNull(find(flow, at.place(), at.position()))
        : new WaitingMessage(flow, at.place(), at.position(), message);
  }

  /**
   * Replaces a pending message by another one, which gets its position. The flow keeps its turn.
   */
  void replaceInPlace(WaitingMessage earlier, MessageMetadata message) {
    MessageMetadata placed = message.inLaneAt(earlier.position());
    if (earlier.place() instanceof Place.InLane) {
      lanes.replace(earlier.flow(), earlier.message(), placed);
    } else {
      backlog.replace(earlier.flow(), (MessageRecord) earlier.toRecord(), placed);
    }
    uniqueKeys.put(earlier.flow(), earlier.place(), earlier.position(), placed);
  }

  /** Removes a message from its queue. */
  public void end(WaitingMessage waiting, Ending ending) {
    remove(waiting);
    if (ending == Ending.CANCELLED || ending == Ending.PURGED || ending == Ending.ERASED) {
      endRetryPause(waiting);
    }
    ended.end(waiting.flow().queue, waiting.message(), ending);
  }

  /**
   * Whether a message waits for its retry delay: as a delayed row, or in a lane or flow that keeps
   * the order.
   */
  public boolean awaitsRetry(WaitingMessage row) {
    return row.message().isRetry()
        && (row.place() instanceof Place.Delayed
            ? row.place().kind().becomesPending()
            : lanes.hasRetryPause(row.flow(), row.message().lane()));
  }

  /** Ends the wait of a message that is scheduled or {@linkplain #awaitsRetry awaits a retry}. */
  public void endDelay(WaitingMessage row) {
    if (row.place() instanceof Place.Delayed) {
      MessageMetadata message = row.message();
      // The wait of a scheduled message counts from its due time, which is now.
      long dueMillis = Math.min(message.publishedAtMillis(), group.wallMillis());
      remove(row);
      makePending(row, message.with(message.traits(), dueMillis));
    } else {
      endRetryPause(row);
    }
  }

  /**
   * Lets the lane or flow continue if it waits for the retry of this message. Failed messages that
   * ran concurrently share one pause.
   */
  void endRetryPause(WaitingMessage row) {
    if (!(row.place() instanceof Place.Delayed) && awaitsRetry(row)) {
      lanes.endRetryPause(row.flow(), row.message().lane());
    }
  }

  /**
   * Ends the first pending message of a flow if it has expired, was cancelled or is being erased.
   * Returns whether it did.
   *
   * @param isInTurn whether that costs the flow as much as a delivery
   */
  public boolean dropFirst(Flow flow, boolean isInTurn) {
    if (isFirstErased(flow)) {
      group.activeErasure.found(1);
      return dropFirst(flow, isInTurn, Ending.ERASED);
    }
    Sweep cancellation = backlog.cancellationOfFirst(flow);
    boolean isCancelled = cancellation != null || isFirstOfCancelledBatch(flow);
    if (cancellation != null) {
      flow.queue.setSweep(cancellation.advanced(cancellation.next(), 1));
    } else if (!isCancelled && !backlog.hasExpired(flow)) {
      return false;
    }
    return dropFirst(flow, isInTurn, isCancelled ? Ending.CANCELLED : Ending.EXPIRED);
  }

  private boolean dropFirst(Flow flow, boolean isInTurn, Ending ending) {
    lanes.dropFirst(flow);
    ended.end(flow.queue, backlog.removeFirst(flow, isInTurn), ending);
    return true;
  }

  private boolean isFirstErased(Flow flow) {
    return group.activeErasure.concerns(flow)
        && flow.pending() > 0
        && group.activeErasure.owns(
            flow.queue,
            flow.tenant,
            backlog.peekFirst(flow).toRecord(flow).message(),
            RowKind.MESSAGE);
  }

  /**
   * Whether a message will never be delivered, because it has expired or its batch is cancelled.
   */
  boolean isObsolete(MessageMetadata message) {
    return message.traits().hasExpired(group.logTimeMicros())
        || members.isCancelled(message.traits().batch());
  }

  private boolean isFirstOfCancelledBatch(Flow flow) {
    return flow.pending() > 0 && members.isCancelled(backlog.peekFirst(flow).traits().batch());
  }

  /**
   * Whether a purge can remove a row that it has read from the store. A cancelled batch must stay,
   * or its members would run after all.
   */
  public boolean isPurgeable(WaitingMessage row) {
    return !members.isCancelledFollowUp(row);
  }

  /**
   * Ends a delayed row that was already removed, if a cancellation of its tenant has not reached
   * the row yet. Returns whether it did.
   */
  boolean endIfCancelled(WaitingMessage removed) {
    MessageQueue queue = removed.flow().queue;
    Sweep cancellation = queue.sweeps.cancellationOf(removed.flow(), removed.position());
    if (cancellation != null) {
      queue.setSweep(cancellation.advanced(cancellation.next(), 1));
      ended.end(queue, removed.message(), Ending.CANCELLED);
    }
    return cancellation != null;
  }

  void remove(WaitingMessage waiting) {
    StateRecord record = waiting.toRecord();
    if (record instanceof MessageRecord pending) {
      backlog.remove(waiting.flow(), pending);
    } else if (record instanceof LaneMessageRecord) {
      lanes.remove(waiting.flow(), waiting.message());
    } else {
      group.changes.remove(waiting.flow().queue.sum, record);
      waiting.flow().removeDelayed(waiting.place(), waiting.position(), waiting.message());
    }
  }

  /**
   * Returns a message to its flow, unless it has expired.
   *
   * @param position its old position, or null for the end of the flow
   */
  void putBack(Flow flow, @Nullable MessagePosition position, MessageMetadata message) {
    if (message.traits().hasExpired(group.logTimeMicros())) {
      ended.end(flow.queue, message, Ending.EXPIRED);
    } else {
      put(flow, Place.PENDING, position == null ? group.entry.nextPosition() : position, message);
    }
  }

  /** Makes a delayed row that was already removed a pending message. */
  void makePending(WaitingMessage removed, MessageMetadata message) {
    Flow flow = removed.flow();
    // A purge recognizes by its position that the message is older than itself.
    MessagePosition position = removed.position();
    putBack(flow, flow.queue.sweeps.isPurged(position) ? position : null, message);
  }

  /**
   * Returns the message of a lease that has ended to its old position, unless it was replaced or
   * cancelled.
   */
  void putBack(Lease lease, MessageMetadata message) {
    if (lease.isLast()) {
      ended.endSuperseded(lease, message);
    } else {
      putBack(lease.flow, lease.position, message);
    }
  }
}
