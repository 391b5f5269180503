package dev.vez.domain.message;

/**
 * What a delayed row is. Follow-ups, schedules and results are stored like delayed messages, so
 * that they share their timers. The rules for each kind are exhaustive switches: a new kind does
 * not compile until it has all of them.
 */
public enum RowKind {
  /** A scheduled or retrying message. When due, it becomes pending. */
  MESSAGE,
  /** A message whose unique key a running job still has. When due, it tries again. */
  BLOCKED,
  /** A dead letter that its entry had no room to move. When due, it moves. */
  DEAD_LETTER,
  /** The follow-up of an incomplete batch. When due, an open batch may time out. */
  FOLLOW_UP,
  /** A recurring schedule. When due, it starts a run. */
  SCHEDULE,
  /** The kept outcome of a message that has ended. When due, it is removed. */
  RESULT;

  /** Whether nothing is left to run, cancel or replace. */
  public boolean hasEnded() {
    return switch (this) {
      case RESULT -> true;
      case MESSAGE, BLOCKED, DEAD_LETTER, FOLLOW_UP, SCHEDULE -> false;
    };
  }

  /** Whether operators can list and delete the row. */
  public boolean isVisible() {
    return switch (this) {
      case MESSAGE, BLOCKED, FOLLOW_UP, SCHEDULE -> true;
      case DEAD_LETTER, RESULT -> false;
    };
  }

  /** Whether the row is a message that becomes pending when it is due. */
  public boolean becomesPending() {
    return switch (this) {
      case MESSAGE, BLOCKED -> true;
      case DEAD_LETTER, FOLLOW_UP, SCHEDULE, RESULT -> false;
    };
  }

  /** Whether the row moves to the dead-letter queue when it is due. */
  public boolean becomesDeadLetter() {
    return switch (this) {
      case DEAD_LETTER, FOLLOW_UP -> true;
      case MESSAGE, BLOCKED, SCHEDULE, RESULT -> false;
    };
  }

  /** Whether a visible row remains after a purge. Cancelling its tenant removes it. */
  public boolean survivesPurge() {
    return switch (this) {
      case SCHEDULE -> true;
      case MESSAGE, BLOCKED, DEAD_LETTER, FOLLOW_UP, RESULT -> false;
    };
  }
}
