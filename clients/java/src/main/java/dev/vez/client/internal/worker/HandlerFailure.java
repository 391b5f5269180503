package dev.vez.client.internal.worker;

import dev.vez.client.internal.Arguments;
import dev.vez.protos.vez.v1.Nack;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How a handler has failed.
 *
 * @param nack the verdict, the stack trace, and the error: valid Unicode of limited length
 */
public record HandlerFailure(Throwable error, Nack nack) {

  private static final int ERROR_CODE_POINTS_MAX = 1_000;

  /** These limits keep a stack trace near the 4,096 bytes that the broker stores. */
  private static final int CAUSES_MAX = 4;

  private static final int STACK_FRAMES_MAX = 10;

  private static final int STACK_LINE_MAX = 200;

  /**
   * Describes an exception.
   *
   * @param verdict a nack that has only the verdict, if the exception is one
   * @param stop the stop signal that the exception does not mention; null for none
   */
  public static HandlerFailure of(
      Throwable error, @Nullable Nack verdict, @Nullable StopCause stop) {
    List<Throwable> causes = new ArrayList<>();
    collect(error, causes);
    String text = text(causes, verdict != null);
    // An InterruptedException would not tell anybody why the attempt has failed.
    text = stop == null ? text : stop.text() + " (" + text + ")";
    Nack.Builder nack = verdict == null ? Nack.newBuilder() : verdict.toBuilder();
    if (verdict == null || verdict.hasPermanent() || causes.size() > 1) {
      nack.setStackTrace(stackTrace(causes));
    }
    return new HandlerFailure(
        error, nack.setError(Arguments.sanitized(text, ERROR_CODE_POINTS_MAX)).build());
  }

  /** Adds an exception, its causes, and the exceptions that it has suppressed, each only once. */
  @SuppressWarnings("ReferenceEquality") // The program's equals may throw.
  private static void collect(@Nullable Throwable next, List<Throwable> all) {
    if (next == null || all.size() == CAUSES_MAX || all.stream().anyMatch(each -> each == next)) {
      return;
    }
    all.add(next);
    try {
      collect(next.getCause(), all);
    } catch (Throwable unprintable) {
      // The exception is the program's code too, and any of its methods may throw.
    }
    Arrays.stream(next.getSuppressed()).forEach(each -> collect(each, all));
  }

  /** Shortens each part of a long text, so that the root cause stays. */
  private static String text(List<Throwable> causes, boolean isVerdict) {
    List<String> parts = new ArrayList<>();
    for (Throwable each : causes) {
      String part = describe(each, isVerdict && parts.isEmpty());
      if (parts.isEmpty()) {
        parts.add(part);
      } else if (!parts.get(parts.size() - 1).contains(part)) { // Wrappers often quote their cause.
        parts.add("; caused by " + part);
      }
    }
    boolean fits = parts.stream().mapToLong(String::length).sum() <= ERROR_CODE_POINTS_MAX;
    int max = ERROR_CODE_POINTS_MAX / (fits ? 1 : parts.size());
    return parts.stream().map(each -> Arguments.sanitized(each, max)).collect(Collectors.joining());
  }

  private static String describe(Throwable error, boolean omitsClass) {
    try {
      return Objects.requireNonNull(omitsClass ? error.getMessage() : error.toString());
    } catch (Throwable unprintable) {
      return error.getClass().getName();
    }
  }

  /** Returns the innermost frames of each exception. */
  private static String stackTrace(List<Throwable> causes) {
    List<String> lines = new ArrayList<>();
    try {
      for (Throwable each : causes) {
        lines.add((lines.isEmpty() ? "" : "Caused by: ") + describe(each, false));
        Arrays.stream(each.getStackTrace())
            .limit(STACK_FRAMES_MAX)
            .forEach(frame -> lines.add("\tat " + frame));
      }
    } catch (Throwable unprintable) {
      // The part so far is still useful.
    }
    return lines.stream()
        .map(each -> Arguments.sanitized(each, STACK_LINE_MAX) + "\n")
        .collect(Collectors.joining());
  }
}
