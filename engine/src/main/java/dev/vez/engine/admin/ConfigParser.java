package dev.vez.engine.admin;

import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.KeySetting;
import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.ParsedConfigEntry;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Suggestions;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.TokenBucketRecord;
import dev.vez.engine.admin.ConfigParseResult.Invalid;
import dev.vez.engine.admin.ConfigParseResult.Valid;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.ports.result.Rejection.InvalidArgument;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses entries of the runtime configuration. */
final class ConfigParser {

  /** Problem of a name with a "*" in another place. */
  static final String PATTERN_EXPECTED = "Expected \"*\" alone after the first \"/\" or \":\"";

  /** Prefix of the keys of token buckets. */
  private static final String THROTTLE_PREFIX = "throttle.";

  /** Suffix of the key of a queue's attempt limit, after the queue's name. */
  static final String MAX_ATTEMPTS_SUFFIX = ".max_attempts";

  /** Prefix of the settings of idempotency keys. */
  private static final String IDEMPOTENCY_PREFIX = "idempotency.";

  /** How long an idempotency key is remembered, in milliseconds. */
  private static final String IDEMPOTENCY_WINDOW = "idempotency.window_ms";

  /** How many idempotency keys the broker may remember. */
  private static final String IDEMPOTENCY_KEYS_MAX = "idempotency.max_keys";

  /** First words of the keys that the broker uses. */
  private static final List<String> FIRST_WORDS =
      List.of("throttle", "concurrency", "backlog", "weight", "paused", "queue", "idempotency");

  /** Last words of the keys of queue settings. */
  private static final List<String> LAST_WORDS =
      Stream.of(
              MAX_ATTEMPTS_SUFFIX,
              ConfigView.MAX_PER_CONSUMER_SUFFIX,
              KeySetting.RETRY_DELAY_SUFFIX,
              KeySetting.FAIR_BY_SUFFIX)
          .map(suffix -> suffix.substring(1))
          .toList();

  /** Value of a group setting, which has its own range, or a time. */
  private static final Pattern SETTING = Pattern.compile("[0-9]{1,12}");

  /** Value of an attempt limit. */
  private static final Pattern WHOLE_NUMBER = Pattern.compile("[0-9]{1,6}");

  private ConfigParser() {}

  /**
   * Parses an entry whose sizes have been checked. Keys that the broker does not use are for
   * scripts. But a key that is probably a misspelt setting is invalid.
   */
  static ConfigParseResult parse(String key, String value) {
    ConfigParseResult setting = setting(key, value);
    if (setting != null) {
      return setting;
    }
    String meant = value.isEmpty() ? key : corrected(key);
    ConfigParseResult ofMeant = meant.equals(key) ? null : setting(meant, value);
    boolean isMistake =
        ofMeant instanceof Valid
            // Nobody names an entry for scripts like this, whatever its value.
            || (ofMeant != null
                && meant.startsWith(ConfigView.QUEUE_PREFIX)
                && key.chars().filter(each -> each == '.').count() > 1);
    return isMistake
        ? new Invalid(
            new InvalidArgument("key", "Unknown setting; did you mean \"" + meant + "\"?"))
        : new Valid(new ParsedConfigEntry.Text());
  }

  /** Replaces the first word of a key, and the last one of a queue setting, by similar ones. */
  private static String corrected(String key) {
    int dot = key.indexOf('.');
    if (dot < 0) {
      return key;
    }
    String first = nearest(key.substring(0, dot), FIRST_WORDS);
    String rest = key.substring(dot + 1);
    if (!ConfigView.QUEUE_PREFIX.equals(first + ".")) {
      return first + "." + rest;
    }
    int lastDot = rest.lastIndexOf('.');
    String queue = lastDot < 0 ? "NAME" : rest.substring(0, lastDot);
    return first + "." + queue + "." + nearest(rest.substring(lastDot + 1), LAST_WORDS);
  }

  private static String nearest(String word, List<String> words) {
    return Suggestions.nearest(word, words).orElse(word);
  }

  /** Parses a setting of the broker. Returns null for other keys. */
  private static @Nullable ConfigParseResult setting(String key, String value) {
    if (key.startsWith(THROTTLE_PREFIX)) {
      return throttle(key.substring(THROTTLE_PREFIX.length()), value);
    }
    if (key.startsWith(IDEMPOTENCY_PREFIX)) {
      return idempotency(key, value);
    }
    if (key.equals(ConfigView.LATEST_BACKUP)) {
      return value.isEmpty() || SETTING.matcher(value).matches()
          ? new Valid(new ParsedConfigEntry.Text())
          : new Invalid(
              new InvalidArgument(
                  "value", "Expected seconds since 1970, or an empty value to remove it"));
    }
    if (key.equals(ConfigView.BACKUP_BROKER)) {
      return value.isEmpty() || ConfigView.BROKER_NAME.matcher(value).matches()
          ? new Valid(new ParsedConfigEntry.Text())
          : new Invalid(
              new InvalidArgument(
                  "value", "Expected up to 64 letters, digits, dots, hyphens and underscores"));
    }
    ConfigParseResult ofKey = KeySettingParser.parse(key, value);
    if (ofKey != null) {
      return ofKey;
    }
    String queue = queueOf(key, KeySetting.FAIR_BY_SUFFIX);
    if (queue != null) {
      return ofQueue(queue, KeySetting.FAIR_BY, value, "\"messages\" or \"time\"");
    }
    queue = queueOf(key, KeySetting.RETRY_DELAY_SUFFIX);
    if (queue != null) {
      return ofQueue(
          queue,
          KeySetting.RETRY_DELAY,
          value,
          "a number of milliseconds from 0 to " + KeySetting.RETRY_DELAY.max());
    }
    queue = queueOf(key, MAX_ATTEMPTS_SUFFIX);
    if (queue != null) {
      return maxAttempts(queue, value);
    }
    queue = queueOf(key, ConfigView.MAX_PER_CONSUMER_SUFFIX);
    return queue == null ? null : maxPerConsumer(queue, value);
  }

