package dev.vez.ports.delivery;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.result.Rejection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A consumer's response to a delivered message: ack, nack, release or extension of the lease. */
public sealed interface Settlement {

  /** The message and its lease. */
  LeasedMessage message();

  /**
   * The message was processed.
   *
   * @param report what the consumer reports about its work
   */
  record Ack(LeasedMessage message, WorkReport report) implements Settlement {

    /** An ack without a report. */
    public Ack(LeasedMessage message) {
      this(message, WorkReport.NONE);
    }
  }

  /**
   * The message was processed, and other messages follow it. The ack succeeds if and only if all of
   * them are published.
   *
   * @param publish 1 to 1,024 messages, in order
   * @param denial why the consumer may not publish them, or null. Access control sets it
   */
  record AckAndPublish(
      LeasedMessage message, WorkReport report, List<Next> publish, @Nullable Rejection denial)
      implements Settlement {
    public AckAndPublish {
      publish = List.copyOf(publish);
    }

    /**
     * A message that an ack publishes. It gets the tenant of the acked message.
     *
     * @param idempotencyKey must be empty: the lease already prevents duplicates
     */
    public record Next(
        String queue, MessageContent content, String idempotencyKey, PublishOptions options) {}
  }

  /**
   * The attempt to process the message has failed.
   *
   * @param error the consumer's error text, or empty
   * @param report what the consumer reports about its work
   * @param verdict what the failure means; null to leave that to the queue
   * @param stackTrace where the error occurred, or empty
   * @param isAbandoned whether the handler has ignored its stop signal, and still runs
   * @param jobType the type of a declined or abandoned job, for operators; may be empty
   * @param backoffMillis the retry delay of the job's type, up to 7 days; -1 for the queue's
   */
  record Nack(
      LeasedMessage message,
      String error,
      WorkReport report,
      @Nullable Verdict verdict,
      String stackTrace,
      boolean isAbandoned,
      String jobType,
      long backoffMillis)
      implements Settlement {

    /** A nack without a stack trace or a job type, whose handler has returned. */
    public Nack(LeasedMessage message, String error, WorkReport report, @Nullable Verdict verdict) {
      this(message, error, report, verdict, "", false, "", -1);
    }

    /** A nack without a report or a verdict. */
    public Nack(LeasedMessage message, String error) {
      this(message, error, WorkReport.NONE, null);
    }
  }

  /** The consumer returns the message without having worked on it. The attempt does not count. */
  record Release(LeasedMessage message) implements Settlement {}

  /**
   * The consumer needs more time, or less.
   *
   * @param durationMillis new remaining duration of the lease, 1 to 43,200,000 milliseconds
   * @param isExact whether the lease may get shorter
   * @param progress replaces the progress of the job, at most 1,024 bytes; null to keep it
   */
  record Extend(
      LeasedMessage message, long durationMillis, boolean isExact, @Nullable Bytes progress)
      implements Settlement {

    /** An extension that never shortens the lease. */
    public Extend(LeasedMessage message, long durationMillis) {
      this(message, durationMillis, false, null);
    }
  }
}
