package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.JobStatus.State;
import dev.vez.domain.record.JobDetails;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Looks up the status of a tracked job between two entries. */
public final class JobStatusReader {

  private final GroupState group;
  private final JobIndex jobs;
  private final WaitingMessages waiting;

  public JobStatusReader(GroupState group, JobIndex jobs, WaitingMessages waiting) {
    this.group = group;
    this.jobs = jobs;
    this.waiting = waiting;
  }

  /**
   * Returns the status of a job.
   *
   * @param nowMicros the current log time
   */
  public JobStatus read(MessageQueue queue, JobRef ref, long nowMicros) {
    JobIndex.Job job = jobs.find(queue, ref);
    if (job == null) {
      return JobStatus.UNKNOWN;
    }
    JobDetails details = job.record().details();
    Lease lease = queue.leaseOf(job.record());
    if (lease != null) {
      return unfinished(State.RUNNING, queue, lease.message(), 0, details);
    }
    WaitingMessage row = waiting.find(queue, job);
    MessageMetadata message = row.message();
    Ending ending = waiting.endingOf(row);
    if (ending == Ending.CANCELLED || ending == Ending.EXPIRED) {
      return unfinished(
          ending == Ending.EXPIRED ? State.EXPIRED : State.CANCELLED, queue, message, 0, details);
    }
    if (!(row.place() instanceof Place.Delayed(long dueMicros, var kind))) {
      return unfinished(State.PENDING, queue, message, 0, details);
    }
    long leftMicros = dueMicros - nowMicros;
    return switch (kind) {
      case BLOCKED -> unfinished(State.PENDING, queue, message, 0, details);
      case MESSAGE, DEAD_LETTER ->
          unfinished(
              message.isRetry() ? State.RETRYING : State.SCHEDULED,
              queue,
              message,
              leftMicros,
              details);
      case FOLLOW_UP -> {
        JobDetails.Batch batch = JobDetails.Batch.of(details);
        long micros = batch.isClosed() ? 0 : batch.deadlineMicros() - nowMicros;
        yield unfinished(State.WAITING_FOR_BATCH, queue, message, micros, batch);
      }
      case SCHEDULE ->
          details instanceof JobDetails.Schedule schedule
              ? unfinished(
                  State.RECURRING, queue, message, schedule.dueMicros() - nowMicros, details)
              : JobStatus.UNKNOWN;
      // Time decides, not the removal of the row.
      case RESULT ->
          leftMicros > 0 && details instanceof JobDetails.Outcome outcome
              ? ended(queue, message, outcome)
              : JobStatus.UNKNOWN;
    };
  }

  private JobStatus unfinished(
      State state, MessageQueue queue, MessageMetadata message, long micros, JobDetails details) {
    List<FailedAttempt> attempts =
        message.failuresHash() == 0
            ? List.of()
            : group.reader.readFailures(queue.id, message.published()).orElseThrow().attempts();
    String error = attempts.isEmpty() ? "" : attempts.getLast().error();
    long millis = Math.ceilDiv(Math.max(0, micros), 1_000);
    return new JobStatus(state, message, millis, details, Bytes.EMPTY, error);
  }

  private JobStatus ended(MessageQueue queue, MessageMetadata row, JobDetails.Outcome outcome) {
    Bytes report = group.reader.readPayload(queue.id, row.published()).orElseThrow();
    State state =
        switch (outcome) {
          case SUCCEEDED -> State.SUCCEEDED;
          case DEAD -> State.DEAD;
          case CANCELLED -> State.CANCELLED;
          case EXPIRED -> State.EXPIRED;
          case REPLACED -> State.REPLACED;
        };
    return state == State.DEAD
        ? new JobStatus(
            state,
            row,
            0,
            outcome,
            Bytes.EMPTY,
            new String(report.toByteArray(), StandardCharsets.UTF_8))
        : new JobStatus(state, row, 0, outcome, report, "");
  }
}
