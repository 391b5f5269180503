package dev.vez.ports.delivery;

/**
 * What a failure means, according to the worker. A verdict takes precedence over the queue's {@code
 * on_failure} script. All durations are in milliseconds; the engine rejects more than 7 days.
 */
public sealed interface Verdict {

  /**
   * Retries the message after a delay. The attempt counts.
   *
   * @param isMinimum whether the queue's backoff applies if it is longer
   */
  record RetryAfter(long delayMillis, boolean isMinimum) implements Verdict {

    /** Creates a retry after exactly this delay. */
    public RetryAfter(long delayMillis) {
      this(delayMillis, false);
    }
  }

  /** Delivers the message again after a delay of at least a second. The attempt does not count. */
  record Snooze(long delayMillis) implements Verdict {}

  /**
   * Offers the job to other workers, because this one cannot run it. The attempt does not count.
   *
   * @param isUnknownType true if the worker has no handler for the type, false if it cannot decode
   *     the payload
   */
  record Decline(boolean isUnknownType) implements Verdict {}

  /** Makes the message a dead letter. */
  record Permanent() implements Verdict {}

  /**
   * Returns the message to its position, and pauses deliveries for at least a second.
   *
   * @param limit the shared limit of the message that pauses; the attempt does not count. If it is
   *     empty, the tenant pauses and the attempt counts
   * @param isMinimum whether the queue's backoff applies if it is longer; ignored with a limit
   */
  record Pause(long durationMillis, String limit, boolean isMinimum) implements Verdict {

    /** Creates a pause of exactly this duration. */
    public Pause(long durationMillis, String limit) {
      this(durationMillis, limit, false);
    }
  }
}
