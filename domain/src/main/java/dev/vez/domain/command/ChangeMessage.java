package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.UniqueKeyClaim;

/**
 * Retries, redrives, dead-letters or deletes one message that has no lease. There is no index by
 * ID, so the command names the place of the message. Nothing happens if the message has left that
 * place.
 */
public record ChangeMessage(
    QueueId queue,
    MessageId message,
    String tenant,
    MessagePosition position,
    Place place,
    Action action)
    implements MessageCommand {

  /** What happens to the message. */
  public enum Action {
    /**
     * Makes a scheduled or retrying message pending, or ends the pause in which a failed message
     * waits.
     */
    RETRY,
    /** Moves a dead letter back to its queue. */
    REDRIVE,

    /** Moves a message to the dead-letter queue. */
    DEAD_LETTER,
    DELETE
  }

  /** The possible outcomes. */
  public sealed interface Outcome extends CommandOutcome
      permits Changed, NotFound, NotApplicable, KeyHeld, EntryFull {}

  /** The action was executed. */
  public record Changed() implements Outcome {}

  /** Rejected: the message is not at this place. */
  public record NotFound() implements Outcome {}

  /** Rejected: the action does not apply to this kind of message. */
  public record NotApplicable() implements Outcome {}

  /** Rejected: an unfinished message holds the unique key of the dead letter. */
  public record KeyHeld(UniqueKeyClaim claim) implements Outcome {}

  /**
   * Rejected: the entry has reached its limit of moved dead letters, or has just changed the
   * message.
   */
  public record EntryFull() implements Outcome {}
}