  /** Name of the queue in the key of a queue setting, null for other keys. */
  private static @Nullable String queueOf(String key, String suffix) {
    int nameEnd = key.length() - suffix.length();
    return key.startsWith(ConfigView.QUEUE_PREFIX)
            && key.endsWith(suffix)
            && nameEnd >= ConfigView.QUEUE_PREFIX.length()
        ? key.substring(ConfigView.QUEUE_PREFIX.length(), nameEnd)
        : null;
  }

  /**
   * The leader reads this limit from the configuration, so the state machine treats it as plain
   * text.
   */
  private static ConfigParseResult maxPerConsumer(String queue, String value) {
    InvalidArgument problem = RequestValidator.queueName("key", queue);
    if (problem != null) {
      return new Invalid(problem);
    }
    return value.isEmpty() || ConfigView.MAX_PER_CONSUMER.matcher(value.strip()).matches()
        ? new Valid(new ParsedConfigEntry.Text())
        : new Invalid(
            new InvalidArgument(
                "value",
                "Expected a whole number from 1 to 999999, or an empty value to remove it"));
  }

  private static ConfigParseResult ofQueue(
      String queue, KeySetting setting, String value, String expected) {
    InvalidArgument problem = RequestValidator.queueName("key", queue);
    if (problem != null) {
      return new Invalid(problem);
    }
    long parsed = setting.parse(value);
    return parsed == KeySetting.UNSET && !value.isEmpty()
        ? new Invalid(
            new InvalidArgument(
                "value", "Expected " + expected + ", or an empty value to remove the entry"))
        : new Valid(new ParsedConfigEntry.OfKey(queue, KeySetting.EACH_KEY, setting, parsed));
  }

  private static ConfigParseResult idempotency(String key, String value) {
    return switch (key) {
      case IDEMPOTENCY_WINDOW -> ofGroup(DynamicGroupSetting.IDEMPOTENCY_WINDOW_MILLIS, value);
      case IDEMPOTENCY_KEYS_MAX -> ofGroup(DynamicGroupSetting.IDEMPOTENCY_KEYS_MAX, value);
      default ->
          new Invalid(
              new InvalidArgument(
                  "key",
                  "Expected "
                      + IDEMPOTENCY_WINDOW
                      + " or "
                      + IDEMPOTENCY_KEYS_MAX
                      + ", the only keys that start with \""
                      + IDEMPOTENCY_PREFIX
                      + "\""));
    };
  }

  private static ConfigParseResult ofGroup(DynamicGroupSetting setting, String value) {
    if (value.isEmpty()) {
      return new Valid(new ParsedConfigEntry.OfGroup(setting, setting.defaultValue()));
    }
    String trimmed = value.strip();
    long number = SETTING.matcher(trimmed).matches() ? Long.parseLong(trimmed) : -1;
    return number >= setting.min() && number <= setting.max()
        ? new Valid(new ParsedConfigEntry.OfGroup(setting, number))
        : new Invalid(
            new InvalidArgument(
                "value",
                "Expected a whole number from %d to %d, or an empty value for the default of %d"
                    .formatted(setting.min(), setting.max(), setting.defaultValue())));
  }

  private static ConfigParseResult maxAttempts(String queue, String value) {
    InvalidArgument problem = RequestValidator.queueName("key", queue);
    if (problem != null) {
      return new Invalid(problem);
    }
    if (value.isEmpty()) {
      return new Valid(new ParsedConfigEntry.MaxAttempts(queue, QueueRecord.MAX_ATTEMPTS_OF_GROUP));
    }
    return WHOLE_NUMBER.matcher(value.strip()).matches()
        ? new Valid(new ParsedConfigEntry.MaxAttempts(queue, Integer.parseInt(value.strip())))
        : new Invalid(
            new InvalidArgument(
                "value",
                "Expected a whole number from 0 (no limit) to 999999, or an empty value to remove"
                    + " it"));
  }

  private static ConfigParseResult throttle(String name, String value) {
    if (name.isEmpty()) {
      return new Invalid(
          new InvalidArgument("key", "Expected a throttle key after \"throttle.\", but got none"));
    }
    if (value.isEmpty()) {
      return new Valid(new ParsedConfigEntry.NoBucket(name));
    }
    if (!LimitName.parse(name).isValid()) {
      return new Invalid(new InvalidArgument("key", PATTERN_EXPECTED));
    }
    RateLimit limit = RateLimit.parse(value);
    return limit == null
        ? new Invalid(
            new InvalidArgument(
                "value",
                "Expected <rate>,<burst> of a token bucket: two decimal numbers from 0 to "
                    + TokenBucketRecord.RATE_MICROS_MAX / TokenBucketRecord.MICROS
                    + ", in tokens per second and in tokens, or an empty value to remove it"))
        : new Valid(new ParsedConfigEntry.Bucket(name, limit.rateMicros(), limit.burstMicros()));
  }
}
