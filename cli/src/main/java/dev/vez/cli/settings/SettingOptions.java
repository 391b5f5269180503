package dev.vez.cli.settings;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.FileReadFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.TextMap;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** The names and values of settings as users write them on the command line. */
final class SettingOptions {

  /** Lists an option before the connection options, which have the default order of -1. */
  private static final int FIRST = -2;

  /** If the text of a map is longer than this, a table shows only its number of entries. */
  private static final int CELL_LENGTH_MAX = 40;

  private static final Pattern NUMBER = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)(?:/([smhd]))?");
  private static final Pattern FILE_NAME = Pattern.compile("\\S+\\.lua");

  private SettingOptions() {}

  /** Returns a name such as {@code timeout} or {@code tenant-concurrency}. */
  static String name(Setting setting) {
    return setting.path().replaceAll("^per_|_ms$", "").replaceAll("[._]", "-");
  }

  static String option(Setting setting) {
    return "--" + name(setting);
  }

  /** Returns an option without a value, which selects a setting. */
  static OptionSpec flag(Setting setting) {
    return OptionSpec.builder(option(setting)).order(FIRST).description(help(setting)).build();
  }

  /** Returns an option whose text {@link #parse} accepts. */
  static OptionSpec withValue(Setting setting) {
    SettingType type = setting.type();
    Object fallback = setting.defaultValue();
    OptionSpec.Builder option =
        OptionSpec.builder(option(setting))
            .order(FIRST)
            .type(String.class)
            .arity("1")
            .paramLabel(label(setting))
            .description(
                help(setting)
                    + (fallback == null ? "" : " Default: " + text(setting, fallback) + "."));
    return switch (type.kind()) {
      case BOOLEAN -> option.arity("0..1").fallbackValue("true").build();
      case CHOICE -> option.completionCandidates(type.choices()).build();
      default -> option.build();
    };
  }

  private static String help(Setting setting) {
    return setting.help().replace("`", "");
  }

  private static String label(Setting setting) {
    return switch (setting.type().kind()) {
      case DURATION -> "DURATION";
      case DURATIONS -> "DURATION,...";
      case INTEGER, DECIMAL -> isRate(setting) ? "N/s|m|h|d" : "N";
      case BOOLEAN -> "true|false";
      case CHOICE -> String.join("|", setting.type().choices());
      case LIST -> "NAME,...";
      case QUEUE -> "QUEUE";
      case MAP -> "KEY=TEXT,...";
      case SCRIPT -> "SOURCE|@FILE";
    };
  }

  private static boolean isRate(Setting setting) {
    return setting.path().endsWith("rate");
  }

  /**
   * Returns a value of the class that {@link SettingType.Kind} names.
   *
   * @throws TypeConversionException if the text is invalid; the message says what is expected
   */
  static Object parse(Setting setting, String text) {
    SettingType type = setting.type();
    Object value =
        switch (type.kind()) {
          case DURATION -> millis(text);
          case DURATIONS ->
              Stream.of(text.split(",", -1)).map(each -> millis(each.strip())).toList();
          case INTEGER -> text.matches("[0-9]{1,18}") ? Long.valueOf(text) : null;
          case DECIMAL -> decimal(setting, text);
          case BOOLEAN -> text.matches("true|false") ? Boolean.valueOf(text) : null;
          case CHOICE, QUEUE -> text;
          case MAP -> map(text);
          case LIST -> List.of(text.split(",", -1));
          case SCRIPT -> source(text);
        };
    String problem = value == null ? null : type.problem(value);
    if (problem != null && type.kind() == SettingType.Kind.LIST) {
      throw new TypeConversionException(problem.replaceFirst("^Expected", "expected"));
    }
    if (value == null || problem != null) {
      throw new TypeConversionException("must be " + expected(setting) + ", but is " + text);
    }
    return value;
  }

  private static Long millis(String duration) {
    return new DurationConverter().convert(duration).toMillis();
  }

  private static String duration(Object millis) {
    return DurationConverter.text(Duration.ofMillis((Long) millis));
  }

  private static String expected(Setting setting) {
    SettingType type = setting.type();
    if (type.kind() == SettingType.Kind.DURATION) {
      return "a duration from " + text(setting, type.min()) + " to " + text(setting, type.max());
    }
    if (type.kind() == SettingType.Kind.DURATIONS) {
      return "up to %d durations of at most %s, such as 1s,10s,1m"
          .formatted(SettingType.DURATIONS_MAX, duration(type.max()));
    }
    if (setting.isMap()) {
      return "KEY=TEXT,... with " + type.expected();
    }
    return type.expected() + (isRate(setting) ? " per second, such as 100/s or 30/m" : "");
  }

  private static @Nullable TextMap map(String text) {
    Map<String, String> entries = new HashMap<>();
    for (String entry : text.split(",", -1)) {
      String[] parts = entry.split("=", 2);
      if (parts.length < 2 || entries.put(parts[0], parts[1]) != null) {
        return null;
      }
    }
    return new TextMap(entries);
  }

  private static @Nullable Long decimal(Setting setting, String text) {
    Matcher parts = NUMBER.matcher(text);
    if (!parts.matches() || (parts.group(2) != null && !isRate(setting))) {
      return null;
    }
    if (parts.group(2) == null && isRate(setting) && Double.parseDouble(parts.group(1)) != 0) {
      throw new TypeConversionException(
          "a rate needs a unit, as in " + text + "/s or " + text + "/m");
    }
    String period = "1" + (parts.group(2) == null ? "s" : parts.group(2));
    return SettingsCodec.micros(
        Double.parseDouble(parts.group(1)) / new DurationConverter().convert(period).toSeconds());
  }

  /** Returns the Lua source that an option contains, or names as {@code @FILE}. */
  private static String source(String given) {
    if (given.startsWith("@")) {
      try {
        return Files.readString(Path.of(given.substring(1)));
      } catch (IOException e) {
        throw FileReadFailure.failure("the script " + given.substring(1), e);
      }
    }
    if (new File(given).isFile()) {
      throw new TypeConversionException("to read the script from the file, write @" + given);
    }
    if (FILE_NAME.matcher(given).matches()) {
      throw new TypeConversionException(
          "the script must be Lua source or @FILE; there is no file " + given);
    }
    return given;
  }

  /** Returns a value for a table: a dash for none, and only the length of a script. */
  static String text(Setting setting, @Nullable Object value) {
    if (value == null) {
      return "-";
    }
    return switch (setting.type().kind()) {
      case DURATION -> duration(value);
      case DURATIONS ->
          ((List<?>) value).stream().map(SettingOptions::duration).collect(Collectors.joining(","));
      case DECIMAL -> setting.type().format(value) + (isRate(setting) ? "/s" : "");
      case LIST ->
          TerminalText.of(
              ((List<?>) value).stream().map(String::valueOf).collect(Collectors.joining(",")));
      case SCRIPT -> lines(value.toString().lines().count());
      case MAP -> TerminalText.of(entries((TextMap) value));
      case INTEGER, BOOLEAN, CHOICE, QUEUE -> TerminalText.of(value.toString());
    };
  }

  private static String entries(TextMap map) {
    String all =
        map.entries().entrySet().stream().map(String::valueOf).collect(Collectors.joining(","));
    int count = map.entries().size();
    return all.length() <= CELL_LENGTH_MAX ? all : count + (count == 1 ? " entry" : " entries");
  }

  private static String lines(long count) {
    return count == 0 ? "none" : count + (count == 1 ? " line" : " lines");
  }
}
