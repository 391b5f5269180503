package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.RetryAfterHeader;
import dev.vez.protos.vez.v1.Nack;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Retries the job after a delay. The attempt counts, so the last attempt dead-letters the message.
 */
public final class RetryAfter extends Verdict {

  private static final long serialVersionUID = 1L;

  private final Duration delay;
  private final boolean isMinimum;

  /** Creates the verdict, with a delay of up to 7 days. */
  public RetryAfter(Duration delay) {
    this(delay, null);
  }

  /** Creates the verdict, with the exception that has caused it. */
  public RetryAfter(Duration delay, @Nullable Throwable cause) {
    this(delay, cause, false);
  }

  private RetryAfter(Duration delay, @Nullable Throwable cause, boolean isMinimum) {
    super("retry after " + delay, cause);
    this.delay = bounded("delay", delay);
    this.isMinimum = isMinimum;
  }

  /**
   * Returns the verdict for the value of the HTTP header {@code Retry-After}: seconds or a date.
   * The delay is a minimum: the queue's backoff applies if it is longer. If the value is null or
   * invalid, returns an ordinary exception, so that the job is retried with the backoff.
   */
  public static RuntimeException fromHeader(@Nullable String header) {
    return RetryAfterHeader.toVerdict(header, delay -> new RetryAfter(delay, null, true));
  }

  /** Returns how long the message waits. */
  public Duration delay() {
    return delay;
  }

  @Override
  void addTo(Nack.Builder nack) {
    nack.getRetryAfterBuilder().setDelayMs(Arguments.millis(delay)).setMinimum(isMinimum);
  }
}
