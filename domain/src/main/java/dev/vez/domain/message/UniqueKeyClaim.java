package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;

/**
 * The claim of an unfinished message to its unique key.
 *
 * @param message the message that holds the key
 * @param kind what the message is
 * @param type its job type; empty for none
 */
public record UniqueKeyClaim(MessageId message, Kind kind, String type) {

  /** What can hold a unique key. */
  public enum Kind {
    MESSAGE,
    SCHEDULE,
    DECLARED_SCHEDULE,
    /** The follow-up of a batch, before or after its release. */
    BATCH
  }

  /** Returns the claim that a new message makes. */
  public static UniqueKeyClaim of(NewMessage message) {
    return of(
        message.metadata(),
        switch (message.publication()) {
          case Publication.Message _ -> Kind.MESSAGE;
          case Publication.Schedule _ -> Kind.SCHEDULE;
          case Publication.FollowUp _ -> Kind.BATCH;
        });
  }

  /** Returns the claim of a message of this kind. */
  public static UniqueKeyClaim of(MessageMetadata message, Kind kind) {
    Tracking tracking = message.traits().tracking();
    return new UniqueKeyClaim(message.id(), kind, tracking == null ? "" : tracking.type());
  }

  /**
   * Returns what happens to a new message with the same key. It only skips or replaces a message of
   * its own kind and job type. The type of a schedule is part of its content, which can change.
   */
  public OnConflict resolve(NewMessage rival) {
    UniqueKeyClaim other = of(rival);
    OnConflict requested = rival.publication().onConflict();
    boolean isAnyType = kind == Kind.SCHEDULE || requested == OnConflict.REPLACE_ANY_TYPE;
    return other.kind == kind && (isAnyType || other.type.equals(type))
        ? requested
        : OnConflict.FAIL;
  }
}
