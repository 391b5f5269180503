package dev.vez.domain.queue.stats;

/**
 * A batch, schedule or ordered backlog that has stopped making progress.
 *
 * @param tenant the flow to which it belongs
 * @param name the stored unique key of the batch or schedule, or the lane; empty if a whole flow is
 *     blocked
 * @param count defined by the kind
 * @param millis how long it has made no progress
 */
public record Stall(Kind kind, String tenant, String name, long count, long millis) {

  /** What has stalled. */
  public enum Kind {
    /** No member has joined or ended for a long time. Counts the unfinished members. */
    BATCH,
    /** A run of a schedule does not end. Counts the runs that were skipped since it began. */
    SKIPPING_SCHEDULE,
    /** A schedule is due, but its run cannot be published. */
    OVERDUE_SCHEDULE,
    /**
     * A message blocks its lane or flow. Counts its failed attempts: 0 if it was only declined or
     * lost.
     */
    HEAD_OF_LINE
  }
}
