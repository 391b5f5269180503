package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.JobRef;
import java.util.List;

/**
 * Cancels jobs. An ID covers one job, and a unique key covers all jobs that have it. Idempotent.
 *
 * @param queue the queue
 * @param jobs one or more
 */
public record CancelMessages(QueueId queue, List<JobRef> jobs) implements MessageCommand {

  public CancelMessages {
    jobs = List.copyOf(jobs);
  }

  /** Returns the command that cancels by unique keys. */
  public static CancelMessages ofKeys(QueueId queue, List<String> uniqueKeys) {
    return new CancelMessages(queue, uniqueKeys.stream().map(JobRef::ofKey).toList());
  }

  /** What has happened to a job. */
  public enum Result {
    /** The message was not running, and has been removed. */
    CANCELLED,
    /** The message is leased. Its job is told to stop, and is never redelivered. */
    RUNNING,
    /** There is no such job, or it has ended. */
    NOT_FOUND,
    /** Its kept outcome says that it is a dead letter. */
    DEAD
  }

  /**
   * Each job has its own result.
   *
   * @param results one for each job, in order
   */
  public record PerKey(List<Result> results) implements Outcome {
    public PerKey {
      results = List.copyOf(results);
    }
  }

  /** Rejected as a whole: one of the jobs is a declared schedule. */
  public record Declared() implements Outcome {}

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits PerKey, Declared, CommandOutcome.QueueNotFound {}
}
