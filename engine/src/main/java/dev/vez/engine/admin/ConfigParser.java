package dev.vez.engine.admin;

import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Suggestions;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.ThrottleKey;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.ports.result.Rejection.InvalidArgument;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses entries of the runtime configuration. */
final class ConfigParser {

  /** What an entry means. */
  sealed interface Entry {}

  /** A valid entry that is stored as it is. */
  record Text() implements Entry {}

  /** A valid entry that sets or removes the override of a shared limit's rate and burst. */
  record Throttle(SettingsChange change) implements Entry {}

  /** An invalid entry. */
  record Invalid(InvalidArgument problem) implements Entry {}

  private static final String IDEMPOTENCY_PREFIX = "idempotency.";
  private static final String OR_EMPTY = ", or empty to remove the entry";

  /** Keys whose value is true or false. */
  private static final List<String> FLAGS =
      List.of(DirectoryRecord.PER_QUEUE_KEY, ConfigView.UPGRADE_HOLD);

  /** First words of the keys that the broker uses. */
  private static final List<String> FIRST_WORDS = List.of("throttle", "idempotency");

  private static final Pattern WHOLE_NUMBER = Pattern.compile("[0-9]{1,18}");
  private static final Pattern BOOLEAN = Pattern.compile("true|false");
  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}");

  private ConfigParser() {}

  /**
   * Parses an entry whose sizes have been checked. Keys that the broker does not use are for
   * scripts. But a key that is probably a misspelt setting is invalid.
   */
  static Entry parse(String key, String value) {
    String command = RemovedConfigKeys.replacement(key, value);
    if (command != null) {
      return invalid("key", "this setting is not a configuration key; use: " + command);
    }
    Entry known = known(key, value);
    if (known != null) {
      return known;
    }
    String meant = value.isEmpty() ? key : corrected(key);
    Entry ofMeant = meant.equals(key) ? null : known(meant, value);
    return ofMeant != null && !(ofMeant instanceof Invalid)
        ? invalid("key", "unknown setting; did you mean \"" + meant + "\"?")
        : new Text();
  }

  /** Corrects the spelling of a flag, or of a key's first word. */
  private static String corrected(String key) {
    Optional<String> flag = Suggestions.nearest(key, FLAGS);
    if (flag.isPresent()) {
      return flag.get();
    }
    int dot = key.indexOf('.');
    if (dot < 0) {
      return key;
    }
    String first = key.substring(0, dot);
    return Suggestions.nearest(first, FIRST_WORDS).orElse(first) + key.substring(dot);
  }

  /** Parses an entry that the broker uses. Returns null for other keys. */
  private static @Nullable Entry known(String key, String value) {
    if (key.startsWith(IDEMPOTENCY_PREFIX)) {
      return ofGroup(key, value);
    }
    if (FLAGS.contains(key)) {
      return text(value, BOOLEAN, "must be true or false" + OR_EMPTY);
    }
    if (key.equals("groups.max") && !value.isEmpty()) {
      return invalid(
          "key",
          "groups.max is not a runtime setting: set it in the configuration of every node, and restart the nodes");
    }
    if (key.equals(ConfigView.LATEST_BACKUP)) {
      return text(value, SECONDS, "must be a Unix time in seconds" + OR_EMPTY);
    }
    if (key.equals(ConfigView.BACKUP_BROKER)) {
      return text(
          value,
          ConfigView.BROKER_NAME,
          "must be up to 64 letters, digits, dots, hyphens and underscores");
    }
    Target limit = ThrottleKey.limitOf(key);
    return limit == null ? null : throttle(limit, value);
  }

  private static Entry throttle(Target limit, String value) {
    InvalidArgument problem = SettingsValidator.key("key", limit);
    if (problem != null) {
      return new Invalid(problem);
    }
    if (value.isEmpty()) {
      return new Throttle(
          SettingsChange.override(limit, Settings.NONE, Setting.RATE, Setting.BURST));
    }
    RateLimit rate = RateLimit.parse(value);
    if (rate == null) {
      SettingType type = Setting.RATE.type();
      return invalid(
          "value",
          "must be <rate>,<burst>: two decimal numbers from 0 to %s (tokens per second, and tokens)%s"
              .formatted(type.format(type.max()), OR_EMPTY));
    }
    Settings values =
        Settings.of(Setting.RATE, rate.rateMicros()).with(Setting.BURST, rate.burstMicros());
    return new Throttle(
        new SettingsChange(limit, SettingsChange.Mode.OVERRIDE, values, List.of(), value, ""));
  }

  private static Entry ofGroup(String key, String value) {
    DynamicGroupSetting setting = DynamicGroupSetting.find(key);
    if (setting == null) {
      List<String> keys =
          Stream.of(DynamicGroupSetting.values()).map(DynamicGroupSetting::key).toList();
      return invalid(
          "key",
          "must be %s, the only keys that start with \"%s\""
              .formatted(String.join(" or ", keys), IDEMPOTENCY_PREFIX));
    }
    long number =
        WHOLE_NUMBER.matcher(value.strip()).matches() ? Long.parseLong(value.strip()) : -1;
    return value.isEmpty() || (number >= setting.min() && number <= setting.max())
        ? new Text()
        : invalid(
            "value",
            "must be a whole number from %d to %d, or empty for the default of %d"
                .formatted(setting.min(), setting.max(), setting.defaultValue()));
  }

  private static Entry text(String value, Pattern valid, String problem) {
    return value.isEmpty() || valid.matcher(value).matches()
        ? new Text()
        : invalid("value", problem);
  }

  private static Entry invalid(String field, String problem) {
    return new Invalid(new InvalidArgument(field, problem));
  }
}
