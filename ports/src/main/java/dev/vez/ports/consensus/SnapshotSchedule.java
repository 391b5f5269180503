package dev.vez.ports.consensus;

import java.util.function.BooleanSupplier;

/**
 * Decides when a snapshot is due, by the number of entries and their bytes since the last one.
 * Thread-safe.
 */
public final class SnapshotSchedule {

  /**
   * A snapshot lets a node delete the entries before it. While a follower still needs them, the
   * leader postpones its snapshot. Otherwise, a follower that receives a large snapshot would need
   * the next one as soon as it has installed it, again and again. The log may grow to this many
   * times its usual size meanwhile.
   */
  private static final int POSTPONED_MAX = 20;

  /**
   * A follower that has not responded for this long does not postpone snapshots. With Ratis, it
   * does not respond while it syncs a snapshot that it has received.
   */
  public static final long FOLLOWER_LOST_MILLIS = 30_000;

  private final long entriesMax;
  private final long bytesMax;
  private final BooleanSupplier isLogNeeded;
  private long last;
  private long bytes;
  private long dueAt;
  private boolean isInProgress;

  /** The first snapshot is taken this many entries or bytes earlier. */
  private long entriesHeadStart;

  private long headStart;

  /**
   * @param entriesMax number of entries after which a snapshot is due
   * @param bytesMax bytes of entries after which a snapshot is due, if that comes first
   * @param headStart by how many bytes the first snapshot is taken earlier, or by the same fraction
   *     of the entries, so that the replicas do not take snapshots at the same time
   * @param isLogNeeded whether a follower still needs entries that a snapshot would delete. The
   *     snapshot is then postponed, at most until there are 20 times as many entries or bytes
   */
  public SnapshotSchedule(
      long entriesMax, long bytesMax, long headStart, BooleanSupplier isLogNeeded) {
    this.isLogNeeded = isLogNeeded;
    this.entriesMax = entriesMax;
    this.bytesMax = bytesMax;
    this.headStart = headStart;
    this.entriesHeadStart = (long) (entriesMax * ((double) headStart / bytesMax));
  }

  /** Counts from a snapshot at {@code index}. */
  public synchronized void startAt(long index) {
    if (index > last) {
      last = index;
      bytes = 0;
    }
  }

  /**
   * Counts an entry and returns whether a snapshot is due. If so, the snapshot counts as in
   * progress until {@link #ended} is called.
   *
   * @param entryBytes size of the entry at {@code index}
   */
  public synchronized boolean beginIfDue(long index, int entryBytes) {
    bytes += entryBytes;
    long entries = index - last;
    boolean isDue = entries >= entriesMax - entriesHeadStart || bytes >= bytesMax - headStart;
    boolean isOverdue = entries >= POSTPONED_MAX * entriesMax || bytes >= POSTPONED_MAX * bytesMax;
    if (isInProgress || !isDue || (!isOverdue && isLogNeeded.getAsBoolean())) {
      return false;
    }
    isInProgress = true;
    dueAt = index;
    bytes = 0;
    headStart = 0;
    entriesHeadStart = 0;
    return true;
  }

  /**
   * A snapshot has succeeded or failed. After a failure, the next one is due after the full
   * interval.
   */
  public synchronized void ended() {
    isInProgress = false;
    last = Math.max(last, dueAt);
  }
}
