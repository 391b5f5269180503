package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import java.util.List;

/**
 * Counts failed attempts that no consumer has reported: the lease expired, or the connection broke,
 * while a handler worked on the message. Leases that are no longer current are ignored, and so are
 * attempts that have already failed. Idempotent.
 *
 * @param queue the queue
 * @param messages in the order of their leases
 * @param kind how the attempts failed
 * @param awaitsVerdict whether the messages wait until the leader proposes the verdict of the
 *     queue's script, as a {@link NackMessage}; otherwise they are retried as after a {@link
 *     NackVerdict.Backoff}
 */
public record FailLeases(
    QueueId queue, List<LeasedMessage> messages, FailedAttempt.Kind kind, boolean awaitsVerdict)
    implements MessageCommand {
  public FailLeases {
    messages = List.copyOf(messages);
  }

  /**
   * The attempts were counted, or their messages wait for a verdict.
   *
   * @param counted number of counted attempts, 0 or greater
   * @param deadLettered how many of these messages became dead letters
   */
  public record Failed(int counted, int deadLettered) implements Outcome {}

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome permits Failed {}
}
