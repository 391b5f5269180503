package dev.vez.domain.config;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.record.SharedLimitRecord;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The valid values of a {@link Setting}.
 *
 * @param min minimum of a numeric value
 * @param max maximum of a numeric value
 * @param choices values of a choice; empty for other kinds
 */
public record SettingType(Kind kind, long min, long max, List<String> choices) {

  /** The kinds of values, and their classes in {@link Settings}. */
  public enum Kind {
    /** A {@link Long} in milliseconds. */
    DURATION,
    /** A {@link List} of such durations, not empty. */
    DURATIONS,
    /** A {@link Long}. */
    INTEGER,
    /** A {@link Long} in millionths. */
    DECIMAL,
    /** A {@link Boolean}. */
    BOOLEAN,
    /** A {@link String}. */
    CHOICE,
    /** A {@link List} of the names of shared limits, not empty. */
    LIST,
    /** A {@link String}: the name of a queue, which need not exist. */
    QUEUE,
    /** A {@link TextMap}, not empty. */
    MAP,
    /** A {@link String} of Lua source, empty for no script. */
    SCRIPT
  }

  /** Placeholder for the message's tenant in an entry of {@link Setting#SHARED_LIMITS}. */
  public static final String TENANT_PLACEHOLDER = "{tenant}";

  /** Maximum length of a list of durations. */
  public static final int DURATIONS_MAX = 16;

  private static final int LIMITS_MAX = 16;
  private static final int LIMIT_BYTES_MAX = 128;

  static final SettingType DECIMAL = of(Kind.DECIMAL, 0, SharedLimitRecord.RATE_MICROS_MAX);
  static final SettingType HOURLY_OR_FASTER =
      of(Kind.DECIMAL, SharedLimitRecord.MICROS / 3_600, SharedLimitRecord.RATE_MICROS_MAX);
  static final SettingType DELAYS = of(Kind.DURATIONS, 0, NackVerdict.Retry.DELAY_MILLIS_MAX);
  static final SettingType BOOLEAN = of(Kind.BOOLEAN, 0, 0);
  static final SettingType LIMITS = of(Kind.LIST, 0, 0);
  static final SettingType QUEUE = of(Kind.QUEUE, 0, 0);
  static final SettingType MAP = of(Kind.MAP, 0, 0);
  static final SettingType SCRIPT = of(Kind.SCRIPT, 0, 0);

  static SettingType duration(long minMillis, long maxMillis) {
    return of(Kind.DURATION, minMillis, maxMillis);
  }

  static SettingType integer(long min, long max) {
    return of(Kind.INTEGER, min, max);
  }

  static SettingType choice(String... choices) {
    return new SettingType(Kind.CHOICE, 0, 0, List.of(choices));
  }

  private static SettingType of(Kind kind, long min, long max) {
    return new SettingType(kind, min, max, List.of());
  }

  /** Describes the valid values, to follow the word "Expected". */
  public String expected() {
    return switch (kind) {
      case DURATION -> "a number of milliseconds from " + min + " to " + max;
      case DURATIONS ->
          "1 to " + DURATIONS_MAX + " numbers of milliseconds from " + min + " to " + max;
      case INTEGER -> "a whole number from " + min + " to " + max;
      case DECIMAL ->
          (min == 0 ? "0, or a number from 0.000001" : "a number from " + format(min))
              + " to "
              + max / SharedLimitRecord.MICROS;
      case BOOLEAN -> "true or false";
      case CHOICE -> "\"" + String.join("\" or \"", choices) + "\"";
      case LIST ->
          "up to "
              + LIMITS_MAX
              + " distinct names of up to "
              + LIMIT_BYTES_MAX
              + " bytes, without a slash";
      case QUEUE -> "a queue name";
      case MAP ->
          "up to "
              + TextMap.ENTRIES_MAX
              + " key-value pairs, "
              + TextMap.BYTES_MAX
              + " bytes in total";
      case SCRIPT -> "Lua source, or an empty string for no script";
    };
  }

  /** Returns a value as users write it. */
  public String format(Object value) {
    return kind == Kind.DECIMAL
        ? BigDecimal.valueOf((Long) value, 6).stripTrailingZeros().toPlainString()
        : value.toString();
  }

  /** Returns what is wrong with a value, or null. The engine checks scripts and names of queues. */
  public @Nullable String problem(Object value) {
    return switch (value) {
      case Long number when number < min || number > max ->
          "Expected " + expected() + (kind == Kind.DECIMAL ? "" : ", but got " + number);
      case String text when kind == Kind.CHOICE && !choices.contains(text) ->
          "Expected " + expected();
      case List<?> durations when kind == Kind.DURATIONS -> problemOfDurations(durations);
      case List<?> names -> problemOfLimits(names);
      case TextMap map when map.problem() != null ->
          "Expected " + expected() + ", but got " + map.problem();
      default -> null;
    };
  }

  private @Nullable String problemOfDurations(List<?> durations) {
    return durations.size() > DURATIONS_MAX
        ? "Expected " + expected() + ", but got " + durations.size() + " numbers"
        : durations.stream().map(this::problem).filter(Objects::nonNull).findFirst().orElse(null);
  }

  private @Nullable String problemOfLimits(List<?> names) {
    if (names.size() > LIMITS_MAX) {
      return "Expected " + expected() + ", but got " + names.size() + " names";
    }
    for (int i = 0; i < names.size(); i++) {
      String name = (String) names.get(i);
      String entry = ", but entry " + (i + 1);
      if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > LIMIT_BYTES_MAX) {
        return "Expected " + expected() + entry + (name.isEmpty() ? " is empty" : " is too long");
      }
      if (name.contains("/") || names.indexOf(name) < i) {
        return "Expected " + expected() + entry + " is \"" + name + "\"";
      }
      String literal = name.contains("*") ? name : name.replace(TENANT_PLACEHOLDER, "");
      if (literal.contains("{") || literal.contains("}") || !LimitName.isValid(name)) {
        return "Expected names like llm:tokens, customer:{tenant} or endpoint:*"
            + (entry + " is \"" + name + "\"");
      }
    }
    return null;
  }

  /** Whether a value has the class that this kind requires. */
  boolean holds(Object value) {
    return switch (kind) {
      case DURATION, INTEGER, DECIMAL -> value instanceof Long;
      case BOOLEAN -> value instanceof Boolean;
      case CHOICE, QUEUE, SCRIPT -> value instanceof String;
      case MAP -> value instanceof TextMap map && !map.entries().isEmpty();
      case LIST -> value instanceof List<?> list && !list.isEmpty();
      case DURATIONS ->
          value instanceof List<?> list
              && !list.isEmpty()
              && list.stream().allMatch(Long.class::isInstance);
    };
  }
}
