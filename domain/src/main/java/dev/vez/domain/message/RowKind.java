package dev.vez.domain.message;

/** What happens to a delayed row when its delay ends. This is also the kind of the row. */
public enum RowKind {
  /** A scheduled or retrying message becomes pending. */
  MESSAGE,

  /**
   * A message moves to the dead-letter queue. The entry that made it a dead letter had already
   * moved its maximum number of bytes.
   */
  DEAD_LETTER,

  /** The follow-up of an incomplete batch becomes a dead letter. */
  FOLLOW_UP,

  /** A recurring schedule starts a run. */
  SCHEDULE,

  /** The kept outcome of a message is removed. */
  RESULT
}
