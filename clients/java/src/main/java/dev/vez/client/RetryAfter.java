package dev.vez.client;

import dev.vez.protos.vez.v1.Nack;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** Retries the job after a delay. The attempt counts, so the last one makes a dead letter. */
public final class RetryAfter extends Verdict {

  private static final long serialVersionUID = 1L;

  private final Duration delay;

  /** Creates the verdict, with a delay of up to 7 days. */
  public RetryAfter(Duration delay) {
    super("retry after " + delay, null);
    this.delay = bounded("delay", delay);
  }

  /**
   * Returns the verdict for the value of the HTTP header {@code Retry-After}: seconds or a date. If
   * the value is null or invalid, returns an ordinary exception, so that the job is retried with a
   * backoff.
   */
  public static RuntimeException fromHeader(@Nullable String header) {
    String text = String.valueOf(header);
    if (text.matches("\\d{1,9}")) {
      return new RetryAfter(Duration.ofSeconds(Long.parseLong(text)));
    }
    try {
      Instant date = DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from);
      return new RetryAfter(Duration.between(Instant.now(), date));
    } catch (DateTimeParseException invalid) {
      return new IllegalArgumentException(
          "Retry-After: expected seconds or a date, but got " + text);
    }
  }

  /** Returns how long the message waits. */
  public Duration delay() {
    return delay;
  }

  @Override
  void addTo(Nack.Builder nack) {
    nack.getRetryAfterBuilder().setDelayMs(Arguments.millis(delay));
  }
}
