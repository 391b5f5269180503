package dev.vez.app.config;

import dev.vez.domain.config.Suggestions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects the values and problems of all sources. Later values replace earlier ones. */
final class ConfigValues {

  private static final int SHOWN_MAX = 60;

  private final Map<ConfigKey<?>, Object> values = new HashMap<>();
  private final Map<ConfigKey<?>, String> places = new HashMap<>();
  private final List<ConfigProblem> problems = new ArrayList<>();

  void problem(String where, String text) {
    problems.add(new ConfigProblem(where, text));
  }

  List<ConfigProblem> problems() {
    return problems;
  }

  /** Sets a key to a value from a TOML file. */
  void setFromToml(String where, String name, Object value) {
    boolean isSecret = ConfigKeys.named(name).filter(ConfigKey::isSecret).isPresent();
    if (isSecret && !(value instanceof String)) {
      problem(where, "`" + name + "` must be a quoted string");
    } else if (value instanceof List<?> list) {
      setFromText(where, name, list.stream().map(String::valueOf).collect(Collectors.joining(",")));
    } else {
      setFromText(where, name, value.toString());
    }
  }

  /** Sets a key to a value given as text. */
  void setFromText(String where, String name, String text) {
    Optional<ConfigKey<?>> known = ConfigKeys.named(name);
    if (known.isEmpty()) {
      List<String> names = ConfigKeys.ALL.stream().<String>map(ConfigKey::name).toList();
      String advice =
          Suggestions.nearest(name, names).map(near -> "; did you mean `" + near + "`?").orElse("");
      problem(where, "unknown key `" + name + "`" + advice);
      return;
    }
    ConfigKey<?> key = known.get();
    places.put(key, where);
    Optional<?> value = key.type().parse(text);
    if (value.isPresent()) {
      values.put(key, value.get());
      return;
    }
    // Never shows a secret, not even an invalid one.
    String given =
        key.isSecret()
            ? ""
            : ", but is \""
                + (text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text)
                + '"';
    problem(where, "`" + name + "` must be " + key.type().expected() + given);
  }

  /** Returns the value of a key, or its default. */
  @SuppressWarnings(
      "unchecked") // Safe: only setFromText() adds values, and the key's own type creates them.
  <T> T get(ConfigKey<T> key) {
    return (T) values.getOrDefault(key, key.defaultValue());
  }

  /**
   * Returns the source that set the first of these keys that is set, even if the value was invalid.
   * Empty if none is set.
   */
  String whereSet(ConfigKey<?>... keys) {
    return Arrays.stream(keys).map(places::get).filter(Objects::nonNull).findFirst().orElse("");
  }
}
