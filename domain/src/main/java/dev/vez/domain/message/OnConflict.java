package dev.vez.domain.message;

/** What a publish does if an unfinished message of the same kind holds its unique key. */
public enum OnConflict {
  /** Rejects the new message. */
  FAIL,
  /** Keeps the existing message, and stores nothing. */
  SKIP,
  /** Ends the existing message. A running job may finish, but is not retried. */
  REPLACE,
  /** Like {@link #REPLACE}, but also if the job types differ. Only for the names of scripts. */
  REPLACE_ANY_TYPE
}
