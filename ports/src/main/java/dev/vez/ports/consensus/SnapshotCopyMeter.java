package dev.vez.ports.consensus;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how fast a replica copies a snapshot, and limits the rate of all copies of its node.
 * Thread-safe.
 */
public final class SnapshotCopyMeter {

  private static final double NANOS_PER_SECOND = 1e9;

  /** A copy that has received nothing for this long was abandoned by the leader. */
  private static final long ABANDONED_NANOS =
      TimeUnit.MILLISECONDS.toNanos(SnapshotSchedule.FOLLOWER_LOST_MILLIS);

  private final RateLimit limit;
  private final LongSupplier clock;
  private boolean isActive;
  private long totalBytes;
  private long keptBytes;
  private long receivedBytes;
  private long startNanos;
  private long lastNanos;

  /**
   * @param bytesPerSecondMax the rate limit, 0 for none
   * @param clock monotonic time in nanoseconds
   */
  public SnapshotCopyMeter(long bytesPerSecondMax, LongSupplier clock) {
    this(new RateLimit(bytesPerSecondMax, clock.getAsLong()), clock);
  }

  private SnapshotCopyMeter(RateLimit limit, LongSupplier clock) {
    this.limit = limit;
    this.clock = clock;
  }

  /** Returns a meter that has its own progress, and shares the rate limit with this one. */
  public SnapshotCopyMeter forReplica() {
    return new SnapshotCopyMeter(limit, clock);
  }

  /**
   * Starts an attempt to copy a snapshot.
   *
   * @param kept bytes that this node has from earlier attempts
   */
  public synchronized void begin(long total, long kept) {
    isActive = true;
    totalBytes = total;
    keptBytes = kept;
    receivedBytes = 0;
    startNanos = clock.getAsLong();
    lastNanos = startNanos;
    limit.charge(0, startNanos); // Idle time before the copy earns no credit.
  }

  /**
   * Counts received bytes.
   *
   * @return nanoseconds that the caller must wait to stay within the rate limit, 0 or more
   */
  public synchronized long received(long bytes) {
    receivedBytes += bytes;
    lastNanos = clock.getAsLong();
    return limit.charge(bytes, lastNanos);
  }

  /** The snapshot was installed, or the attempt has failed. */
  public synchronized void end() {
    isActive = false;
  }

  /** The progress; empty unless the replica is copying or installing a snapshot. */
  public synchronized Optional<SnapshotCopy> progress() {
    long now = clock.getAsLong();
    long copied = Math.min(totalBytes, keptBytes + receivedBytes);
    if (!isActive || (copied < totalBytes && now - lastNanos > ABANDONED_NANOS)) {
      return Optional.empty();
    }
    long elapsed = now - startNanos;
    long rate = elapsed == 0 ? 0 : (long) (receivedBytes * NANOS_PER_SECOND / elapsed);
    return Optional.of(new SnapshotCopy(copied, totalBytes, rate));
  }

  private static final class RateLimit {
    private final long bytesPerSecondMax;

    /** When the limit allows the next bytes. */
    private long dueNanos;

    RateLimit(long bytesPerSecondMax, long nowNanos) {
      this.bytesPerSecondMax = bytesPerSecondMax;
      this.dueNanos = nowNanos;
    }

    /** Returns the nanoseconds to wait. */
    synchronized long charge(long bytes, long nowNanos) {
      if (bytesPerSecondMax == 0) {
        return 0;
      }
      long cost = (long) (bytes * NANOS_PER_SECOND / bytesPerSecondMax);
      long wait = Math.max(0, dueNanos + cost - nowNanos);
      dueNanos = nowNanos + wait;
      return wait;
    }
  }
}
