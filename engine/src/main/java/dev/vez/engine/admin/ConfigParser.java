package dev.vez.engine.admin;

import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Suggestions;
import dev.vez.domain.config.Target;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.ConfigView;
import dev.vez.ports.result.Rejection.InvalidArgument;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses entries of the runtime configuration, some of which are Fila's names for settings. */
final class ConfigParser {

  /** What an entry means. */
  sealed interface Entry {}

  /** A valid entry that is stored as it is. */
  record Text() implements Entry {}

  /** A valid entry that sets or removes an override. */
  record OfSetting(SettingsChange change) implements Entry {}

  /** An invalid entry. */
  record Invalid(InvalidArgument problem) implements Entry {}

  private static final String QUEUE_PREFIX = "queue.";
  private static final String IDEMPOTENCY_PREFIX = "idempotency.";
  private static final String OR_EMPTY = ", or empty to remove the entry";

  /** Keys whose value is true or false. */
  private static final List<String> FLAGS =
      List.of(DirectoryRecord.PER_QUEUE_KEY, ConfigView.UPGRADE_HOLD);

  /** First words of the keys that the broker uses. */
  private static final List<String> FIRST_WORDS =
      Stream.concat(patterns(), Stream.of(IDEMPOTENCY_PREFIX))
          .map(pattern -> pattern.substring(0, pattern.indexOf('.')))
          .distinct()
          .toList();

  /** Last words of the keys that start with {@link #QUEUE_PREFIX}. */
  private static final List<String> LAST_WORDS =
      patterns()
          .filter(pattern -> pattern.startsWith(QUEUE_PREFIX))
          .map(pattern -> pattern.substring(pattern.lastIndexOf('.') + 1))
          .toList();

  private static final Pattern WHOLE_NUMBER = Pattern.compile("[0-9]{1,18}");
  private static final Pattern BOOLEAN = Pattern.compile("true|false");
  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}");

  private ConfigParser() {}

  private static Stream<String> patterns() {
    return Setting.all().stream().flatMap(setting -> Stream.ofNullable(setting.configKeyPattern()));
  }

  /**
   * Parses an entry whose sizes have been checked. Keys that the broker does not use are for
   * scripts. But a key that is probably a misspelt setting is invalid.
   */
  static Entry parse(String key, String value) {
    Entry known = known(key, value);
    if (known != null) {
      return known;
    }
    String meant = value.isEmpty() ? key : corrected(key);
    Entry ofMeant = meant.equals(key) ? null : known(meant, value);
    boolean isMistake =
        ofMeant != null
            && (!(ofMeant instanceof Invalid)
                // No script entry would have such a name, whatever the value.
                || (meant.startsWith(QUEUE_PREFIX)
                    && key.chars().filter(each -> each == '.').count() > 1));
    return isMistake
        ? invalid("key", "unknown setting; did you mean \"" + meant + "\"?")
        : new Text();
  }

  /** Corrects the spelling of a key's first word, and of the last word of a queue setting. */
  private static String corrected(String key) {
    Optional<String> flag = Suggestions.nearest(key, FLAGS);
    if (flag.isPresent()) {
      return flag.get();
    }
    int dot = key.indexOf('.');
    if (dot < 0) {
      return key;
    }
    String first = nearest(key.substring(0, dot), FIRST_WORDS);
    String rest = key.substring(dot + 1);
    if (!QUEUE_PREFIX.equals(first + ".")) {
      return first + "." + rest;
    }
    int lastDot = rest.lastIndexOf('.');
    String queue = lastDot < 0 ? "NAME" : rest.substring(0, lastDot);
    return first + "." + queue + "." + nearest(rest.substring(lastDot + 1), LAST_WORDS);
  }

  private static String nearest(String word, List<String> words) {
    return Suggestions.nearest(word, words).orElse(word);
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
    // The table has "concurrency.%s/*" before "concurrency.%s", and each rate before its burst.
    for (Setting setting : Setting.all()) {
      String name = nameIn(key, setting.configKeyPattern());
      if (name != null) {
        return override(setting, name, value);
      }
    }
    return null;
  }

  /** Returns the part of a key that stands for {@code %s}, or null if the key has another form. */
  private static @Nullable String nameIn(String key, @Nullable String pattern) {
    if (pattern == null) {
      return null;
    }
    String[] parts = pattern.split("%s", -1);
    int end = key.length() - parts[1].length();
    return key.startsWith(parts[0]) && key.endsWith(parts[1]) && end >= parts[0].length()
        ? key.substring(parts[0].length(), end)
        : null;
  }

  private static @Nullable Entry override(Setting setting, String name, String value) {
    boolean hasSlash = name.contains("/");
    if (setting == Setting.WEIGHT && !hasSlash) {
      return null; // Scripts may use weight.NAME.
    }
    boolean isOfQueue =
        setting.appliesTo(Target.Kind.QUEUE)
            && !(hasSlash && setting.appliesTo(Target.Kind.TENANT));
    Target target = isOfQueue ? Target.ofQueue(name) : SettingsValidator.ofName(name);
    InvalidArgument problem =
        isOfQueue ? RequestValidator.queueName("key", name) : SettingsValidator.key("key", target);
    if (problem != null) {
      return new Invalid(problem);
    }
    if (target.kind() == Target.Kind.TENANT && target.key().contains("*")) {
      return invalid(
          "key", "the tenant must not contain \"*\"; use vez tenant set for such a tenant");
    }
    // Only Fila's shared limits may contain a slash.
    if (target.kind() == Target.Kind.LIMIT
        && setting != Setting.RATE
        && (hasSlash || setting.configKey(target) == null)) {
      return invalid("key", "must have QUEUE/TENANT after \"" + setting.path() + ".\"");
    }
    Setting burst = setting.burst();
    Settings values = value.isEmpty() ? Settings.NONE : values(setting, value.strip());
    if (values == null) {
      return invalid("value", "must be " + expected(setting) + OR_EMPTY);
    }
    List<Setting> named = burst == null ? List.of(setting) : List.of(setting, burst);
    return new OfSetting(
        new SettingsChange(
            target,
            SettingsChange.Mode.SET_CONFIG,
            values,
            value.isEmpty() ? named : List.of(),
            value,
            ""));
  }

  /** Parses the value of a setting, or a rate with its burst. Returns null if it is invalid. */
  private static @Nullable Settings values(Setting setting, String text) {
    Setting burst = setting.burst();
    if (burst != null) {
      RateLimit limit = RateLimit.parse(text);
      return limit == null
          ? null
          : Settings.of(setting, limit.rateMicros()).with(burst, limit.burstMicros());
    }
    Object value =
        switch (setting.type().kind()) {
          case BOOLEAN -> text.equals("true") ? Boolean.TRUE : null;
          case CHOICE -> text;
          default -> WHOLE_NUMBER.matcher(text).matches() ? Long.valueOf(text) : null;
        };
    return value == null || setting.type().problem(value) != null
        ? null
        : Settings.of(setting, value);
  }

  private static String expected(Setting setting) {
    return switch (setting.type().kind()) {
      case BOOLEAN -> "\"true\"";
      case DECIMAL ->
          "<rate>,<burst>: two decimal numbers from 0 to "
              + setting.type().format(setting.type().max())
              + " (tokens per second, and tokens)";
      default -> setting.type().expected();
    };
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
