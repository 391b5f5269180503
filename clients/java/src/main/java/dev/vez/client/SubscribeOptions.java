package dev.vez.client;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

/**
 * Options of a consumer created with {@link VezClient#subscribe}.
 *
 * @param prefetch maximum number of messages that the consumer holds and has not settled, 1 to
 *     100,000, including those that handlers work on; or {@link #ADAPTIVE_PREFETCH}
 * @param concurrency number of handlers that run in parallel, 1 to 100,000; with Java 24 or later,
 *     each has a virtual thread
 * @param limit number of messages after which the consumer ends, 0 for no limit. The consumer never
 *     receives more messages than this.
 * @param settling who settles the messages
 * @param extendFor how long the consumer keeps extending the lease of a message that a handler
 *     works on, counted from its delivery; zero to never extend leases. By default, there is no
 *     limit ({@link ChronoUnit#FOREVER}), so a handler that never returns keeps its message until
 *     the process ends.
 * @param reconnects whether the consumer opens a new stream if the current one breaks. If false,
 *     the consumer ends.
 * @param waitsForQueue whether a consumer that reconnects also keeps trying while its queue does
 *     not exist. If false, the consumer ends.
 * @param shutdownTimeout how long {@link Consumer#close} waits for running handlers. Jobs that
 *     still run afterwards are abandoned: they are logged, interrupted and never acked, and the
 *     broker delivers them again as after a crash.
 */
public record SubscribeOptions(
    int prefetch,
    int concurrency,
    long limit,
    Settling settling,
    Duration extendFor,
    boolean reconnects,
    boolean waitsForQueue,
    Duration shutdownTimeout) {

  /** Who settles a message. */
  public enum Settling {
    /**
     * The consumer settles: it acks when the handler returns, and nacks when the handler throws.
     */
    AUTOMATIC,
    /**
     * The handler settles, before it returns or later. The message stays leased until then, unless
     * {@code extendFor} sets a limit. Use this if the handler passes the work to another thread.
     * {@link Consumer#close} waits only for handlers, so let such work finish first.
     */
    BY_HANDLER,
    /**
     * Nobody settles. The message stays leased, but no longer counts against the prefetch once its
     * handler has returned.
     */
    NOBODY
  }

  /**
   * Adapts the prefetch to the speed of the handlers. The consumer prefetches one message for each
   * handler, plus as many as the handlers process in 10 milliseconds or in two round trips to the
   * broker, but at least 1 and at most 256. So slow jobs wait in the broker, which distributes them
   * fairly among tenants and consumers, and fast handlers never run out of messages.
   *
   * <p>Credit cannot be revoked: if jobs become slower, the consumer still gets the messages that
   * it has already asked for. A message that is settled after its handler has returned does not
   * block further messages until the consumer holds 256 more messages than it has handlers.
   */
  public static final int ADAPTIVE_PREFETCH = 0;

  private static final int PREFETCH_MAX = 100_000;

  /**
   * Adaptive prefetch, one handler, no limit, automatic settling, leases extended as long as
   * handlers run, reconnects, waits for its queue, 20 seconds to shut down.
   */
  public static final SubscribeOptions DEFAULT =
      new SubscribeOptions(
          ADAPTIVE_PREFETCH,
          1,
          0,
          Settling.AUTOMATIC,
          ChronoUnit.FOREVER.getDuration(),
          true,
          true,
          Duration.ofSeconds(20));

  public SubscribeOptions {
    Objects.requireNonNull(settling, "settling");
    Objects.requireNonNull(extendFor, "extendFor");
    Objects.requireNonNull(shutdownTimeout, "shutdownTimeout");
    if (prefetch != ADAPTIVE_PREFETCH && (prefetch < 1 || prefetch > PREFETCH_MAX)) {
      throw new IllegalArgumentException(
          "Expected a prefetch from 1 to %d, or %d for an adaptive one, but got %d"
              .formatted(PREFETCH_MAX, ADAPTIVE_PREFETCH, prefetch));
    }
    if (concurrency < 1 || concurrency > PREFETCH_MAX || limit < 0) {
      throw new IllegalArgumentException(
          "Expected a concurrency from 1 to 100000 and a limit of 0 or more, but got "
              + concurrency
              + " and "
              + limit);
    }
    if (extendFor.isNegative() || shutdownTimeout.isNegative()) {
      throw new IllegalArgumentException(
          "Expected extendFor and shutdownTimeout of zero or more, but got "
              + extendFor
              + " and "
              + shutdownTimeout);
    }
  }

  /** Returns a copy with the given prefetch, or with {@link #ADAPTIVE_PREFETCH}. */
  public SubscribeOptions withPrefetch(int messages) {
    return new SubscribeOptions(
        messages,
        concurrency,
        limit,
        settling,
        extendFor,
        reconnects,
        waitsForQueue,
        shutdownTimeout);
  }

  /** Returns a copy with the given number of parallel handlers. */
  public SubscribeOptions withConcurrency(int handlers) {
    return new SubscribeOptions(
        prefetch, handlers, limit, settling, extendFor, reconnects, waitsForQueue, shutdownTimeout);
  }

  /** Returns a copy with the given limit. */
  public SubscribeOptions withLimit(long messages) {
    return new SubscribeOptions(
        prefetch,
        concurrency,
        messages,
        settling,
        extendFor,
        reconnects,
        waitsForQueue,
        shutdownTimeout);
  }

  /** Returns a copy with the given settling mode. */
  public SubscribeOptions withSettling(Settling by) {
    return new SubscribeOptions(
        prefetch, concurrency, limit, by, extendFor, reconnects, waitsForQueue, shutdownTimeout);
  }

  /** Returns a copy that extends the lease of a message for at most the given time. */
  public SubscribeOptions withExtendFor(Duration duration) {
    return new SubscribeOptions(
        prefetch,
        concurrency,
        limit,
        settling,
        duration,
        reconnects,
        waitsForQueue,
        shutdownTimeout);
  }

  /** Returns a copy that reconnects, or does not. */
  public SubscribeOptions withReconnects(boolean again) {
    return new SubscribeOptions(
        prefetch, concurrency, limit, settling, extendFor, again, waitsForQueue, shutdownTimeout);
  }

  /** Returns a copy that waits for a queue that does not exist, or ends. */
  public SubscribeOptions withWaitsForQueue(boolean waits) {
    return new SubscribeOptions(
        prefetch, concurrency, limit, settling, extendFor, reconnects, waits, shutdownTimeout);
  }

  /** Returns a copy with the given time for running handlers on close. */
  public SubscribeOptions withShutdownTimeout(Duration duration) {
    return new SubscribeOptions(
        prefetch, concurrency, limit, settling, extendFor, reconnects, waitsForQueue, duration);
  }
}
