package dev.vez.client;

/**
 * What a publish does if its {@linkplain Message#uniqueKey unique key} is held. A job only skips or
 * replaces a job of its own type, and never a schedule or a follow-up.
 */
public enum OnConflict {
  /** Fails with a {@link UniqueKeyConflictException}, except that a schedule updates a schedule. */
  FAIL,
  /** Keeps the existing message, and returns its ID. Not allowed for a schedule. */
  SKIP,
  /** Replaces the existing message, and waits for it if it runs. Not allowed for a follow-up. */
  REPLACE
}
