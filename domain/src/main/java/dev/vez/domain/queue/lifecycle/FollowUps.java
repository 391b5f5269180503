package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.effect.BatchEnded;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.UniqueKeyState;
import java.util.Objects;

/** Releases the follow-ups of complete batches, and reports the batches that take too long. */
public final class FollowUps {
  /** How much longer a follow-up waits after its timeout if its queue has no dead-letter queue. */
  private static final long DAY_MICROS = 86_400_000_000L;

  private final GroupState group;
  private final UniqueKeyIndex uniqueKeys;
  private final BatchMembers members;
  private final WaitingMessages waiting;
  private final DeadLetters deadLetters;
  private final EndedMessages ended;

  public FollowUps(
      GroupState group,
      UniqueKeyIndex uniqueKeys,
      BatchMembers members,
      WaitingMessages waiting,
      DeadLetters deadLetters,
      EndedMessages ended) {
    this.group = group;
    this.uniqueKeys = uniqueKeys;
    this.members = members;
    this.waiting = waiting;
    this.deadLetters = deadLetters;
    this.ended = ended;
  }

  /**
   * Releases the follow-ups of the batches that have become complete.
   *
   * @return whether a follow-up was released
   */
  public boolean releaseComplete() {
    boolean hasReleased = false;
    for (BatchRef ref : members.changed) {
      UniqueKeyState.Batch batch = members.find(ref);
      if (batch != null && batch.isComplete()) {
        MessageQueue queue = group.existingQueue(ref.queue());
        WaitingMessage row =
            waiting.find(queue, Objects.requireNonNull(uniqueKeys.find(queue, ref.uniqueKey())));
        if (batch.isCancelled()) {
          timeOutNow(row);
        } else {
          waiting.remove(row);
          release(row, batch);
          hasReleased = true;
        }
      }
    }
    members.changed.clear();
    return hasReleased;
  }

  /**
   * Leaves the end of a cancelled batch to the next entry. Ending it here could complete the
   * enclosing batch, and so cascade without a bound.
   */
  private void timeOutNow(WaitingMessage row) {
    if (row.place().micros() > group.logTimeMicros()) {
      waiting.remove(row);
      Place due = new Place.Delayed(group.logTimeMicros(), RowKind.FOLLOW_UP);
      waiting.put(row.flow(), due, row.position(), row.message());
    }
  }

  /** Handles a follow-up whose timeout has ended, and whose row was already removed. */
  void timeOut(WaitingMessage row) {
    MessageQueue queue = row.flow().queue;
    UniqueKeyState.Batch batch = Objects.requireNonNull(members.find(BatchMembers.batchOf(row)));
    MessageQueue target = queue.deadLetterQueue();
    if (batch.isCancelled() || members.isCancelled(row.message().traits().batch())) {
      ended.end(queue, withCounts(row, batch), Ending.CANCELLED);
    } else if (batch.isComplete()) {
      release(row, batch); // This entry has removed the last members.
    } else if (target == null) {
      deadLetters.countMissingQueue(queue);
      Place later = new Place.Delayed(group.logTimeMicros() + DAY_MICROS, RowKind.FOLLOW_UP);
      waiting.put(row.flow(), later, row.position(), row.message());
    } else {
      MessageMetadata message = withCounts(row, batch);
      FailureHistory history =
          FailureHistory.NONE.with(
              new FailedAttempt(
                  1,
                  FailedAttempt.Kind.EXPIRED,
                  message.publishedAtMillis(),
                  whatIsMissing(batch)));
      deadLetters.add(
          row.flow(),
          target,
          row.message(),
          message.withOneMoreAttempt(group.changes.hashOf(history)),
          history);
      group.entry.effect(new BatchEnded(queue.id, /* isTimedOut= */ true));
    }
  }

  private static String whatIsMissing(UniqueKeyState.Batch batch) {
    return "the batch has timed out: "
        + (batch.isClosed() ? "" : "it was never closed, and ")
        + batch.counts().unfinished()
        + " of its "
        + batch.counts().total()
        + " members are unfinished";
  }

  /** Makes a follow-up pending, whose row was already removed. */
  void release(WaitingMessage row, UniqueKeyState.Batch batch) {
    MessageQueue queue = row.flow().queue;
    waiting.makePending(row, withCounts(row, batch));
    uniqueKeys.setState(queue, row.message().traits().uniqueKey(), UniqueKeyState.NONE);
    group.entry.effect(new BatchEnded(queue.id, /* isTimedOut= */ false));
  }

  /** Returns the follow-up with its final counts. Its time in the queue starts now. */
  private MessageMetadata withCounts(WaitingMessage row, UniqueKeyState.Batch batch) {
    MessageMetadata message = row.message();
    return message.with(message.traits().withCounts(batch.reportedCounts()), group.wallMillis());
  }
}
