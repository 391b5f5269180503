package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import java.util.List;

/**
 * Cancels messages by unique key. Idempotent.
 *
 * @param queue the queue
 * @param uniqueKeys one or more
 */
public record CancelMessages(QueueId queue, List<String> uniqueKeys) implements MessageCommand {

  public CancelMessages {
    uniqueKeys = List.copyOf(uniqueKeys);
  }

  /** What has happened to the message with a unique key. */
  public enum Result {
    /** The message was not running, and has been removed. */
    CANCELLED,
    /** The message is leased. Its job is told to stop, and is never redelivered. */
    RUNNING,
    /** No message has this unique key. */
    NOT_FOUND
  }

  /**
   * Each unique key has its own result.
   *
   * @param results one for each unique key, in order
   */
  public record PerKey(List<Result> results) implements Outcome {
    public PerKey {
      results = List.copyOf(results);
    }
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits PerKey, CommandOutcome.QueueNotFound {}
}
