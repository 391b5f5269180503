package dev.vez.client;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/** Logs warnings through SLF4J, or to standard error if the program has no SLF4J provider. */
final class Warnings {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  // Guarded by this object.
  private long nextNanos = System.nanoTime();
  private long suppressed;
  private long nextStallNanos = System.nanoTime();

  static void log(String text) {
    log(false, text, null);
  }

  static void log(boolean isError, String text, @Nullable Throwable cause) {
    // Not a constant: a program that logs nothing need not start its logging library.
    Logger logger = LoggerFactory.getLogger(VezClient.class);
    if (logger instanceof NOPLogger) {
      System.err.println((isError ? "ERROR" : "WARN") + " vez - " + text);
      if (cause != null) {
        cause.printStackTrace(System.err);
      }
    } else if (isError) {
      logger.error(text, cause);
    } else {
      logger.warn(text, cause);
    }
  }

  /** Logs why a call has been waiting for about a second. */
  static void unavailable(VezException failure) {
    log("No broker is available, retrying: " + failure.getMessage());
  }

  /**
   * Logs that a message has failed, because the client cannot tell whether the program will look at
   * the result. Logs one message every 10 seconds, and counts the others.
   */
  synchronized void publishFailed(String queue, Throwable failure) {
    long now = System.nanoTime();
    if (now - nextNanos < 0) {
      suppressed++;
      return;
    }
    nextNanos = now + INTERVAL_NANOS;
    flush();
    log("Queue " + queue + ": publishing a message failed: " + failure.getMessage());
  }

  /** Logs why messages must be sent again, at most once every 10 seconds. */
  synchronized void publishStalled(String queue, VezException failure) {
    long now = System.nanoTime();
    if (now - nextStallNanos >= 0) {
      nextStallNanos = now + INTERVAL_NANOS;
      log("Queue " + queue + ": publishing is stalled, retrying: " + failure.getMessage());
    }
  }

  /** Logs the number of failed messages that were only counted. */
  synchronized void flush() {
    if (suppressed > 0) {
      log("Publishing failed for " + suppressed + " more messages since the last warning");
      suppressed = 0;
    }
  }
}
