package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.statemachine.EntryContext;
import java.util.List;

/**
 * Messages that wait for the end of a delay, which their producer has chosen, or for the end of a
 * retry delay (backoff). They are only in the store, by tenant and time. Each flow has a timer in
 * memory. So a tenant with many messages due at once does not delay other tenants.
 *
 * <p>The same timer removes pending messages that have expired, as long as they are the first of
 * their flow. One that waits behind a message without an expiry is removed when its turn comes. It
 * also serves the timers of the flow's lanes.
 */
public final class DelayedMessages {

  /** Maximum number of messages that an entry returns. Its commands wait for them. */
  private static final int RETURNS_MAX = 128;

  /**
   * A flow with as many pending messages keeps all workers busy for some time. Then its due
   * messages return at a lower rate, which costs others little: {@link #SLOW_MOVES} per {@link
   * #PAUSE_MICROS}.
   */
  private static final int PENDING_HIGH_WATERMARK = 4_096;

  private static final int SLOW_MOVES = 64;
  private static final long PAUSE_MICROS = 10_000;

  private final GroupState group;
  private final WaitingMessages waiting;
  private final Backlog backlog;
  private final DeadLetters deadLetters;
  private final EndedMessages ended;
  private final Schedules schedules;
  private final FollowUps followUps;
  private final BatchMembers members;

  public DelayedMessages(
      GroupState group,
      Backlog backlog,
      WaitingMessages waiting,
      DeadLetters deadLetters,
      EndedMessages ended,
      Schedules schedules,
      FollowUps followUps,
      BatchMembers members) {
    this.group = group;
    this.backlog = backlog;
    this.waiting = waiting;
    this.deadLetters = deadLetters;
    this.ended = ended;
    this.schedules = schedules;
    this.followUps = followUps;
    this.members = members;
  }

  /**
   * Moves messages whose delay has ended to the end of their flows, and removes expired ones. Due
   * queues have equal shares of the entry's limit, and so have the due flows of each queue.
   *
   * @return whether a limit was reached
   */
  public boolean wakeFlows(EntryContext.Start start) {
    int moves = Math.min(group.settings().movesPerEntryMax(), RETURNS_MAX);
    List<MessageQueue> queues = group.wakes.dueQueues(group.logTimeMicros(), moves);
    for (MessageQueue queue : queues) {
      int ofQueue = moves / queues.size();
      List<Flow> flows = group.wakes.due(queue, group.logTimeMicros(), ofQueue);
      for (Flow flow : flows) {
        wake(flow, ofQueue / flows.size());
      }
    }
    return group.wakes.nextMicros() <= group.logTimeMicros();
  }

  /** Moves and removes up to {@code max} messages of a flow, and sets its timer again. */
  private void wake(Flow flow, int max) {
    // A flow with many schedules is also slowed down, so that the leader can keep up.
    boolean hasEnough =
        flow.pending() >= PENDING_HIGH_WATERMARK || flow.kinds().schedules() > SLOW_MOVES;
    int left =
        flow.delayed() == 0
            ? max
            : max - returnDue(flow, hasEnough ? Math.min(max, SLOW_MOVES) : max);
    while (left > 0 && waiting.dropFirst(flow, /* isInTurn= */ false)) {
      left--;
    }
    long next = flow.delayedFromMicros();
    long expiry = backlog.firstExpiryMicros(flow);
    if (expiry != 0 && (next == 0 || expiry < next)) {
      next = expiry;
    }
    // A flow that has more to do lets others go first that are also due.
    long earliest = group.logTimeMicros() + (hasEnough ? PAUSE_MICROS : 0);
    group.wakes.set(flow, next == 0 ? 0 : Math.max(next, earliest));

    if (flow.limits.hasRetryPause()
        && flow.pending() > 0
        && backlog.peekFirst(flow).traits().cancelledWith() != null) {
      group.wakes.note(flow, Lanes.recheckMicros(flow));
    }

    waiting.lanes.wake(flow, max, members::isCancelled);
    long timer = flow.lanes().timersFromMicros();
    if (timer != 0) {
      group.wakes.note(flow, Math.max(timer, group.logTimeMicros()));
    }
  }

  private int returnDue(Flow flow, int max) {
    // The page must contain the next message that remains. The reader still returns those that this
    // entry has removed.
    int removed = flow.removedCount();
    List<DelayedMessageRecord> page =
        group.reader.readDelayed(
            flow.queue.id,
            flow.tenant,
            flow.delayedFromMicros(),
            MessagePosition.NONE,
            removed == 0 ? group.logTimeMicros() : Long.MAX_VALUE,
            max + 1 + removed);
    int returned = 0;
    flow.setDelayedFromMicros(0);
    for (DelayedMessageRecord record : page) {
      if (flow.hasRemoved(record.position())) {
        continue;
      }
      if (returned == max
          || record.dueMicros() > group.logTimeMicros()
          || (record.kind().becomesDeadLetter() && !deadLetters.hasRoom())) {
        flow.setDelayedFromMicros(record.dueMicros());
        break;
      }
      WaitingMessage row = WaitingMessage.of(flow, record);
      waiting.remove(row);
      handleDue(row);
      returned++;
    }
    return returned;
  }

  /** Handles a row that is due and was already removed. */
  private void handleDue(WaitingMessage row) {
    switch (row.place().kind()) {
      case MESSAGE, BLOCKED -> waiting.makePending(row, row.message());
      case DEAD_LETTER -> moveToDeadLetters(row);
      case FOLLOW_UP -> {
        if (!waiting.endIfCancelled(row)) {
          followUps.checkTimeout(row);
        }
      }
      case SCHEDULE -> schedules.ask(row);
      case RESULT -> ended.end(row.flow(), row.message(), Ending.FORGOTTEN);
    }
  }

  private void moveToDeadLetters(WaitingMessage row) {
    MessageQueue queue = row.flow().queue;
    MessageMetadata message = row.message();
    MessageQueue target = queue.deadLetterQueue();
    if (target == null) {
      deadLetters.countMissingQueue(queue);
      waiting.makePending(row, message);
    } else {
      deadLetters.add(row.flow(), target, message, message, deadLetters.historyOf(queue, message));
    }
  }
}
