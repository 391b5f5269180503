package dev.vez.domain.message;

/** The kinds of delayed rows that users can list. */
public enum DelayedKind {
  SCHEDULED,
  RETRYING,
  FOLLOW_UP,
  SCHEDULE;

  /** Whether a listed row is of this kind. */
  public boolean includes(RowKind kind, MessageMetadata message) {
    return switch (kind) {
      case MESSAGE -> this == (message.isRetry() ? RETRYING : SCHEDULED);
      case BLOCKED -> this == SCHEDULED;
      case FOLLOW_UP -> this == FOLLOW_UP;
      case SCHEDULE -> this == SCHEDULE;
      case DEAD_LETTER, RESULT -> false;
    };
  }

  /** Returns how many of the delayed rows of a flow or queue are of this kind. */
  public long count(long rows, DelayedCounts kinds) {
    return switch (this) {
      case SCHEDULED -> rows - kinds.notMessages() - kinds.retrying();
      case RETRYING -> kinds.retrying();
      case FOLLOW_UP -> kinds.followUps();
      case SCHEDULE -> kinds.schedules();
    };
  }
}
