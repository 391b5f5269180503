package dev.vez.client.internal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/** Logs warnings through SLF4J, or to standard error if the program has no SLF4J provider. */
public final class Warnings {

  /** Applications configure their logging by this name. */
  private static final String LOGGER = "dev.vez.client.VezClient";

  private Warnings() {}

  public static void log(String text) {
    log(false, text, null);
  }

  public static void log(boolean isError, String text, @Nullable Throwable cause) {
    // Not a constant: a program that logs nothing need not start its logging library.
    Logger logger = LoggerFactory.getLogger(LOGGER);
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
  public static void unavailable(Throwable failure) {
    log("No broker is available, retrying: " + failure.getMessage());
  }
}
