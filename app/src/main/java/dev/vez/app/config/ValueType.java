package dev.vez.app.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Type of a configuration value.
 *
 * @param expected describes valid values, for example "an integer from 1 to 10"
 * @param reader reads a value without surrounding whitespace, or throws IllegalArgumentException
 * @param writer returns a value in TOML syntax
 * @param isSecret whether values must never be shown
 * @param <T> Java type of the value
 */
public record ValueType<T>(
    String expected, Function<String, T> reader, Function<T, String> writer, boolean isSecret) {

  private static <T> ValueType<T> of(String expected, Function<String, T> reader) {
    return new ValueType<>(expected, reader, value -> "\"" + value + '"', false);
  }

  /** Reads a value. Returns empty if it is invalid. */
  public Optional<T> parse(String text) {
    try {
      return Optional.of(reader.apply(text.strip()));
    } catch (IllegalArgumentException notValid) {
      return Optional.empty();
    }
  }

  private static <T> T require(T value, Predicate<T> condition) {
    if (!condition.test(value)) {
      throw new IllegalArgumentException("Invalid value");
    }
    return value;
  }

  /** An integer from {@code min} to {@code max}, inclusive. */
  static ValueType<Long> wholeNumber(long min, long max) {
    return new ValueType<>(
        "an integer from " + min + " to " + max,
        text -> require(Long.parseLong(text), number -> number >= min && number <= max),
        String::valueOf,
        false);
  }

  /** A boolean. */
  static ValueType<Boolean> flag() {
    return new ValueType<>(
        "true or false",
        text -> require(text, List.of("true", "false")::contains).equals("true"),
        String::valueOf,
        false);
  }

  /** One of the constants of an enum, in lower case. */
  static <E extends Enum<E>> ValueType<E> choice(Class<E> words) {
    return choice(EnumSet.allOf(words));
  }

  /** The same, with only some of the constants. */
  static <E extends Enum<E>> ValueType<E> choice(EnumSet<E> words) {
    Function<E, String> writer = word -> '"' + word.name().toLowerCase(Locale.ROOT) + '"';
    return new ValueType<>(
        words.stream().map(writer).collect(Collectors.joining(", ", "one of ", "")),
        text ->
            words.stream()
                .filter(word -> word.name().equals(text.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(IllegalArgumentException::new),
        writer,
        false);
  }

  /** A non-blank string. */
  static ValueType<String> text(int lengthMax) {
    return of(
        "a string of 1 to " + lengthMax + " characters",
        text -> require(text, it -> !it.isEmpty() && it.length() <= lengthMax));
  }

  /**
   * A secret of printable ASCII characters, or an empty string for none.
   *
   * @param lengthMin minimum length
   */
  static ValueType<String> secret(int lengthMin) {
    return new ValueType<>(
        (lengthMin > 1 ? "at least " + lengthMin + " " : "")
            + "printable ASCII characters, without spaces",
        text ->
            require(
                text,
                it ->
                    it.isEmpty()
                        || (it.length() >= lengthMin
                            && it.chars().allMatch(c -> c > ' ' && c < 0x7f))),
        value -> value.isEmpty() ? "\"\"" : "\"...\"",
        true);
  }

  /** A host and a port. */
  static ValueType<HostAndPort> address() {
    return of(
        "HOST:PORT, as in \"0.0.0.0:5555\" or \"[::1]:5555\" (port 0 picks a free port; host"
            + " names may contain letters, digits, hyphens and dots)",
        ValueType::readAddress);
  }

  private static HostAndPort readAddress(String text) {
    return HostAndPort.parse(text.strip())
        .orElseThrow(() -> new IllegalArgumentException("Expected HOST:PORT"));
  }

  /** Addresses, separated by commas. A TOML file has a list of strings. */
  static ValueType<List<HostAndPort>> addresses() {
    return new ValueType<>(
        "a list of HOST:PORT, as in [\"10.0.0.1:5556\", \"10.0.0.2:5556\"]",
        text ->
            text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(ValueType::readAddress).toList(),
        value ->
            value.stream()
                .map(address -> "\"" + address + '"')
                .collect(Collectors.joining(", ", "[", "]")),
        false);
  }

  /** The URL of a service. */
  static ValueType<URI> url() {
    return of(
        "a URL, as in \"http://localhost:4317\"",
        text ->
            require(
                URI.create(text),
                url ->
                    url.getHost() != null
                        && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))));
  }

  /** The path of a file. */
  static ValueType<Path> file() {
    return of("a path", Path::of);
  }

  /** An optional value; an empty string means none. */
  static <T> ValueType<Optional<T>> maybe(ValueType<T> type) {
    return new ValueType<>(
        // Without the example.
        type.expected.split(",", 2)[0] + ", or an empty string for none",
        text -> text.isEmpty() ? Optional.empty() : Optional.of(type.reader.apply(text)),
        value -> value.map(type.writer).orElse("\"\""),
        type.isSecret);
  }
}
