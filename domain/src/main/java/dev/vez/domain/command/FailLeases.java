package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts losses, or failed attempts that no consumer has reported: the lease expired, or the
 * connection broke, while a handler worked on the message. Leases that are no longer current are
 * ignored, and so are attempts that have already failed. Idempotent.
 *
 * @param queue the queue
 * @param messages in the order of their leases
 * @param kind how the attempts failed
 * @param awaitsVerdict whether the messages wait until the leader proposes the verdict of the
 *     queue's script, as a {@link NackMessage}; otherwise they are retried as after a {@link
 *     NackVerdict.Backoff}
 * @param lostWorker null if attempts are counted. Otherwise the name of the worker, or empty if it
 *     is unknown, and each message counts a loss instead, without a verdict. The attempt of a
 *     stopped job fails in either case.
 */
public record FailLeases(
    QueueId queue,
    List<LeasedMessage> messages,
    FailedAttempt.Kind kind,
    boolean awaitsVerdict,
    @Nullable String lostWorker)
    implements MessageCommand {

  /** Creates a command that counts attempts. */
  public FailLeases(
      QueueId queue, List<LeasedMessage> messages, FailedAttempt.Kind kind, boolean awaitsVerdict) {
    this(queue, messages, kind, awaitsVerdict, null);
  }

  public FailLeases {
    messages = List.copyOf(messages);
  }

  /**
   * The attempts or losses were counted, or their messages wait for a verdict.
   *
   * @param counted number of counted attempts and losses, 0 or greater
   * @param deadLettered how many of these messages became dead letters
   */
  public record Failed(int counted, int deadLettered) implements Outcome {}

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome permits Failed {}
}
