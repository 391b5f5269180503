package dev.vez.domain.message;

/**
 * The members of a batch by outcome.
 *
 * @param unfinished members that are scheduled, pending, running or retrying
 * @param succeeded members that were acked
 * @param failed members that became dead letters
 * @param dropped members that were cancelled, replaced or purged, have expired, or were skipped for
 *     a job outside the batch
 * @param isPartial whether work is missing that the numbers do not show: the batch was not closed,
 *     or a nested batch has not fully succeeded
 */
public record BatchCounts(
    long unfinished, long succeeded, long failed, long dropped, boolean isPartial) {
  public static final BatchCounts ZERO = new BatchCounts(0, 0, 0, 0);

  /** Creates counts that are not partial. */
  public BatchCounts(long unfinished, long succeeded, long failed, long dropped) {
    this(unfinished, succeeded, failed, dropped, /* isPartial= */ false);
  }

  public BatchCounts asPartial() {
    return new BatchCounts(unfinished, succeeded, failed, dropped, /* isPartial= */ true);
  }

  /** Whether the batch was closed and every member has succeeded, including in nested batches. */
  public boolean allSucceeded() {
    return !isPartial && succeeded == total();
  }

  public BatchCounts plus(BatchCounts other) {
    return new BatchCounts(
        unfinished + other.unfinished,
        succeeded + other.succeeded,
        failed + other.failed,
        dropped + other.dropped,
        isPartial || other.isPartial);
  }

  /** Returns the number of all members. */
  public long total() {
    return unfinished + succeeded + failed + dropped;
  }
}
