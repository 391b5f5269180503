package dev.vez.engine.admission;

import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.telemetry.LogThrottle;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one client from using the last disk space, which would stop all others. While space is
 * scarce, a client cannot publish if its messages already occupy more than the space left. Network
 * switches share their buffers by the same rule (A. K. Choudhury and E. L. Hahne, "Dynamic queue
 * length thresholds for shared-memory packet switches", 1998).
 */
public final class DiskShares {

  private static final Logger LOG = LoggerFactory.getLogger(DiskShares.class);

  /** Measuring is slow with many queues, so it is limited to a tenth of the time. */
  private static final int PAUSE_FACTOR = 9;

  /** Bounds the report to other nodes. */
  private static final int REPORTED_MAX = 100;

  private final Supplier<Map<Client, Long>> messageBytes;
  private final Clock clock;
  private final SerialExecutor executor;
  private volatile Map<Client, Long> measured = Map.of();
  private volatile boolean isMeasuring;
  private volatile long nextNanos;

  /** Space that no client may exceed, {@link Long#MAX_VALUE} while there is enough. */
  private volatile long thresholdBytes = Long.MAX_VALUE;

  private final LogThrottle throttle = new LogThrottle();

  /**
   * @param messageBytes measures how many bytes the messages of each client occupy on disk
   * @param executor thread for these measurements
   */
  public DiskShares(
      Supplier<Map<Client, Long>> messageBytes, Clock clock, SerialExecutor executor) {
    this.messageBytes = messageBytes;
    this.clock = clock;
    this.executor = executor;
    this.nextNanos = clock.monotonicNanos();
  }

  /** Why new messages of a client are rejected, null if they are accepted. */
  @Nullable Rejection refusal(Client client) {
    long threshold = thresholdBytes;
    if (threshold == Long.MAX_VALUE) {
      return null;
    }
    long bytes = measured.getOrDefault(client, 0L);
    if (bytes <= threshold) {
      return null;
    }
    throttle.log(
        clock.monotonicNanos(),
        leftOut ->
            LOG.warn(
                "Rejected new messages for the largest queues: the disk is nearly full, and their"
                    + " messages occupy more than the {} bytes that are left above the reserve"
                    + " (storage.disk_reserve_bytes). Consume or delete messages, or free other disk"
                    + " space ({} similar warnings suppressed)",
                threshold,
                leftOut));
    return DiskReserve.rejection(
        "the disk is nearly full, and your messages occupy "
            + bytes
            + " bytes, more than the space left");
  }

  /** Returns the {@linkplain #idOf IDs} of the largest clients whose messages are rejected. */
  List<String> exceeding() {
    long threshold = thresholdBytes;
    return measured.entrySet().stream()
        .filter(each -> each.getValue() > threshold)
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(REPORTED_MAX)
        .map(each -> idOf(each.getKey()))
        .sorted()
        .toList();
  }

  /** Names the owner of a queue in requests between nodes, so the format must not change. */
  static String idOf(Client client) {
    return switch (client) {
      case Client.Named(var id) -> "client:" + id;
      case Client.OfQueue(var group, var queue) ->
          "queue:" + group + "." + queue.index() + "." + queue.ordinal();
      default ->
          throw new IllegalArgumentException("Expected the owner of a queue, but got " + client);
    };
  }

  /** Whether space is scarce. */
  boolean isScarce() {
    return thresholdBytes != Long.MAX_VALUE;
  }

  /**
   * Applies the rule to the current free space. While space is scarce, this must be called often:
   * it also starts the measurements.
   *
   * @param leftBytes space that messages may still use
   * @param sharedBytes space is scarce from when less than half of this is free until three
   *     quarters are free
   */
  void update(long leftBytes, long sharedBytes) {
    boolean isScarce = leftBytes < (isScarce() ? sharedBytes / 4 * 3 : sharedBytes / 2);
    thresholdBytes = isScarce ? leftBytes : Long.MAX_VALUE;
    if (isScarce) {
      measure();
    } else {
      measured = Map.of();
    }
  }

  /** Starts a measurement, unless one is running or has just ended. */
  private void measure() {
    if (!isMeasuring && clock.monotonicNanos() - nextNanos >= 0) {
      isMeasuring = true;
      executor.execute(this::run);
    }
  }

  private void run() {
    long start = clock.monotonicNanos();
    try {
      measured = messageBytes.get();
    } finally {
      long end = clock.monotonicNanos();
      nextNanos = end + PAUSE_FACTOR * (end - start);
      isMeasuring = false;
    }
  }

  /** Stops the thread. */
  void close() {
    executor.execute(executor::close);
  }
}
