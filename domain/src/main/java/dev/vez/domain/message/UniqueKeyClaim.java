package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * The claim of an unfinished message to its unique key.
 *
 * @param message the message that holds the key
 * @param kind what the message is. Only messages of the same kind can replace or skip each other
 * @param batch the batch of which the message is a member; null for none
 */
public record UniqueKeyClaim(MessageId message, Kind kind, @Nullable BatchRef batch) {

  /** What can hold a unique key. */
  public enum Kind {
    MESSAGE,
    SCHEDULE,
    /** The follow-up of a batch, before or after its release. */
    BATCH,
    /** A follow-up that will not run, but whose members have not all ended. */
    CANCELLED_BATCH
  }

  /** Returns the claim that a new message makes. */
  public static UniqueKeyClaim of(NewMessage message) {
    return new UniqueKeyClaim(
        message.id(),
        switch (message.publication()) {
          case Publication.Message _ -> Kind.MESSAGE;
          case Publication.Schedule _ -> Kind.SCHEDULE;
          case Publication.FollowUp _ -> Kind.BATCH;
        },
        message.publication().batch());
  }

  /** Returns what happens to a new message with the same key. */
  public OnConflict resolve(NewMessage rival) {
    return of(rival).kind == kind && isWithinReach(rival)
        ? rival.publication().onConflict()
        : OnConflict.FAIL;
  }

  /**
   * A member can only skip or replace a member of its own batch. Otherwise, the batch could succeed
   * without the skipped work, and cancelling the batch would lose the replaced job.
   */
  private boolean isWithinReach(NewMessage rival) {
    BatchRef joined = rival.publication().batch();
    return joined == null || joined.equals(batch);
  }
}
