package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;

/**
 * The claim of an unfinished message to its unique key.
 *
 * @param message the message that holds the key
 * @param kind what the message is. Only messages of the same kind can replace or skip each other
 */
public record KeyClaim(MessageId message, Kind kind) {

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
  public static KeyClaim of(NewMessage message) {
    return new KeyClaim(
        message.id(),
        switch (message.publication()) {
          case Publication.Message _ -> Kind.MESSAGE;
          case Publication.Schedule _ -> Kind.SCHEDULE;
          case Publication.FollowUp _ -> Kind.BATCH;
        });
  }

  /** Returns what happens to a new message with the same key. */
  public OnConflict resolve(NewMessage rival) {
    return of(rival).kind == kind ? rival.publication().onConflict() : OnConflict.FAIL;
  }
}
