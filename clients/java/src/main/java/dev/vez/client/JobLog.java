package dev.vez.client;

import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Logs the failures of jobs, and describes the current job in SLF4J's MDC. Error trackers report
 * the level ERROR, so only a job's first failure and its dead letter have this level.
 */
final class JobLog {

  /** An exception with a longer text is logged without its stack trace, which repeats the text. */
  private static final int LOGGED_CHARS_MAX = 100_000;

  private static final Map<String, Function<Job, String>> FIELDS =
      Map.of(
          "vez_queue",
          Job::queue,
          "vez_type",
          Job::type,
          "vez_tenant",
          Job::tenant,
          "vez_id",
          Job::id,
          "vez_attempt",
          job -> Long.toString(job.attempts() + 1L));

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

  static void enter(Job job) {
    if (HAS_MDC) {
      FIELDS.forEach((name, field) -> MDC.put(name, field.apply(job)));
    }
  }

  static void exit() {
    if (HAS_MDC) {
      FIELDS.keySet().forEach(MDC::remove);
    }
  }

  /** Logs a handler's exception, between {@link #enter} and {@link #exit}. */
  static void handlerFailed(Delivery delivery, Delivery.Failure failure) {
    Throwable cause = failure.cause();
    // A job that is already settled was reported when it ignored the stop signal.
    boolean isError = isError(delivery.job(), failure.verdict()) && !delivery.isSettled();
    boolean isCancelled =
        delivery.stopReason() == StopReason.CANCELLED
            && (cause instanceof JobStoppedException || cause instanceof InterruptedException);
    if (isCancelled || (failure.isPostponement() && !isError)) {
      return;
    }
    String text =
        "Queue %s: the handler failed for message %s: %s"
            .formatted(delivery.job().queue(), delivery.label(), failure.text());
    try {
      boolean isBrief =
          (failure.verdict() instanceof RetryAfter && !isError)
              || cause.toString().length() > LOGGED_CHARS_MAX;
      Warnings.log(isError, text, isBrief ? null : cause);
    } catch (Throwable unprintable) {
      // The exception is the program's code too, and its getMessage may throw.
      Warnings.log(isError, text, null);
    }
  }

  /** Logs a failure that the handler has not thrown. */
  static void failed(Job job, boolean isError, String text) {
    enter(job);
    try {
      Warnings.log(isError, "Queue " + job.queue() + ": " + text, null);
    } finally {
      exit();
    }
  }

  /** Returns whether a failure is the job's first one, or makes it a dead letter. */
  static boolean isError(Job job, @Nullable Verdict verdict) {
    if (job.stopReason().filter(reason -> reason != StopReason.TIMEOUT).isPresent()
        || verdict instanceof Snooze
        || (verdict instanceof Pause pause && !pause.limit().isEmpty())) {
      return false;
    }
    return job.isLastAttempt()
        || verdict instanceof Permanent
        || (job.attempts() == 0 && !(verdict instanceof Pause));
  }
}
