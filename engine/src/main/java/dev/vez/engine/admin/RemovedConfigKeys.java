package dev.vez.engine.admin;

import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Target;
import dev.vez.engine.admission.RequestValidator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes configuration keys that name a setting, such as {@code paused.QUEUE}, and finds the
 * command to use instead. Storing them as values for scripts would silently have no effect.
 */
public final class RemovedConfigKeys {

  /** Each form captures a queue, a tenant or shared limit, and the word for the setting. */
  private static final List<Pattern> FORMS =
      List.of(
          Pattern.compile(
              "queue\\.(?<queue>.+)(?<key>)\\.(?<word>max_attempts|max_retry_delay_ms|fair_by|max_per_consumer)"),
          Pattern.compile("(?<word>paused)\\.(?<queue>[^/]+)(?:/\\*)?(?<key>)"),
          Pattern.compile("(?<word>backlog|concurrency|throttle)\\.(?<queue>[^/]+)/\\*(?<key>)"),
          Pattern.compile(
              "(?<word>backlog|concurrency|paused|weight)\\.(?<queue>[^/]+)/(?<key>.+)"),
          Pattern.compile("(?<word>concurrency)\\.(?<queue>)(?<key>[^/]+)"));

  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w.,:/-]+");

  private RemovedConfigKeys() {}

  /** Returns the command that replaces an entry, or null if its key names no setting. */
  static @Nullable String replacement(String key, String value) {
    for (Pattern form : FORMS) {
      Matcher parts = form.matcher(key);
      if (parts.matches()) {
        Target target = new Target(parts.group("queue"), parts.group("key"));
        boolean isValid =
            target.kind() == Target.Kind.LIMIT
                ? LimitName.isValid(target.key())
                : RequestValidator.queueName("key", target.queue()) == null;
        return isValid ? command(target, parts.group("word"), value.strip()) : null;
      }
    }
    return null;
  }

  /** Returns the command that gives a target the rate and burst in the value of a throttle key. */
  public static String rateCommand(Target target, String value) {
    String prefix = target.kind() == Target.Kind.QUEUE ? "--tenant-" : "--";
    if (value.isEmpty()) {
      return vez(target, "reset") + " %srate %sburst".formatted(prefix, prefix);
    }
    RateLimit limit = RateLimit.parse(value);
    String rate = limit == null ? "RATE" : Setting.RATE.type().format(limit.rateMicros());
    String burst = limit == null ? "BURST" : Setting.BURST.type().format(limit.burstMicros());
    return vez(target, "set") + " %srate %s/s %sburst %s".formatted(prefix, rate, prefix, burst);
  }

  private static String command(Target target, String word, String value) {
    return switch (word) {
      case "throttle" -> rateCommand(target, value);
      case "paused" -> vez(target, value.isEmpty() || value.equals("false") ? "resume" : "pause");

      case "max_retry_delay_ms" ->
          option(target, "retry-delays", value.isEmpty() ? "" : value + "ms");
      case "backlog", "concurrency" ->
          option(target, target.kind() == Target.Kind.QUEUE ? "tenant-" + word : word, value);
      default -> option(target, word.replace('_', '-'), value);
    };
  }

  private static String option(Target target, String name, String value) {
    return value.isEmpty()
        ? vez(target, "reset") + " --" + name
        : vez(target, "set") + " --" + name + " " + quoted(value);
  }

  private static String vez(Target target, String verb) {
    return switch (target.kind()) {
      case QUEUE -> "vez queue %s %s".formatted(verb, target.queue());
      case TENANT -> "vez tenant %s %s %s".formatted(verb, target.queue(), quoted(target.key()));
      case LIMIT -> "vez limit %s %s".formatted(verb, quoted(target.key()));
    };
  }

  /** Operators paste the command into a shell. */
  private static String quoted(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
