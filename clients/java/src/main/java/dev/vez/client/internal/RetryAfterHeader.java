package dev.vez.client.internal;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses the HTTP header {@code Retry-After}. */
public final class RetryAfterHeader {

  /** The three date formats of RFC 9110, without the day of the week, which is redundant. */
  private static final List<DateTimeFormatter> DATES =
      List.of(
          date("d MMM uuuu HH:mm:ss 'GMT'"),
          date("dd-MMM-uu HH:mm:ss 'GMT'"),
          date("MMM ppd HH:mm:ss uuuu"));

  private RetryAfterHeader() {}

  private static DateTimeFormatter date(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.US).withZone(ZoneOffset.UTC);
  }

  /** Returns the verdict for the header's delay, or an ordinary exception if it has none. */
  public static RuntimeException toVerdict(
      @Nullable String header, Function<Duration, RuntimeException> verdict) {
    String text = String.valueOf(header).strip();
    // A longer number is a Unix timestamp.
    if (text.matches("\\d{1,8}(\\.\\d+)?")) {
      return verdict.apply(Duration.ofNanos(new BigDecimal(text).movePointRight(9).longValue()));
    }
    for (DateTimeFormatter format : DATES) {
      try {
        Instant date = format.parse(text.replaceFirst("^[A-Za-z]+,? ", ""), Instant::from);
        return verdict.apply(Duration.between(Instant.now(), date));
      } catch (DateTimeParseException otherFormat) {
        // Try the next format.
      }
    }
    return new IllegalArgumentException(
        "The Retry-After header must be a number of seconds or an HTTP date, not \"%s\""
            .formatted(Arguments.sanitized(text, 100)));
  }
}
