package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.JobStatus.State;
import dev.vez.domain.record.UniqueKeyState;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Looks up the status of a message with a unique key between two entries. */
public final class JobStatusReader {

  private final GroupState group;
  private final UniqueKeyIndex uniqueKeys;
  private final WaitingMessages waiting;

  public JobStatusReader(GroupState group, UniqueKeyIndex uniqueKeys, WaitingMessages waiting) {
    this.group = group;
    this.uniqueKeys = uniqueKeys;
    this.waiting = waiting;
  }

  /**
   * Returns the status of the newest message with a unique key.
   *
   * @param nowMicros the current log time
   */
  public JobStatus read(MessageQueue queue, String uniqueKey, long nowMicros) {
    UniqueKeyIndex.Holder holder = uniqueKeys.find(queue, uniqueKey);
    if (holder == null) {
      return JobStatus.UNKNOWN;
    }
    UniqueKeyState details = holder.record().state();
    Lease lease = queue.leaseOf(holder.record());
    if (lease != null) {
      return unfinished(State.RUNNING, queue, lease.message, 0, details);
    }
    WaitingMessage row = waiting.find(queue, holder);
    MessageMetadata message = row.message();
    if (!(row.place() instanceof Place.Delayed(long dueMicros, var kind))) {
      return unfinished(State.PENDING, queue, message, 0, details);
    }
    long leftMicros = dueMicros - nowMicros;
    return switch (kind) {
      case MESSAGE, DEAD_LETTER ->
          unfinished(
              message.isRetry() ? State.RETRYING : State.SCHEDULED,
              queue,
              message,
              leftMicros,
              details);
      case FOLLOW_UP ->
          unfinished(
              UniqueKeyState.Batch.of(details).isCancelled()
                  ? State.CANCELLING
                  : State.WAITING_FOR_BATCH,
              queue,
              message,
              leftMicros,
              UniqueKeyState.Batch.of(details));
      case SCHEDULE ->
          details instanceof UniqueKeyState.Schedule schedule
              ? unfinished(
                  State.RECURRING, queue, message, schedule.dueMicros() - nowMicros, details)
              : JobStatus.UNKNOWN;
      // Time decides, not the removal of the row.
      case RESULT ->
          leftMicros > 0 && details instanceof UniqueKeyState.Outcome outcome
              ? ended(queue, message, outcome)
              : JobStatus.UNKNOWN;
    };
  }

  private JobStatus unfinished(
      State state,
      MessageQueue queue,
      MessageMetadata message,
      long micros,
      UniqueKeyState details) {
    List<FailedAttempt> attempts =
        message.failuresHash() == 0
            ? List.of()
            : group.reader.readFailures(queue.id, message.published()).orElseThrow().attempts();
    String error = attempts.isEmpty() ? "" : attempts.getLast().error();
    long millis = Math.ceilDiv(Math.max(0, micros), 1_000);
    return new JobStatus(state, message, millis, details, Bytes.EMPTY, error);
  }

  private JobStatus ended(MessageQueue queue, MessageMetadata row, UniqueKeyState.Outcome outcome) {
    Bytes report = group.reader.readPayload(queue.id, row.published()).orElseThrow();
    State state =
        switch (outcome) {
          case SUCCEEDED -> State.SUCCEEDED;
          case DEAD -> State.DEAD;
          case CANCELLED -> State.CANCELLED;
          case EXPIRED -> State.EXPIRED;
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
