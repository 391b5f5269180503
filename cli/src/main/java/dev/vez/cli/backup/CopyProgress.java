package dev.vez.cli.backup;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Counts and rate-limits copied bytes, and shows the progress on a terminal until closed. */
final class CopyProgress implements AutoCloseable {

  static final long MIB = 1 << 20;

  private static final String CLEAR_LINE = "\r\u001b[K";
  private static final long SHOWN_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final long totalBytes;
  private final long bytesPerSecondMax;
  private final Optional<PrintWriter> terminal;
  private final long startNanos = System.nanoTime();

  private long copiedBytes;
  private long shownNanos = startNanos;

  /**
   * Begins to count.
   *
   * @param terminal empty if the output goes elsewhere
   */
  CopyProgress(long totalBytes, long bytesPerSecondMax, Optional<PrintWriter> terminal) {
    this.totalBytes = totalBytes;
    this.bytesPerSecondMax = bytesPerSecondMax;
    this.terminal = terminal;
  }

  /** Counts copied bytes. Sleeps if needed to keep to the rate limit. */
  void add(long bytes) {
    copiedBytes += bytes;
    double dueNanos = (double) copiedBytes * TimeUnit.SECONDS.toNanos(1) / bytesPerSecondMax;
    LockSupport.parkNanos(startNanos + (long) dueNanos - System.nanoTime());
    long now = System.nanoTime();
    if (terminal.isPresent() && now - shownNanos >= SHOWN_EVERY_NANOS) {
      shownNanos = now;
      show(terminal.get(), now - startNanos);
    }
  }

  private void show(PrintWriter out, long elapsedNanos) {
    double left = Math.max(0, (double) totalBytes / copiedBytes - 1) * elapsedNanos;
    out.print(
        "%s%,d of %,d MiB, %,d MiB/s, %s left"
            .formatted(
                CLEAR_LINE,
                copiedBytes / MIB,
                totalBytes / MIB,
                copiedBytes
                    * TimeUnit.SECONDS.toMillis(1)
                    / MIB
                    / TimeUnit.NANOSECONDS.toMillis(elapsedNanos),
                time(TimeUnit.NANOSECONDS.toSeconds((long) left))));
    out.flush();
  }

  private static String time(long seconds) {
    return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
  }

  @Override
  public void close() {
    terminal.ifPresent(
        out -> {
          out.print(CLEAR_LINE);
          out.flush();
        });
  }
}
