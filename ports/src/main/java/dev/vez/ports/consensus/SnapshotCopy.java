package dev.vez.ports.consensus;

import java.util.Locale;

/**
 * Progress of a node that copies a snapshot from the leader.
 *
 * @param copiedBytes what the node has, including files from an interrupted attempt; equal to
 *     {@code totalBytes} while the node verifies and installs the snapshot
 * @param totalBytes size of the snapshot
 * @param bytesPerSecond average rate of the current attempt, 0 if it is not known yet
 */
public record SnapshotCopy(long copiedBytes, long totalBytes, long bytesPerSecond) {

  private static final long MB = 1_000_000;

  /** Whether all bytes have arrived, so that only the installation remains. */
  public boolean isComplete() {
    return copiedBytes >= totalBytes;
  }

  /** Estimated time until all bytes have arrived; 0 if they have, or if the rate is not known. */
  public long remainingSeconds() {
    return bytesPerSecond == 0 ? 0 : Math.ceilDiv(totalBytes - copiedBytes, bytesPerSecond);
  }

  /** Human-readable, for example "copying a snapshot: 120 of 900 MB at 60.0 MB/s, 13 s left". */
  public String describe() {
    long total = Math.ceilDiv(totalBytes, MB);
    if (isComplete()) {
      return String.format(Locale.ROOT, "installing a snapshot of %,d MB", total);
    }
    String amount =
        String.format(Locale.ROOT, "copying a snapshot: %,d of %,d MB", copiedBytes / MB, total);
    long seconds = remainingSeconds();
    String time = seconds < 120 ? seconds + " s" : seconds / 60 + " min";
    return seconds == 0
        ? amount
        : String.format(
            Locale.ROOT, "%s at %.1f MB/s, %s left", amount, (double) bytesPerSecond / MB, time);
  }
}
