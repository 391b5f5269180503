package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.worker.SubscriberOptions;
import java.time.Duration;
import java.util.Objects;

/**
 * Options of {@link VezClient#consume}. A value that is out of range causes an {@link
 * IllegalArgumentException}.
 *
 * <p>Immutable. Start with {@link #DEFAULT}.
 */
public final class ConsumeOptions {

  /**
   * Adapts the prefetch to the speed of the handlers. If a job takes at least ten round trips to
   * the broker, the consumer only fetches a message when a handler is free. For shorter jobs, it
   * also prefetches as many messages as the handlers have finished in the last 10 milliseconds or
   * two round trips, but at most 256. So slow jobs wait in the broker, which distributes them
   * fairly among tenants and workers, and fast handlers never run out of messages.
   */
  public static final int ADAPTIVE_PREFETCH = 0;

  private static final int JOBS_MAX = 100_000;

  /** One job at a time, adaptive prefetch, any number of jobs, 20 seconds to shut down. */
  public static final ConsumeOptions DEFAULT =
      new ConsumeOptions(1, ADAPTIVE_PREFETCH, 0, Duration.ofSeconds(20));

  private final int concurrency;
  private final int prefetch;
  private final long maxJobs;
  private final Duration shutdownTimeout;

  private ConsumeOptions(int concurrency, int prefetch, long maxJobs, Duration shutdownTimeout) {
    Arguments.range("concurrency", concurrency, 1, JOBS_MAX);
    Arguments.range("prefetch", prefetch, ADAPTIVE_PREFETCH, JOBS_MAX);
    Arguments.range("maxJobs", maxJobs, 0, Long.MAX_VALUE);
    if (Objects.requireNonNull(shutdownTimeout, "shutdownTimeout").isNegative()) {
      throw new IllegalArgumentException(
          "shutdownTimeout must not be negative, but is " + shutdownTimeout);
    }
    this.concurrency = concurrency;
    this.prefetch = prefetch;
    this.maxJobs = maxJobs;
    this.shutdownTimeout = shutdownTimeout;
  }

  /**
   * Number of jobs that run in parallel, 1 to 100,000. Each has a thread, which is virtual if there
   * are more than 1,000 and the program runs on Java 24 or later.
   */
  public int concurrency() {
    return concurrency;
  }

  /**
   * Maximum number of messages that the consumer holds, including running jobs, 1 to 100,000; or
   * {@link #ADAPTIVE_PREFETCH}.
   */
  public int prefetch() {
    return prefetch;
  }

  /**
   * Number of jobs after which the consumer ends, 0 for no limit. The consumer never receives more
   * messages than this.
   */
  public long maxJobs() {
    return maxJobs;
  }

  /**
   * How long running jobs may take after {@link Consumer#close} or SIGTERM, before they get the
   * stop signal; zero or more.
   */
  public Duration shutdownTimeout() {
    return shutdownTimeout;
  }

  /** Converts the options for a state machine, whose prefetch excludes the running jobs. */
  SubscriberOptions forSubscriber(Duration timeout) {
    int slots = prefetch == ADAPTIVE_PREFETCH ? concurrency : Math.min(concurrency, prefetch);
    return new SubscriberOptions(
        slots,
        prefetch == ADAPTIVE_PREFETCH ? SubscriberOptions.ADAPTIVE : prefetch - slots,
        Arguments.nanos(timeout) / 1_000,
        Arguments.nanos(shutdownTimeout) / 1_000,
        SubscriberOptions.REPORTED_STARTS,
        maxJobs == 0 ? Long.MAX_VALUE : maxJobs);
  }

  /** Returns a copy with the given number of parallel jobs. */
  public ConsumeOptions withConcurrency(int jobs) {
    return new ConsumeOptions(jobs, prefetch, maxJobs, shutdownTimeout);
  }

  /** Returns a copy with the given prefetch, or with {@link #ADAPTIVE_PREFETCH}. */
  public ConsumeOptions withPrefetch(int messages) {
    return new ConsumeOptions(concurrency, messages, maxJobs, shutdownTimeout);
  }

  /** Returns a copy that ends after the given number of jobs. */
  public ConsumeOptions withMaxJobs(long jobs) {
    return new ConsumeOptions(concurrency, prefetch, jobs, shutdownTimeout);
  }

  /** Returns a copy with the given shutdown timeout. */
  public ConsumeOptions withShutdownTimeout(Duration duration) {
    return new ConsumeOptions(concurrency, prefetch, maxJobs, duration);
  }
}
