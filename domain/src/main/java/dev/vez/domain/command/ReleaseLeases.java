package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import java.util.List;

/**
 * Returns messages that a consumer has not started or does not want to finish. Each returns to its
 * old position immediately, with no attempt counted. Leases that are no longer current are ignored,
 * and so are attempts that have already failed. Idempotent.
 *
 * @param queue the queue
 * @param messages in the order of their leases
 * @param areExpired whether the leases have expired. If so, leases that have since been extended
 *     are ignored too.
 */
public record ReleaseLeases(QueueId queue, List<LeasedMessage> messages, boolean areExpired)
    implements MessageCommand {

  /** Releases messages whether or not their leases have expired. */
  public ReleaseLeases(QueueId queue, List<LeasedMessage> messages) {
    this(queue, messages, false);
  }

  public ReleaseLeases {
    messages = List.copyOf(messages);
  }

  /**
   * Messages were returned to their old positions.
   *
   * @param messages how many, 0 or greater
   */
  public record Released(int messages) implements Outcome {}

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome permits Released {}
}
