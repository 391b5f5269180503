package dev.vez.domain.queue.stats;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.JobDetails;
import org.jspecify.annotations.Nullable;

/**
 * A tracked job at one moment.
 *
 * @param state what it waits for, or how it has ended
 * @param message its metadata; null if the state is {@link State#UNKNOWN}
 * @param dueInMillis time until its delay ends, its batch times out, or its next run; otherwise 0
 * @param details its progress, its batch or its schedule
 * @param result what its worker has returned; empty for none
 * @param error the error of its last failed attempt; empty for none
 */
public record JobStatus(
    State state,
    @Nullable MessageMetadata message,
    long dueInMillis,
    JobDetails details,
    Bytes result,
    String error) {

  /** There is no such job. */
  public static final JobStatus UNKNOWN =
      new JobStatus(State.UNKNOWN, null, 0, JobDetails.NONE, Bytes.EMPTY, "");

  /** The states, as {@code vez.v1.JobState} describes them. */
  public enum State {
    UNKNOWN,
    SCHEDULED,
    PENDING,
    RUNNING,
    RETRYING,
    WAITING_FOR_BATCH,

    RECURRING,
    SUCCEEDED,
    DEAD,
    CANCELLED,
    EXPIRED,
    REPLACED
  }

  /** Whether there is nothing to wait for, because the message has ended or is unknown. */
  public boolean isFinal() {
    return switch (state) {
      case UNKNOWN, SUCCEEDED, DEAD, CANCELLED, EXPIRED, REPLACED -> true;
      case SCHEDULED, PENDING, RUNNING, RETRYING, WAITING_FOR_BATCH, RECURRING -> false;
    };
  }

  /** Returns a copy without what workers have reported: progress, result and error. */
  public JobStatus withoutReports() {
    return new JobStatus(
        state,
        message,
        dueInMillis,
        details instanceof JobDetails.Progress ? JobDetails.NONE : details,
        Bytes.EMPTY,
        "");
  }
}
