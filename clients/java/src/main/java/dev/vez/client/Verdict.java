package dev.vez.client;

import dev.vez.client.internal.Warnings;
import dev.vez.protos.vez.v1.Nack;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An exception that a handler throws to say what its failure means. The queue's {@code on_failure}
 * script does not run. A message that has been cancelled or replaced is dropped, whatever the
 * verdict.
 *
 * <p>A negative duration counts as zero. More than 7 days count as 7 days, with a warning.
 */
public abstract sealed class Verdict extends RuntimeException
    permits RetryAfter, Snooze, Permanent, Pause, Decline {

  private static final long serialVersionUID = 1L;
  private static final Duration DURATION_MAX = Duration.ofDays(7);

  Verdict(String text, @Nullable Throwable cause) {
    super(text, cause);
  }

  static Duration bounded(String name, Duration duration) {
    if (Objects.requireNonNull(duration, name).compareTo(DURATION_MAX) > 0) {
      Warnings.log(
          "The verdict's "
              + name
              + " was shortened from "
              + duration
              + " to the maximum of 7 days");
      return DURATION_MAX;
    }
    return duration.isNegative() ? Duration.ZERO : duration;
  }

  /** Returns a nack that has only this verdict. */
  final Nack toNack() {
    Nack.Builder nack = Nack.newBuilder();
    addTo(nack);
    return nack.build();
  }

  abstract void addTo(Nack.Builder nack);
}
