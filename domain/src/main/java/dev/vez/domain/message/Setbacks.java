package dev.vez.domain.message;

/**
 * Counts the deliveries of a message that have ended through no known fault of its own, and have
 * therefore used no attempt. A counted attempt resets all counts. Declines are also reset by
 * anything else that shows that a worker could run the job.
 *
 * @param unknownType successive declines by workers that have no handler for its type
 * @param undecodable successive declines by workers that could not decode its payload
 * @param losses how often a worker was lost while it ran the job
 * @param isSnoozed whether its last delivery has ended with a snooze
 */
public record Setbacks(int unknownType, int undecodable, int losses, boolean isSnoozed) {

  /** Shared by most messages, which saves memory. */
  public static final Setbacks NONE = new Setbacks(0, 0, 0);

  /** Number of losses from which a job is suspected of killing its workers. */
  public static final int SUSPECT_LOSSES = 3;

  /** Number of losses at which a job becomes a dead letter. */
  public static final int LOSSES_MAX = 10;

  /** Number of declines at which an undecodable job becomes a dead letter. */
  public static final int DECLINES_MAX = 200;

  /** Counts stop here, so that their sum cannot overflow. */
  private static final int COUNT_MAX = 1_000_000_000;

  /** Creates the counts of a message that is not snoozed. */
  public Setbacks(int unknownType, int undecodable, int losses) {
    this(unknownType, undecodable, losses, /* isSnoozed= */ false);
  }

  /** Returns these counts, as {@link #NONE} if all are 0. */
  public static Setbacks of(int unknownType, int undecodable, int losses) {
    return (unknownType | undecodable | losses) == 0
        ? NONE
        : new Setbacks(unknownType, undecodable, losses);
  }

  /** Returns the number of declines for both reasons. */
  public int declines() {
    return unknownType + undecodable;
  }

  /** Returns the counts after one more decline. */
  public Setbacks declined(boolean isUnknownType) {
    return isUnknownType
        ? new Setbacks(next(unknownType), undecodable, losses)
        : new Setbacks(unknownType, next(undecodable), losses);
  }

  /** Returns the counts after one more loss. */
  public Setbacks lost() {
    return new Setbacks(0, 0, next(losses));
  }

  /** Returns the counts after a handler has snoozed the job. */
  public Setbacks snoozed() {
    return new Setbacks(0, 0, losses, /* isSnoozed= */ true);
  }

  /** Returns the counts after a handler has paused a shared limit. */
  public Setbacks withoutDeclines() {
    return of(0, 0, losses);
  }

  private static int next(int count) {
    return Math.min(count + 1, COUNT_MAX);
  }
}
