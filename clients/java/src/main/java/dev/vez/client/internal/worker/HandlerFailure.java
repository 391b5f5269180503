package dev.vez.client.internal.worker;

import dev.vez.client.internal.Arguments;
import dev.vez.protos.vez.v1.Nack;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How a handler has failed.
 *
 * @param text valid Unicode of limited length
 * @param verdict a nack that has only the handler's verdict; null for none
 * @param obeysStop whether the handler has thrown the exception that obeys the stop signal
 */
public record HandlerFailure(
    Throwable cause, String text, @Nullable Nack verdict, boolean obeysStop) {

  static final int ERROR_CODE_POINTS_MAX = 1_000;

  /** The verdict that dead-letters a message. */
  static final Nack PERMANENT =
      Nack.newBuilder().setPermanent(dev.vez.protos.vez.v1.Permanent.getDefaultInstance()).build();

  /** These limits keep a stack trace near the 4,096 bytes that the broker stores. */
  private static final int STACK_CAUSES_MAX = 4;

  private static final int STACK_FRAMES_MAX = 10;

  private static final int STACK_LINE_MAX = 200;

  public HandlerFailure {
    text = Arguments.sanitized(text, ERROR_CODE_POINTS_MAX);
  }

  /** Whether the handler only asks to run later. */
  public boolean isPostponement() {
    return verdict != null && (verdict.hasSnooze() || verdict.hasPause());
  }

  /** Returns the innermost frames of the exception and of its causes. */
  String stackTrace() {
    StringBuilder trace = new StringBuilder();
    try {
      Throwable next = verdict == null || verdict.hasPermanent() ? cause : null;
      for (int i = 0; next != null && i < STACK_CAUSES_MAX; i++, next = next.getCause()) {
        trace
            .append(Arguments.sanitized((i > 0 ? "Caused by: " : "") + next, STACK_LINE_MAX))
            .append('\n');
        Arrays.stream(next.getStackTrace())
            .limit(STACK_FRAMES_MAX)
            .forEach(
                frame ->
                    trace
                        .append(Arguments.sanitized("\tat " + frame, STACK_LINE_MAX))
                        .append('\n'));
      }
    } catch (Throwable unprintable) {
      // The part so far is still useful.
    }
    return trace.toString();
  }
}
