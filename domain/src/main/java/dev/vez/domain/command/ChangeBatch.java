package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a batch. The result is a {@link ChangeMessage.Outcome}.
 *
 * @param queue the queue of the follow-up
 * @param followUp the ID that the follow-up must have; null for any
 */
public record ChangeBatch(
    QueueId queue, String uniqueKey, @Nullable MessageId followUp, Action action)
    implements MessageCommand {

  /** What happens to the batch. */
  public enum Action {
    CLOSE,

    /** Makes the follow-up pending, and cancels the unfinished members. */
    RELEASE,

    CANCEL
  }
}
