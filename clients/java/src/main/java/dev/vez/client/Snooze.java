package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.RetryAfterHeader;
import dev.vez.protos.vez.v1.Nack;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Runs the job again after a delay. The attempt does not count. */
public final class Snooze extends Verdict {

  private static final long serialVersionUID = 1L;

  private final Duration delay;

  /** Creates the verdict, with a delay of up to 7 days. The broker waits for at least a second. */
  public Snooze(Duration delay) {
    this(delay, null);
  }

  /** Creates the verdict, with the exception that has caused it. */
  public Snooze(Duration delay, @Nullable Throwable cause) {
    super("snooze for " + delay, cause);
    this.delay = bounded("delay", delay);
  }

  /** Like {@link RetryAfter#fromHeader}, but snoozes the job for the header's delay. */
  public static RuntimeException fromHeader(@Nullable String header) {
    return RetryAfterHeader.toVerdict(header, Snooze::new);
  }

  /** Returns how long the message waits. */
  public Duration delay() {
    return delay;
  }

  @Override
  void addTo(Nack.Builder nack) {
    nack.getSnoozeBuilder().setDelayMs(Arguments.millis(delay));
  }
}
