package dev.vez.domain.message;

/** What a publish does if an unfinished message of the same kind holds its unique key. */
public enum OnConflict {
  /** Rejects the new message. */
  FAIL,
  /** Keeps the existing message, and stores nothing. */
  SKIP,
  /** Ends the existing message. A running job may finish, but is not retried. */
  REPLACE
}
