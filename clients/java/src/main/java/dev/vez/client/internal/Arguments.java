package dev.vez.client.internal;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Validates and converts the client's arguments. Errors name the argument. */
public final class Arguments {

  /** Longer than any program runs, and short enough to add to {@link System#nanoTime}. */
  private static final Duration CENTURY = Duration.ofDays(36_500);

  /** The greatest amount of a shared limit. */
  public static final long AMOUNT_MAX = 1_000_000_000;

  /** The broker's limit for tenants, lanes, keys and types. */
  public static final int KEY_BYTES_MAX = 128;

  private static final Pattern TYPE_NAME = Pattern.compile("[^\\p{Z}\\p{Cc}\\[\\]]+");
  private static final int LIMIT_NAME_MAX = 256;
  private static final int RETRY_DELAYS_MAX = 16;

  private Arguments() {}

  /** Checks that a number is from {@code min} to {@code max}. */
  public static void range(String name, long value, long min, long max) {
    if (value < min || value > max) {
      String expected = max >= Integer.MAX_VALUE ? "at least " + min : "from " + min + " to " + max;
      throw new IllegalArgumentException(name + " must be " + expected + ", but is " + value);
    }
  }

  /** Returns the number if it is not negative, which the broker would read as a huge one. */
  public static int count(String name, int value) {
    range(name, value, 0, Integer.MAX_VALUE);
    return value;
  }

  /** Returns the name of a shared limit if it is short enough for any request. */
  public static String limitName(String name, String limit) {
    if (text(name, limit).length() > LIMIT_NAME_MAX) {
      throw new IllegalArgumentException(
          "%s must be at most %d characters, but is %d"
              .formatted(name, LIMIT_NAME_MAX, limit.length()));
    }
    return limit;
  }

  /**
   * Returns the text if it is valid Unicode. Protobuf would silently send a question mark for an
   * unpaired surrogate, so that two different keys or names would be the same.
   */
  public static String text(String name, String text) {
    Objects.requireNonNull(text, name);
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      if (isSurrogate(codePoint)) {
        throw new IllegalArgumentException(
            name + " must be valid Unicode, but has an unpaired surrogate at index " + i);
      }
      i += Character.charCount(codePoint);
    }
    return text;
  }

  /** Returns the name of a job type if it is valid. */
  public static String typeName(String name) {
    if (!TYPE_NAME.matcher(text("type", name)).matches()
        || ByteString.copyFromUtf8(name).size() > KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "type must have 1 to 128 bytes, without whitespace, control characters or brackets, but is \""
              + name
              + "\"");
    }
    return name;
  }

  /** Returns the headers if all names and values are valid Unicode. */
  public static Map<String, String> headers(Map<String, String> headers) {
    Objects.requireNonNull(headers, "headers")
        .forEach(
            (name, value) -> {
              text("headers key", name);
              text("headers[" + name + "]", value);
            });
    return headers;
  }

  /** Returns the first code points of a text, with U+FFFD for unpaired surrogates. */
  public static String sanitized(String text, int codePointsMax) {
    StringBuilder valid = new StringBuilder();
    text.codePoints()
        .limit(codePointsMax)
        .forEachOrdered(each -> valid.appendCodePoint(isSurrogate(each) ? 0xFFFD : each));
    return valid.toString();
  }

  private static boolean isSurrogate(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }

  /** Checks that a duration is from zero to {@code max}, which {@code maxText} describes. */
  public static void upTo(String name, Duration duration, Duration max, String maxText) {
    if (Objects.requireNonNull(duration, name).isNegative() || duration.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          name + " must be from zero to " + maxText + ", but is " + duration);
    }
  }

  /** Returns the retry delays of a queue or a job type in milliseconds. */
  public static List<Long> retryDelays(String name, List<Duration> delays) {
    if (delays.isEmpty() || delays.size() > RETRY_DELAYS_MAX) {
      throw new IllegalArgumentException(
          "%s must have 1 to %d delays, but has %d. To retry at once, use a delay of zero"
              .formatted(name, RETRY_DELAYS_MAX, delays.size()));
    }
    delays.forEach(each -> upTo(name, each, Duration.ofDays(7), "7 days"));
    return delays.stream().map(Arguments::millis).toList();
  }

  /** Checks that a duration is greater than zero. */
  public static void positive(String name, Duration duration) {
    if (Objects.requireNonNull(duration, name).isNegative() || duration.isZero()) {
      throw new IllegalArgumentException(name + " must be positive, but is " + duration);
    }
  }

  /** Returns a duration in nanoseconds, but at most a century, so that nothing overflows. */
  public static long nanos(Duration duration) {
    return (duration.compareTo(CENTURY) > 0 ? CENTURY : duration).toNanos();
  }

  /** Returns a duration in milliseconds, rounded up, because zero often means "no limit". */
  public static long millis(Duration duration) {
    return (nanos(duration) + 999_999) / 1_000_000;
  }
}
