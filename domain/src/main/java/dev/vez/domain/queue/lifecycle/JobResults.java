package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.PayloadRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress and the outcome of messages that have a {@link MessageTraits#keepMillis}. When such
 * a message ends, its {@link JobRecord} leads to a delayed row whose payload is the result or the
 * error. The row's timer removes both, so results need no heap.
 */
public final class JobResults {

  private final GroupState group;
  private final JobIndex jobs;

  public JobResults(GroupState group, JobIndex jobs) {
    this.group = group;
    this.jobs = jobs;
  }

  /** Returns the last progress of a message; empty for none. */
  public Bytes progressOf(MessageQueue queue, MessageMetadata message) {
    JobRecord record = recordOf(queue, message);
    return record != null && record.details() instanceof JobDetails.Progress(var progress)
        ? progress
        : Bytes.EMPTY;
  }

  /** Replaces the progress of a running job. */
  void setProgress(Lease lease, Bytes progress) {
    if (recordOf(lease.flow.queue, lease.message()) != null) {
      jobs.setDetails(lease.flow.queue, lease.message().id(), new JobDetails.Progress(progress));
    }
  }

  /**
   * Keeps the outcome of a message that has ended. A second call for the message changes nothing.
   *
   * @param report its result, or the error that made it a dead letter
   * @return whether the message's record now belongs to the outcome
   */
  boolean keep(Flow flow, MessageMetadata message, Ending ending, Bytes report) {
    JobRecord record = recordOf(flow.queue, message);
    JobDetails.Outcome outcome = record == null ? null : outcomeOf(ending);
    if (record == null || outcome == null) {
      return false;
    }
    if (record.details() instanceof JobDetails.Outcome) {
      return true;
    }
    MessageTraits traits = message.traits();
    BatchCounts counts =
        record.details() instanceof JobDetails.Batch batch
            ? batch.counts().asPartial()
            : traits.counts();
    // A payload at the old position would keep the message's idempotency key valid.
    MessagePosition position = group.entry.nextPosition();
    MessageMetadata row =
        new MessageMetadata(
                message.id(),
                position,
                /* weight= */ 1,
                /* sharedLimits= */ List.of(),
                message.attempts(),
                message.publishedAtMillis(),
                XxHash64.of(report),
                /* failuresHash= */ 0)
            .with(
                new MessageTraits(traits.uniqueKey(), 0, 0)
                    .withCounts(counts)
                    .withTracking(traits.tracking()));
    Place place =
        new Place.Delayed(group.logTimeMicros() + traits.keepMillis() * 1_000, RowKind.RESULT);
    group.changes.putPayload(
        flow.queue.sum, new PayloadRecord(flow.queue.id, position, report), row.payloadHash());
    WaitingMessages.writeDelayed(group, new WaitingMessage(flow, place, position, row));
    jobs.put(flow, place, position, row);
    jobs.setDetails(flow.queue, row.id(), outcome);
    return true;
  }

  /** Returns null if the message keeps nothing. */
  private @Nullable JobRecord recordOf(MessageQueue queue, MessageMetadata message) {
    JobIndex.Job job = message.traits().keepMillis() == 0 ? null : jobs.find(queue, message.id());
    return job == null ? null : job.record();
  }

  private static JobDetails.@Nullable Outcome outcomeOf(Ending ending) {
    return switch (ending) {
      case ACKED -> JobDetails.Outcome.SUCCEEDED;
      case DEAD_LETTERED -> JobDetails.Outcome.DEAD;
      case CANCELLED, PURGED -> JobDetails.Outcome.CANCELLED;
      case EXPIRED -> JobDetails.Outcome.EXPIRED;
      case REPLACED -> JobDetails.Outcome.REPLACED;
      case REDRIVEN, FORGOTTEN, ERASED -> null;
    };
  }
}
