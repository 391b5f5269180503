package dev.vez.engine.admission;

import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.Timers;
import dev.vez.ports.storage.FreeDiskSpace;
import dev.vez.ports.storage.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves free disk space for operations that free disk space. While less than the reserve is
 * free, new messages are rejected and redrives pause. Acks, nacks and deletions continue, and the
 * space of deleted messages is reclaimed. The free space is measured once per second, or up to ten
 * times per second while space is scarce.
 *
 * <p>{@link DiskShares} keeps a single client from using all space above the reserve.
 *
 * <p>New messages are accepted again once the free space exceeds the reserve by a sixteenth, so
 * that a full disk does not alternate between accepting and rejecting. If the disk never had twice
 * the reserve free, the margin is a sixteenth of the space above the reserve; otherwise a small
 * disk would never accept messages again.
 */
public final class DiskReserve {

  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

  /** Keeps the node from reclaiming constantly when the disk is full of unconsumed messages. */
  private static final long RECLAIM_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long RETRY_AFTER_MILLIS = 5_000;

  private final FreeDiskSpace space;
  private final long reserveBytes;
  private final Clock clock;
  private final Timers timers;
  private final SerialExecutor executor;
  private final Runnable whileShort;
  private final DiskShares shares;
  private final DiskReclaimer reclaimer;

  /** When space was last reclaimed. Only accessed on the executor. */
  private long reclaimNanos;

  private volatile @Nullable Rejection refusal;
  private volatile boolean closed;
  private volatile boolean isNearlyFull;

  /**
   * Peak free space above the reserve, capped at the reserve size. Only accessed on the executor.
   */
  private long headroomBytesMax;

  /** Whether messages are accepted, but free space is shrinking. */
  private boolean isFillingUp;

  /** Whether the last measurement failed. Only accessed on the executor. */
  private boolean failing;

  /**
   * Creates a reserve. Call {@link #watch} to start measuring.
   *
   * @param reserveBytes free space to keep, 0 to disable the check
   * @param executor thread for all measurements
   * @param whileShort called on the executor after each measurement, once per second, while
   *     messages are rejected
   * @param shares decide which clients may use the last space
   * @param reclaimer frees the space of deleted messages, before messages must be rejected and
   *     while they are
   */
  public DiskReserve(
      FreeDiskSpace space,
      long reserveBytes,
      Clock clock,
      Timers timers,
      SerialExecutor executor,
      Runnable whileShort,
      DiskShares shares,
      DiskReclaimer reclaimer) {
    this.space = space;
    this.reserveBytes = reserveBytes;
    this.clock = clock;
    this.timers = timers;
    this.executor = executor;
    this.whileShort = whileShort;
    this.shares = shares;
    this.reclaimNanos = clock.monotonicNanos() - RECLAIM_INTERVAL_NANOS;
    this.reclaimer = reclaimer;
  }

  /** Starts measuring. Completes after the first measurement. */
  public CompletionStage<Void> watch() {
    reclaimer.scrubRegularly(timers);
    CompletableFuture<Void> first = new CompletableFuture<>();
    if (reserveBytes == 0) {
      first.complete(null);
    } else {
      executor.execute(
          () -> {
            check();
            first.complete(null);
          });
    }
    return first;
  }

  /** Stops measuring and stops the thread. */
  public void close() {
    closed = true;
    reclaimer.close();
    shares.close();
    executor.execute(executor::close);
  }

  /** Whether less than the reserve is free. */
  public boolean isShort() {
    return refusal != null;
  }

  /** Whether less than twice the reserve is free. */
  public boolean isNearlyFull() {
    return isNearlyFull;
  }

  /** Why redrives and the new messages of all clients are rejected, null if they are accepted. */
  public @Nullable Rejection refusal() {
    return refusal;
  }

  /** Why the new messages of a client are rejected, null if they are accepted. */
  public @Nullable Rejection refusal(Client client) {
    Rejection full = refusal;
    return full == null ? shares.refusal(client) : full;
  }

  /**
   * The IDs of the clients that exceed their share of this disk, for other nodes' {@link
   * GroupDisk}.
   */
  public List<String> clientsOverShare() {
    return shares.exceeding();
  }

  private void check() {
    long startNanos = clock.monotonicNanos();
    try {
      update(space.bytes());
      failing = false;
    } catch (StoreException unknown) {
      // Keeps the last decision. If the disk is broken, writing to the store fails and reports it.
      if (!failing) {
        LOG.warn("Could not measure the free disk space; will retry", unknown);
      }
      failing = true;
    }
    if (isShort()) {
      whileShort.run();
    }
    if (!closed) {
      timers.schedule(
          pauseNanos(clock.monotonicNanos() - startNanos), () -> executor.execute(this::check));
    }
  }

  /** A fast client can use up all space above the reserve within a second. */
  private long pauseNanos(long checkNanos) {
    return isFillingUp
        ? Math.clamp(9 * checkNanos, INTERVAL_NANOS / 10, INTERVAL_NANOS)
        : INTERVAL_NANOS;
  }

  private void update(long freeBytes) {
    long leftBytes = freeBytes - reserveBytes;
    headroomBytesMax = Math.clamp(leftBytes, headroomBytesMax, Math.max(reserveBytes, 0));
    isNearlyFull = leftBytes < reserveBytes;
    boolean refusing = refusal != null;
    if (!refusing && leftBytes < 0) {
      LOG.warn(
          "New messages are rejected and redrives are paused: the disk has {} bytes left, less"
              + " than the"
              + " reserve of {} (storage.disk_reserve_bytes). Consume or delete messages, or free"
              + " other disk space",
          freeBytes,
          reserveBytes);
      refusal = rejection("the disk has less than " + reserveBytes + " bytes left");
    }
    shares.update(leftBytes, headroomBytesMax);
    if (shares.isScarce()) {
      reclaim();
    }
    if (refusing && leftBytes >= headroomBytesMax / 16) {
      LOG.info("New messages are accepted again: the disk has {} bytes left", freeBytes);
      refusal = null;
    }
    isFillingUp = !isShort() && leftBytes < headroomBytesMax;
  }

  private void reclaim() {
    long now = clock.monotonicNanos();
    if (now - reclaimNanos >= RECLAIM_INTERVAL_NANOS) {
      reclaimNanos = now;
      reclaimer.reclaim();
    }
  }

  static Rejection rejection(String reason) {
    return new Rejection.ResourceExhausted(
        "storage.disk_reserve_bytes", reason, RETRY_AFTER_MILLIS);
  }
}
