package dev.vez.domain.queue.stats;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.UniqueKeyState;
import org.jspecify.annotations.Nullable;

/**
 * The newest message with a unique key, at one moment.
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
    UniqueKeyState details,
    Bytes result,
    String error) {

  /** No message has the unique key. */
  public static final JobStatus UNKNOWN =
      new JobStatus(State.UNKNOWN, null, 0, UniqueKeyState.NONE, Bytes.EMPTY, "");

  /** The states, as {@code vez.v1.JobState} describes them. */
  public enum State {
    UNKNOWN,
    SCHEDULED,
    PENDING,
    RUNNING,
    RETRYING,
    WAITING_FOR_BATCH,
    CANCELLING,
    RECURRING,
    SUCCEEDED,
    DEAD,
    CANCELLED,
    EXPIRED
  }

  /** Whether there is nothing to wait for, because the message has ended or is unknown. */
  public boolean isFinal() {
    return state == State.UNKNOWN || details instanceof UniqueKeyState.Outcome;
  }

  /** Returns a copy without what workers have reported: progress, result and error. */
  public JobStatus withoutReports() {
    return new JobStatus(
        state,
        message,
        dueInMillis,
        details instanceof UniqueKeyState.Progress ? UniqueKeyState.NONE : details,
        Bytes.EMPTY,
        "");
  }
}
