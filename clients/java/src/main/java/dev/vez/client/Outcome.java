package dev.vez.client;

import org.jspecify.annotations.Nullable;

/**
 * How an attempt has ended, as the broker has decided; see {@link OutcomeHook}.
 *
 * @param kind what has become of the job
 * @param error what the handler has thrown; a {@link Permanent} if the broker has rejected the
 *     job's messages or result; a {@link java.util.concurrent.TimeoutException} with the handler's
 *     stack if it was abandoned; otherwise null
 * @param isError whether an error tracker should report the error: a job's first unexpected
 *     failure, and its dead letter
 */
public record Outcome(Kind kind, @Nullable Throwable error, boolean isError) {

  /** What has become of a job. */
  public enum Kind {
    /** The broker has applied its ack. */
    SUCCEEDED,
    /** The attempt has counted, and the job will run again. */
    RETRYING,
    /** The attempt has not counted, as after {@link Snooze} or {@link Decline}. */
    POSTPONED,
    /** It is a dead letter. */
    DEAD,
    /** It was cancelled or replaced, or has expired. */
    CANCELLED,
    /** It has returned to its queue, as during a shutdown. */
    RELEASED,
    /** Its lease had ended, so another worker may run it. */
    LOST,
    /** The broker's answer is missing. */
    UNKNOWN
  }
}
