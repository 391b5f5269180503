package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import java.util.List;

/**
 * Acknowledges messages: each message and its lease are deleted. An expired lease of one message
 * does not affect the others.
 *
 * @param queue the queue
 * @param messages one or more; a lease of {@link dev.vez.domain.id.LeaseId#NONE} means the current
 *     lease
 * @param reports one report for each message, in order, or empty if no consumer reports anything
 */
public record AckMessages(QueueId queue, List<LeasedMessage> messages, List<WorkReport> reports)
    implements MessageCommand {

  /** Acknowledges messages without any report. */
  public AckMessages(QueueId queue, List<LeasedMessage> messages) {
    this(queue, messages, List.of());
  }

  public AckMessages {
    messages = List.copyOf(messages);
    reports = List.copyOf(reports);
    if (!reports.isEmpty() && reports.size() != messages.size()) {
      throw new IllegalArgumentException(
          "Expected a report for each of "
              + messages.size()
              + " messages, but got "
              + reports.size());
    }
  }

  /** Returns the report about the message at this position. */
  public WorkReport report(int message) {
    return reports.isEmpty() ? WorkReport.NONE : reports.get(message);
  }

  /** The possible outcomes for one message. */
  public sealed interface MessageOutcome
      permits Acked, CommandOutcome.LeaseNotFound, CommandOutcome.LeaseLost {}

  /** The message and its lease are deleted. */
  public record Acked() implements MessageOutcome {}

  /**
   * Each message has its own outcome.
   *
   * @param outcomes one for each message, in order
   */
  public record PerMessage(List<MessageOutcome> outcomes) implements Outcome {
    public PerMessage {
      outcomes = List.copyOf(outcomes);
    }

    /** Number of messages that were acknowledged. */
    public int acked() {
      int acked = 0;
      for (MessageOutcome outcome : outcomes) {
        if (outcome instanceof Acked) {
          acked++;
        }
      }
      return acked;
    }
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits PerMessage, CommandOutcome.QueueNotFound {}
}
