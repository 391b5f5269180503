package dev.vez.client.internal.worker;

/**
 * The options of a {@link WorkerStateMachine}. Times are in microseconds.
 *
 * @param concurrency the number of slots
 * @param prefetch how many messages may wait for a slot, or {@link #ADAPTIVE}
 * @param timeout the client's timeout for calls
 * @param reportedStarts how many jobs of a stream start only with a report
 * @param maxJobs after how many handler calls the worker shuts down
 */
public record SubscriberOptions(
    int concurrency,
    int prefetch,
    long timeout,
    long shutdownTimeout,
    int reportedStarts,
    long maxJobs) {

  /** Adapts the prefetch to the jobs. */
  public static final int ADAPTIVE = -1;

  public static final int REPORTED_STARTS = 256;
}
