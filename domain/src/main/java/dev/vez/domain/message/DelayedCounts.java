package dev.vez.domain.message;

/**
 * Numbers of delayed rows by kind, in a flow or a queue. The remaining delayed rows are scheduled
 * messages.
 *
 * @param retrying messages with a failed attempt, a decline or a loss
 * @param followUps follow-ups that wait for their batches
 * @param schedules recurring schedules
 * @param results kept outcomes
 */
public record DelayedCounts(long retrying, long followUps, long schedules, long results) {
  public static final DelayedCounts NONE = new DelayedCounts(0, 0, 0, 0);

  /** Returns the counts after adding a row ({@code change} is 1) or removing it (-1). */
  public DelayedCounts plus(Place place, MessageMetadata message, int change) {
    return switch (place.kind()) {
      case MESSAGE, DEAD_LETTER -> message.isRetry() ? plus(change, 0, 0, 0) : this;
      case BLOCKED -> this;
      case FOLLOW_UP -> plus(0, change, 0, 0);
      case SCHEDULE -> plus(0, 0, change, 0);
      case RESULT -> plus(0, 0, 0, change);
    };
  }

  public DelayedCounts plus(DelayedCounts other) {
    return plus(other.retrying, other.followUps, other.schedules, other.results);
  }

  private DelayedCounts plus(long a, long b, long c, long d) {
    DelayedCounts sum = new DelayedCounts(retrying + a, followUps + b, schedules + c, results + d);
    return sum.equals(NONE) ? NONE : sum; // Most flows share one object, which saves memory.
  }

  /** Returns the number of rows that time alone never makes pending. Depths omit these rows. */
  public long notMessages() {
    return followUps + schedules + results;
  }
}
