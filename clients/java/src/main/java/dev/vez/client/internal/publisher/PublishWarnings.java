package dev.vez.client.internal.publisher;

import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.CallException;
import java.util.concurrent.TimeUnit;

/** Logs failed and stalled messages, at a limited rate. Thread-safe. */
public final class PublishWarnings {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  // Guarded by this object.
  private long nextNanos = System.nanoTime();
  private long suppressed;
  private long nextStallNanos = System.nanoTime();

  /**
   * Logs a failed publish, because the application may never check its result. Logs at most one
   * warning every 10 seconds, with the number of suppressed ones.
   */
  synchronized void publishFailed(String queue, Throwable failure) {
    long now = System.nanoTime();
    if (now - nextNanos < 0) {
      suppressed++;
      return;
    }
    nextNanos = now + INTERVAL_NANOS;
    flush();
    Warnings.log("Queue " + queue + ": publishing a message failed: " + failure.getMessage());
  }

  /** Logs why messages must be sent again, at most once every 10 seconds. */
  synchronized void publishStalled(String queue, CallException failure) {
    long now = System.nanoTime();
    if (now - nextStallNanos >= 0) {
      nextStallNanos = now + INTERVAL_NANOS;
      Warnings.log("Queue " + queue + ": publishing is stalled, retrying: " + failure.getMessage());
    }
  }

  /** Logs the number of failed messages that were only counted. */
  public synchronized void flush() {
    if (suppressed > 0) {
      Warnings.log("Publishing failed for " + suppressed + " more messages since the last warning");
      suppressed = 0;
    }
  }
}
