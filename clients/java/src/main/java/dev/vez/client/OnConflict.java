package dev.vez.client;

/**
 * What a publish does if its {@linkplain Message#uniqueKey unique key} is held. Ordinary messages,
 * schedules and follow-ups never skip or replace one of another kind.
 */
public enum OnConflict {
  /** Fails with a {@link UniqueKeyConflictException}, except that a schedule updates a schedule. */
  FAIL,
  /** Keeps the existing message, and returns its ID. Not allowed for a schedule. */
  SKIP,
  /** Replaces the existing message. A running job may finish. Not allowed for a follow-up. */
  REPLACE
}
