package dev.vez.client.internal.worker;

import dev.vez.client.internal.Warnings;
import dev.vez.protos.vez.v1.Message;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Logs the failures of jobs, and describes the current job in SLF4J's MDC. */
public final class JobLog {

  /** An exception with a longer text is logged without its stack trace, which repeats the text. */
  private static final int LOGGED_CHARS_MAX = 100_000;

  /** Without a provider, SLF4J would print a complaint when the first job starts. */
  private static final boolean HAS_MDC =
      Stream.of(
              "META-INF/services/org.slf4j.spi.SLF4JServiceProvider",
              "org/slf4j/impl/StaticMDCBinder.class")
          .anyMatch(name -> JobLog.class.getClassLoader().getResource(name) != null);

  static {
    if (HAS_MDC) {
      var unused = LoggerFactory.getILoggerFactory(); // MDC entries get lost while SLF4J starts.
    }
  }

  private JobLog() {}

  /** Returns a copy of this thread's MDC. */
  public static Map<String, String> context() {
    Map<String, String> copy = HAS_MDC ? MDC.getCopyOfContextMap() : null;
    return copy == null ? Map.of() : copy;
  }

  /** Replaces this thread's MDC by a copy of a context, and the fields of a job if there is one. */
  public static void enter(Map<String, String> context, @Nullable JobState job) {
    if (!HAS_MDC) {
      return;
    }
    MDC.setContextMap(context);
    if (job != null) {
      MDC.put("vez_queue", job.queue());
      MDC.put("vez_type", job.type());
      MDC.put("vez_tenant", job.tenant());
      MDC.put("vez_id", job.id());
      MDC.put("vez_attempt", job.attempts() == 0 ? "1" : Long.toString(job.attempts() + 1L));
    }
  }

  /** Returns the ID and the job type of a message. */
  static String label(Message message) {
    return message.getId() + (message.getType().isEmpty() ? "" : " [" + message.getType() + "]");
  }

  /**
   * Logs a line about a job. Error trackers report the level ERROR.
   *
   * @param error for the stack trace; null for none
   */
  public static void log(JobState job, boolean isError, String text, @Nullable Throwable error) {
    String line =
        "Queue %s, message %s: %s".formatted(job.queue(), label(job.delivery().getMessage()), text);
    try {
      boolean isTooLong = error != null && error.toString().length() > LOGGED_CHARS_MAX;
      Warnings.log(isError, line, isTooLong ? null : error);
    } catch (Throwable unprintable) {
      // The exception is the program's code too, and its getMessage may throw.
      Warnings.log(isError, line, null);
    }
  }
}
