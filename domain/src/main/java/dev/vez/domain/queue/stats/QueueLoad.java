package dev.vez.domain.queue.stats;

/**
 * A queue's demand for workers.
 *
 * @param workersWanted number of jobs that would be running with unlimited workers, given all
 *     limits and pauses; an estimate if the queue has thousands of tenants
 * @param oldestRunningMillis age of the oldest lease in milliseconds of log time, 0 if there is
 *     none
 */
public record QueueLoad(long workersWanted, long oldestRunningMillis) {

  /** No job is running, and none could start. */
  public static final QueueLoad NONE = new QueueLoad(0, 0);
}
