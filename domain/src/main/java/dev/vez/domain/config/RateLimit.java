package dev.vez.domain.config;

import dev.vez.domain.record.SharedLimitRecord;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Limits of a token bucket.
 *
 * @param rateMicros tokens gained, in micro-tokens per second, 0 to {@link
 *     SharedLimitRecord#RATE_MICROS_MAX}
 * @param burstMicros capacity in micro-tokens, 0 to {@link SharedLimitRecord#BURST_MICROS_MAX}
 */
public record RateLimit(long rateMicros, long burstMicros) {

  private static final BigDecimal TOKENS_MAX =
      BigDecimal.valueOf(SharedLimitRecord.RATE_MICROS_MAX / SharedLimitRecord.MICROS);

  /** A decimal number. The exponent is short, so that computing with the number is always fast. */
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,2})?");

  public RateLimit {
    if (rateMicros < 0 || rateMicros > SharedLimitRecord.RATE_MICROS_MAX) {
      throw new IllegalArgumentException(
          "Expected rateMicros from 0 to "
              + SharedLimitRecord.RATE_MICROS_MAX
              + ", but got "
              + rateMicros);
    }
    if (burstMicros < 0 || burstMicros > SharedLimitRecord.BURST_MICROS_MAX) {
      throw new IllegalArgumentException(
          "Expected burstMicros from 0 to "
              + SharedLimitRecord.BURST_MICROS_MAX
              + ", but got "
              + burstMicros);
    }
  }

  /**
   * Returns the limit that two settings define, or null if the rate is not set. The default burst
   * is one second of the rate, but at least one token, unless the rate is 0.
   */
  public static @Nullable RateLimit of(Settings values, Setting rate, Setting burst) {
    if (!values.has(rate)) {
      return null;
    }
    long rateMicros = values.number(rate);
    long oneSecond = rateMicros == 0 ? 0 : Math.max(rateMicros, SharedLimitRecord.MICROS);
    return new RateLimit(rateMicros, values.has(burst) ? values.number(burst) : oneSecond);
  }

  /** Returns the limit in the form that {@link #parse} reads. */
  public String text() {
    return SettingType.DECIMAL.format(rateMicros) + "," + SettingType.DECIMAL.format(burstMicros);
  }

  /**
   * Parses the value of an entry in the runtime configuration: {@code RATE,BURST}, two decimal
   * numbers of tokens. Returns null if it is invalid.
   */
  public static @Nullable RateLimit parse(String text) {
    String[] numbers = text.split(",", -1);
    if (numbers.length != 2) {
      return null;
    }
    long rateMicros = micros(numbers[0]);
    long burstMicros = micros(numbers[1]);
    return rateMicros < 0 || burstMicros < 0 ? null : new RateLimit(rateMicros, burstMicros);
  }

  /** Micro-tokens, rounded down; -1 if the text is not a number from 0 to the maximum. */
  private static long micros(String text) {
    String trimmed = text.strip();
    if (!NUMBER.matcher(trimmed).matches()) {
      return -1;
    }
    BigDecimal tokens = new BigDecimal(trimmed);
    return tokens.signum() < 0 || tokens.compareTo(TOKENS_MAX) > 0
        ? -1
        : tokens.movePointRight(6).setScale(0, RoundingMode.DOWN).longValueExact();
  }
}
