package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.IdempotencyKeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a unique key is held. A record does not imply a claim: kept outcomes, and jobs
 * that have expired or were replaced or cancelled, have records until they are removed.
 */
public final class UniqueKeyClaims {

  private final GroupState group;
  private final JobIndex jobs;
  private final WaitingMessages waiting;
  private final EndedMessages ended;

  public UniqueKeyClaims(
      GroupState group, JobIndex jobs, WaitingMessages waiting, EndedMessages ended) {
    this.group = group;
    this.jobs = jobs;
    this.waiting = waiting;
    this.ended = ended;
  }

  /** Returns the claim to a key, or null if the key is free or empty. */
  public @Nullable UniqueKeyClaim find(MessageQueue queue, String uniqueKey) {
    JobIndex.Job job = jobs.newest(queue, uniqueKey);
    if (job == null || job.kind().hasEnded()) {
      return null;
    }
    Lease lease = queue.leaseOf(job.record());
    if (lease != null) {
      return ended.isSuperseded(lease) ? null : claimOf(lease.message(), RowKind.MESSAGE);
    }
    WaitingMessage row = waiting.find(queue, job);
    return waiting.endingOf(row) == null ? claimOf(row.message(), job.kind()) : null;
  }

  private static UniqueKeyClaim claimOf(MessageMetadata message, RowKind kind) {
    MessageTraits traits = message.traits();
    return UniqueKeyClaim.of(
        message,
        switch (kind) {
          case SCHEDULE ->
              traits.isDeclared()
                  ? UniqueKeyClaim.Kind.DECLARED_SCHEDULE
                  : UniqueKeyClaim.Kind.SCHEDULE;
          case FOLLOW_UP -> UniqueKeyClaim.Kind.BATCH;
          case MESSAGE, BLOCKED, DEAD_LETTER, RESULT ->
              traits.counts() == null ? UniqueKeyClaim.Kind.MESSAGE : UniqueKeyClaim.Kind.BATCH;
        });
  }

  /**
   * Whether the message that an idempotency key stands for is unfinished, but cannot be found by
   * its ID. For a message that has ended, finding nothing is correct.
   */
  public boolean isUntracked(MessageQueue queue, IdempotencyKeyRecord original) {
    return jobs.find(queue, original.message()) == null
        && (original.published().index() == group.entry.index()
            || group.reader.hasPayload(queue.id, original.published()));
  }
}
