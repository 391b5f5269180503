package dev.vez.client.internal.worker;

import dev.vez.client.internal.Warnings;
import dev.vez.protos.vez.v1.Nack;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Logs the failures of jobs, and describes the current job in SLF4J's MDC. Error trackers report
 * the level ERROR, so only a job's first failure and its dead letter have this level.
 */
public final class JobLog {

  /** An exception with a longer text is logged without its stack trace, which repeats the text. */
  private static final int LOGGED_CHARS_MAX = 100_000;

  private static final Map<String, Function<JobState, String>> FIELDS =
      Map.of(
          "vez_queue",
          JobState::queue,
          "vez_type",
          JobState::type,
          "vez_tenant",
          JobState::tenant,
          "vez_id",
          JobState::id,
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

  public static void enter(JobState job) {
    if (HAS_MDC) {
      FIELDS.forEach((name, field) -> MDC.put(name, field.apply(job)));
    }
  }

  public static void exit() {
    if (HAS_MDC) {
      FIELDS.keySet().forEach(MDC::remove);
    }
  }

  /** Logs a handler's exception, between {@link #enter} and {@link #exit}. */
  public static void handlerFailed(Delivery delivery, HandlerFailure failure) {
    Throwable cause = failure.cause();
    Nack verdict = failure.verdict();
    // A job that is already settled was reported when it ignored the stop signal.
    boolean isError = isError(delivery.job(), verdict) && !delivery.isSettled();
    boolean isCancelled =
        delivery.stopReason() == StopCause.CANCELLED
            && (failure.obeysStop() || cause instanceof InterruptedException);
    if (isCancelled || (failure.isPostponement() && !isError)) {
      return;
    }
    String text =
        "Queue %s: the handler failed for message %s: %s"
            .formatted(delivery.job().queue(), delivery.label(), failure.text());
    try {
      boolean isBrief =
          (verdict != null && verdict.hasRetryAfter() && !isError)
              || cause.toString().length() > LOGGED_CHARS_MAX;
      Warnings.log(isError, text, isBrief ? null : cause);
    } catch (Throwable unprintable) {
      // The exception is the program's code too, and its getMessage may throw.
      Warnings.log(isError, text, null);
    }
  }

  /** Logs a failure that the handler has not thrown. */
  static void failed(JobState job, boolean isError, String text) {
    enter(job);
    try {
      Warnings.log(isError, "Queue " + job.queue() + ": " + text, null);
    } finally {
      exit();
    }
  }

  /** Returns whether a failure is the job's first one, or makes it a dead letter. */
  static boolean isError(JobState job, @Nullable Nack verdict) {
    Nack nack = Objects.requireNonNullElse(verdict, Nack.getDefaultInstance());
    StopCause stopReason = job.stopReason();
    if ((stopReason != null && stopReason != StopCause.TIMEOUT)
        || nack.hasSnooze()
        || !nack.getPause().getLimit().isEmpty()) {
      return false;
    }
    return job.isLastAttempt() || nack.hasPermanent() || (job.attempts() == 0 && !nack.hasPause());
  }
}
