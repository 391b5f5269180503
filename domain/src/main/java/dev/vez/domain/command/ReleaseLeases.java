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
 * @param cause why they return, which may spare some of them
 */
public record ReleaseLeases(QueueId queue, List<LeasedMessage> messages, Cause cause)
    implements MessageCommand {

  /** Why messages return. */
  public enum Cause {
    REQUEST,
    /** The leases have expired. Those that have since been extended are ignored. */
    EXPIRY,
    /**
     * The consumer's connection has broken. Leases that have ever been extended are ignored: the
     * worker may have started their jobs, and reported that over a new connection.
     */
    DISCONNECT
  }

  /** Releases messages whether or not their leases have expired. */
  public ReleaseLeases(QueueId queue, List<LeasedMessage> messages) {
    this(queue, messages, Cause.REQUEST);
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
