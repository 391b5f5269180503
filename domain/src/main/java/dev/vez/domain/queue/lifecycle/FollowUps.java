package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.effect.BatchEnded;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import java.util.Objects;

/** Releases the follow-ups of complete batches, and times out those that stay open. */
public final class FollowUps {
  /** How much longer a follow-up waits after its timeout if its queue has no dead-letter queue. */
  private static final long DAY_MICROS = 86_400_000_000L;

  /** A closed batch never times out, but its row needs a time. */
  private static final long CLOSED_MICROS = Publication.MILLIS_MAX * 1_000;

  private final GroupState group;
  private final JobIndex jobs;
  private final BatchMembers members;
  private final WaitingMessages waiting;
  private final DeadLetters deadLetters;
  private final EndedMessages ended;

  public FollowUps(
      GroupState group,
      JobIndex jobs,
      BatchMembers members,
      WaitingMessages waiting,
      DeadLetters deadLetters,
      EndedMessages ended) {
    this.group = group;
    this.jobs = jobs;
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
    // The follow-up of a cancelled batch ends at once, which can complete the enclosing batch.
    while (!members.changed.isEmpty()) {
      BatchRef ref = members.changed.removeFirst();
      JobDetails.Batch batch = members.find(ref);
      if (batch != null && batch.isComplete()) {
        WaitingMessage row = Objects.requireNonNull(waiting.findFollowUp(ref));
        waiting.remove(row);
        release(row, batch);
        hasReleased = true;
      }
    }
    return hasReleased;
  }

  /** Handles a follow-up whose row is due, and was already removed. */
  void checkTimeout(WaitingMessage row) {
    MessageQueue queue = row.flow().queue;
    long now = group.logTimeMicros();
    JobDetails.Batch batch = Objects.requireNonNull(members.find(BatchMembers.batchOf(row)));
    MessageQueue target = queue.deadLetterQueue();
    if (members.isCancelled(row.message().traits())) {
      ended.end(row.flow(), row.message(), Ending.CANCELLED);
    } else if (batch.isClosed() || batch.deadlineMicros() > now) {
      postpone(row, batch.isClosed() ? now + CLOSED_MICROS : batch.deadlineMicros());
    } else if (target == null) {
      deadLetters.countMissingQueue(queue);
      postpone(row, now + DAY_MICROS);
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

  private void postpone(WaitingMessage row, long dueMicros) {
    waiting.put(
        row.flow(), new Place.Delayed(dueMicros, RowKind.FOLLOW_UP), row.position(), row.message());
  }

  private static String whatIsMissing(JobDetails.Batch batch) {
    return "the batch has timed out: it was never closed, and "
        + batch.counts().unfinished()
        + " of its "
        + batch.counts().total()
        + " members were unfinished, and are cancelled";
  }

  /** Makes a follow-up pending, whose row was already removed. */
  void release(WaitingMessage row, JobDetails.Batch batch) {
    MessageQueue queue = row.flow().queue;
    jobs.setDetails(queue, row.message().id(), JobDetails.NONE);
    waiting.makePending(row, withCounts(row, batch));
    group.entry.effect(new BatchEnded(queue.id, /* isTimedOut= */ false));
  }

  /** Returns the follow-up with its final counts. Its time in the queue starts now. */
  private MessageMetadata withCounts(WaitingMessage row, JobDetails.Batch batch) {
    MessageMetadata message = row.message();
    return message.with(message.traits().withCounts(batch.reportedCounts()), group.wallMillis());
  }
}
