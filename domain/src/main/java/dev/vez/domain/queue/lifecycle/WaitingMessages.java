package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.Sweep;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts, reads and removes messages in each {@link Place}, and keeps the {@link JobIndex} up to
 * date.
 */
public final class WaitingMessages {

  private final GroupState group;
  private final Backlog backlog;
  final Lanes lanes;
  private final JobIndex jobs;
  private final EndedMessages ended;
  private final BatchMembers members;

  public WaitingMessages(
      GroupState group,
      Backlog backlog,
      Lanes lanes,
      JobIndex jobs,
      EndedMessages ended,
      BatchMembers members) {
    this.group = group;
    this.backlog = backlog;
    this.lanes = lanes;
    this.jobs = jobs;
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
      jobs.put(flow, Place.pendingOf(inLane), position, inLane);
      return;
    }
    if (place instanceof Place.Pending) {
      backlog.put(flow, position, message);
    } else {
      writeDelayed(group, new WaitingMessage(flow, place, position, message));
    }
    jobs.put(flow, place, position, message);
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
    JobIndex.Job job = jobs.newest(queue, uniqueKey);
    return job == null || job.kind() != kind ? null : find(queue, job);
  }

  /** Returns the follow-up of a batch, or null if it no longer waits. */
  @Nullable WaitingMessage findFollowUp(BatchRef batch) {
    MessageQueue queue = group.queue(batch.queue());
    JobIndex.Job job = queue == null ? null : jobs.find(queue, batch.id());
    return queue != null && job != null && job.kind() == RowKind.FOLLOW_UP
        ? find(queue, job)
        : null;
  }

  /** Returns the row of a job that has no lease. */
  WaitingMessage find(MessageQueue queue, JobIndex.Job job) {
    JobRecord at = job.record();
    Flow flow = Objects.requireNonNull(queue.flow(at.tenant()));
    MessageMetadata message = job.message();
    return message == null
        ? Objects.requireNonNull(find(flow, at.place(), at.position()))
        : new WaitingMessage(flow, at.place(), at.position(), message);
  }

  /** Replaces a message by one that gets its place and its position. The flow keeps its turn. */
  void replaceInPlace(WaitingMessage earlier, MessageMetadata message) {
    if (earlier.place() instanceof Place.Delayed) {
      remove(earlier);
      put(earlier.flow(), earlier.place(), earlier.position(), message);
      return;
    }
    MessageMetadata placed =
        earlier.place() instanceof Place.InLane ? message.inLaneAt(earlier.position()) : message;
    if (earlier.place() instanceof Place.InLane) {
      lanes.replace(earlier.flow(), earlier.message(), placed);
    } else {
      backlog.replace(earlier.flow(), (MessageRecord) earlier.toRecord(), placed);
    }
    jobs.put(earlier.flow(), earlier.place(), earlier.position(), placed);
  }

  /** Removes a message from its queue. */
  public void end(WaitingMessage waiting, Ending ending) {
    remove(waiting);
    ended.end(waiting.flow(), waiting.message(), ending);
  }

  /**
   * Whether a message waits for its retry delay: as a delayed row, or in a lane or flow that keeps
   * the order.
   */
  public boolean awaitsRetry(WaitingMessage row) {
    return row.message().isRetry() && isDelayed(row);
  }

  /** Whether a message is delayed, snoozed or in retry backoff. */
  boolean isDelayed(WaitingMessage row) {
    return row.place() instanceof Place.Delayed
        ? row.place().kind() == RowKind.MESSAGE
        : lanes.isPausedBy(row.flow(), row.message());
  }

  /** Ends the wait of a message that {@link #isDelayed}. */
  public void endDelay(WaitingMessage row) {
    if (row.place() instanceof Place.Delayed) {
      MessageMetadata message = row.message();
      // The wait of a scheduled message counts from its due time, which is now.
      long dueMillis = Math.min(message.publishedAtMillis(), group.wallMillis());
      remove(row);
      makePending(row, message.with(message.traits(), dueMillis));
    } else {
      lanes.endRetryPause(row.flow(), row.message());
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
    ended.end(flow, backlog.removeFirst(flow, isInTurn), ending);
    return true;
  }

  /**
   * Moves the first pending message of a flow to a delayed row that has its position. This costs
   * the flow as much as a delivery.
   */
  void setAsideFirst(Flow flow, Place place) {
    MessagePosition position = backlog.peekFirst(flow).pendingSince();
    lanes.dropFirst(flow);
    put(flow, place, position, backlog.removeFirst(flow, /* isInTurn= */ true));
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

  /** Returns how a message ends that will never be delivered; null for any other message. */
  @Nullable Ending endingOf(MessageTraits message) {
    if (members.isCancelled(message)) {
      return Ending.CANCELLED;
    }
    return message.hasExpired(group.logTimeMicros()) ? Ending.EXPIRED : null;
  }

  /** Returns how a row ends that only waits for its removal; null for any other row. */
  @Nullable Ending endingOf(WaitingMessage row) {
    if (row.place().kind().hasEnded()) {
      return Ending.FORGOTTEN;
    }
    return row.isCancelledWithTenant() ? Ending.CANCELLED : endingOf(row.message().traits());
  }

  private boolean isFirstOfCancelledBatch(Flow flow) {
    return flow.pending() > 0 && members.isCancelled(backlog.peekFirst(flow).traits());
  }

  /**
   * Ends a delayed row that was already removed, if a cancellation of its tenant has not reached
   * the row yet. Returns whether it did.
   */
  boolean endIfCancelled(WaitingMessage removed) {
    MessageQueue queue = removed.flow().queue;
    Sweep cancellation =
        removed.isCancelledWithTenant()
            ? queue.sweeps.cancellationOf(removed.flow(), removed.position())
            : null;
    if (cancellation != null) {
      queue.setSweep(cancellation.advanced(cancellation.next(), 1));
      ended.end(removed.flow(), removed.message(), Ending.CANCELLED);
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
   * Returns a message to its flow, unless it has expired or its batch was cancelled.
   *
   * @param position its old position, or null for the end of the flow
   */
  void putBack(Flow flow, @Nullable MessagePosition position, MessageMetadata message) {
    Ending ending = endingOf(message.traits());
    if (ending != null) {
      ended.end(flow, message, ending);
    } else {
      put(flow, Place.PENDING, position == null ? group.entry.nextPosition() : position, message);
    }
  }

  /** Makes a delayed row that was already removed a pending message. */
  void makePending(WaitingMessage removed, MessageMetadata message) {
    Flow flow = removed.flow();
    // A purge recognizes by its position that the message is older than itself.
    MessagePosition position = removed.position();
    boolean keepsPosition =
        removed.place().kind() == RowKind.BLOCKED || flow.queue.sweeps.isPurged(position);
    putBack(flow, keepsPosition ? position : null, message);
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
