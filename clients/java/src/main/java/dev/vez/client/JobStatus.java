package dev.vez.client;

import dev.vez.protos.vez.v1.LookupResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/** What the broker knows about a job with a handle; see {@link VezClient#lookup}. Immutable. */
public final class JobStatus {

  /** The state of a message. Only one with {@link Message#keep} has an outcome. */
  public enum State {
    /** It was never published, or has ended and is forgotten. */
    UNKNOWN,
    /** Its delay has not ended. */
    SCHEDULED,
    /** It waits for its turn. */
    PENDING,
    /** A worker has it. */
    RUNNING,
    /** An attempt has failed, and the next one is not due yet. */
    RETRYING,
    /** It is the follow-up of a batch that is open or has unfinished members. */
    WAITING_FOR_BATCH,
    /** It is a schedule. */
    RECURRING,
    /** It was acked. */
    SUCCEEDED,
    /** It became a dead letter. */
    DEAD,
    /** It was cancelled or purged. */
    CANCELLED,
    /** Its time to live ended before it was delivered. */
    EXPIRED,
    /** A newer job with the same key has replaced it. */
    REPLACED
  }

  private final LookupResponse fields;
  private final JsonCodec codec;
  private final State state;

  JobStatus(LookupResponse fields, JsonCodec codec) {
    this.fields = fields;
    this.codec = codec;
    this.state =
        Arrays.stream(State.values())
            .filter(each -> fields.getState().name().equals("JOB_STATE_" + each.name()))
            .findAny()
            .orElseThrow(
                () -> VezException.invalidResponse("unknown result " + fields.getStateValue()));
  }

  /** Returns the state. */
  public State state() {
    return state;
  }

  /** Whether waiting can change the state. */
  boolean isUnfinished() {
    return switch (state()) {
      case SCHEDULED, PENDING, RUNNING, RETRYING, WAITING_FOR_BATCH -> true;
      case UNKNOWN, RECURRING, SUCCEEDED, DEAD, CANCELLED, EXPIRED, REPLACED -> false;
    };
  }

  /** Returns the ID of the message; empty if it is unknown. */
  public String id() {
    return fields.getMessageId();
  }

  /** Returns the number of failed attempts. */
  public int attempts() {
    return fields.getAttempts();
  }

  /** Returns the error of the last failed attempt; empty for none. */
  public String error() {
    return fields.getError();
  }

  /** Returns the time until the message is due, its open batch times out, or the schedule runs. */
  public Duration dueIn() {
    return Duration.ofMillis(fields.getDueInMs());
  }

  /**
   * Returns the last value of {@link Job#setProgress}.
   *
   * @throws IllegalArgumentException if it is not JSON of this type
   */
  public <T> Optional<T> progress(Class<T> type) {
    return Payloads.decodeOptional("progress", fields.getProgress(), type, codec);
  }

  /**
   * Returns the value of a {@linkplain JobHandler#returning handler} that has succeeded.
   *
   * @throws IllegalArgumentException if it is not JSON of this type
   */
  public <T> Optional<T> result(Class<T> type) {
    return Payloads.decodeOptional("result", fields.getResult(), type, codec);
  }

  /** For the follow-up of a batch, returns the counts of its members. */
  public Optional<Counts> counts() {
    return fields.hasCounts() ? Optional.of(Counts.of(fields.getCounts())) : Optional.empty();
  }

  /** For a follow-up that waits, returns whether its batch is closed. */
  public boolean isClosed() {
    return fields.getClosed();
  }

  /** Returns the interval of a schedule; zero if it has none. */
  public Duration every() {
    return Duration.ofMillis(fields.getRepeat().getEveryMs());
  }

  /** Returns the cron expression of a schedule; empty if it has none. */
  public String cron() {
    return fields.getRepeat().getCron();
  }

  /** Returns the time zone of the cron expression. */
  public String zone() {
    return fields.getRepeat().getZone();
  }

  /** Returns the {@linkplain Message#jitter jitter} of a schedule; zero if it has none. */
  public Duration jitter() {
    return Duration.ofMillis(fields.getRepeat().getJitterMs());
  }

  /** Returns the {@linkplain Message#catchUp catch-up window} of a schedule; zero for none. */
  public Duration catchUp() {
    return Duration.ofMillis(fields.getRepeat().getCatchUpMs());
  }

  /** Returns the planned time of a schedule's next run. */
  public Optional<Instant> nextRun() {
    return Optional.of(fields.getNextRunMs()).filter(ms -> ms > 0).map(Instant::ofEpochMilli);
  }

  /** Returns the planned time of a schedule's last run. */
  public Optional<Instant> lastRun() {
    return Optional.of(fields.getLastRunMs()).filter(ms -> ms > 0).map(Instant::ofEpochMilli);
  }

  /** Returns how many planned times got no run, because of a long run, an outage or a pause. */
  public long skippedRuns() {
    return fields.getSkippedRuns();
  }

  /** Whether the schedule is paused. */
  public boolean isPaused() {
    return fields.getPaused();
  }

  /** Describes the status without progress, result and error, which may be confidential. */
  @Override
  public String toString() {
    return "JobStatus[state=%s, id=%s, attempts=%s]".formatted(state(), id(), attempts());
  }
}
