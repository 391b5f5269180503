package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import java.util.List;

/**
 * Cancels messages by name. Idempotent.
 *
 * @param queue the queue
 * @param names one or more
 */
public record CancelMessages(QueueId queue, List<String> names) implements MessageCommand {

  public CancelMessages {
    names = List.copyOf(names);
  }

  /** What has happened to the message with a name. */
  public enum Result {
    /** The message was not running, and has been removed. */
    CANCELLED,
    /** The message is leased. Its job is told to stop, and is never redelivered. */
    RUNNING,
    /** No message has this name. */
    NOT_FOUND
  }

  /**
   * Each name has its own result.
   *
   * @param results one for each name, in order
   */
  public record PerName(List<Result> results) implements Outcome {
    public PerName {
      results = List.copyOf(results);
    }
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits PerName, CommandOutcome.QueueNotFound {}
}
