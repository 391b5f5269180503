package dev.vez.cli.definitions;

import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.cli.auth.PermissionsText;
import dev.vez.cli.definitions.Definitions.Layers;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.FileReadFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Suggestions;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.protos.vez.v1.ApiKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/** Reads a file of {@link Definitions}, in which every table and setting is optional. */
final class DefinitionsReader {

  private final TomlParseResult toml;
  private final Definitions definitions = new Definitions();
  private final List<String> problems = new ArrayList<>();

  private DefinitionsReader(TomlParseResult toml) {
    this.toml = toml;
  }

  /**
   * Reads a file.
   *
   * @throws CommandFailure if it cannot be read or is invalid; names the lines and what is expected
   */
  static Definitions read(Path file) {
    DefinitionsReader reader;
    try {
      reader = new DefinitionsReader(Toml.parse(Files.readString(file)));
    } catch (IOException e) {
      throw FileReadFailure.failure("the definitions in " + file, e);
    }
    reader.readAll();
    if (!reader.problems.isEmpty()) {
      throw new CommandFailure(
          "the definitions in " + file + " are invalid:\n" + String.join("\n", reader.problems));
    }
    return reader.definitions;
  }

  private void readAll() {
    if (toml.hasErrors()) {
      toml.errors().forEach(error -> problems.add(error.toString()));
      return;
    }
    Object version = toml.get("format_version");
    if (!Objects.equals(version, Definitions.VERSION)) {
      problems.add(
          "format_version must be "
              + Definitions.VERSION
              + (version == null ? "" : ", but is " + version));
      return;
    }
    requireKnown(
        List.of(), List.of("format_version", "queues", "limits", "config", "api_keys", "groups"));
    for (List<String> queue : children(List.of("queues"))) {
      readTarget(queue, Target.ofQueue(queue.getLast()));
      for (List<String> tenant : children(below(queue, "tenants"))) {
        readTarget(tenant, Target.ofTenant(queue.getLast(), tenant.getLast()));
      }
    }
    children(List.of("limits")).forEach(path -> readTarget(path, Target.ofLimit(path.getLast())));
    children(List.of("config"))
        .forEach(path -> definitions.config().put(path.getLast(), string(path)));
    children(List.of("api_keys")).forEach(this::readApiKey);
    children(List.of("groups")).forEach(this::readGroup);
  }

  private void readGroup(List<String> table) {
    requireKnown(table, List.of("queues", "limits"));
    if (toml.isTable(table)) {
      NamePatterns patterns =
          new NamePatterns(patterns(below(table, "queues")), patterns(below(table, "limits")));
      if (patterns.size() == 0) {
        problem(table, "must contain queues or limits");
      }
      definitions.groups().put(table.getLast(), patterns);
    }
  }

  private List<String> patterns(List<String> path) {
    List<String> patterns = strings(toml.get(path));
    if (patterns == null && toml.contains(path)) {
      problem(path, "must be a list of strings");
    }
    return patterns == null ? List.of() : patterns;
  }

  private void readTarget(List<String> table, Target target) {
    if (table.getLast().isEmpty()) {
      problem(table, "the name is empty");
      return;
    }
    Set<String> tables =
        target.kind() == Target.Kind.QUEUE ? Set.of("override", "tenants") : Set.of("override");
    definitions
        .targets()
        .put(
            target,
            new Layers(
                layer(table, target.kind(), tables),
                layer(below(table, "override"), target.kind(), Set.of())));
  }

  /**
   * @param skipped keys that do not contain settings of this layer
   */
  private Settings layer(List<String> table, Target.Kind kind, Set<String> skipped) {
    List<List<String>> paths =
        children(table).stream()
            .filter(path -> !skipped.contains(path.getLast()))
            .flatMap(
                path ->
                    toml.isTable(path) && Setting.find(path.getLast()) == null
                        ? children(path).stream()
                        : Stream.of(path))
            .toList();
    List<String> known =
        Setting.all().stream().filter(each -> each.appliesTo(kind)).map(Setting::path).toList();
    Settings values = Settings.NONE;
    for (List<String> path : paths) {
      String name = String.join(".", path.subList(table.size(), path.size()));
      Setting setting = Setting.find(name);
      if (setting == null || !known.contains(name)) {
        unknown(path, name, known);
        continue;
      }
      Object value = value(setting, toml.get(path));
      String problem =
          value == null ? "must be " + setting.type().expected() : setting.type().problem(value);
      if (problem != null) {
        problem(path, problem);
      } else if (List.of().equals(value)) {
        problem(path, "must contain at least one name");
      } else if (value != null) {
        values = values.with(setting, value);
      }
    }
    return values;
  }

  /** Returns null if the value has the wrong type. */
  private static @Nullable Object value(Setting setting, @Nullable Object value) {
    return switch (setting.type().kind()) {
      case DURATION, INTEGER -> value instanceof Long ? value : null;
      case DECIMAL ->
          value instanceof Number number
              ? Long.valueOf(SettingsCodec.micros(number.doubleValue()))
              : null;
      case BOOLEAN -> value instanceof Boolean ? value : null;
      case CHOICE, QUEUE, SCRIPT -> value instanceof String ? value : null;
      case MAP -> value instanceof TomlTable table ? texts(table.toMap()) : null;
      case LIST -> strings(value);
      case DURATIONS ->
          value instanceof TomlArray array
                  && !array.isEmpty()
                  && array.toList().stream().allMatch(Long.class::isInstance)
              ? array.toList()
              : null;
    };
  }

  private static @Nullable TextMap texts(Map<String, Object> table) {
    Map<String, String> texts = new HashMap<>();
    table.forEach((key, value) -> texts.put(key, value.toString()));
    return !table.isEmpty() && texts.equals(table) ? new TextMap(texts) : null;
  }

  private static @Nullable List<String> strings(@Nullable Object value) {
    return value instanceof TomlArray array
            && array.toList().stream().allMatch(String.class::isInstance)
        ? array.toList().stream().map(String::valueOf).toList()
        : null;
  }

  private void readApiKey(List<String> table) {
    requireKnown(table, List.of("tenant", "permissions"));
    if (!toml.isTable(table)) {
      return;
    }
    ApiKey.Builder key = ApiKey.newBuilder().setTenant(string(below(table, "tenant")));
    List<String> permissions = strings(toml.get(below(table, "permissions")));
    if (permissions == null) {
      problem(table, "permissions must be a list of strings");
      return;
    }
    try {
      permissions.forEach(text -> key.addPermissions(PermissionsText.parse(text)));
    } catch (IllegalArgumentException invalid) {
      problem(below(table, "permissions"), String.valueOf(invalid.getMessage()));
    }
    definitions.apiKeys().put(table.getLast(), key.build());
  }

  /** Returns an empty text if the key is missing. */
  private String string(List<String> path) {
    Object value = toml.get(path);
    if (value != null && !(value instanceof String)) {
      problem(path, "must be a string");
    }
    return Objects.toString(value, "");
  }

  /** Returns the paths of the keys of a table, or none if it is missing. */
  private List<List<String>> children(List<String> table) {
    Object value = toml;
    for (String key : table) {
      value = value instanceof TomlTable parent ? parent.get(List.of(key)) : null;
    }
    if (value instanceof TomlTable found) {
      return found.keySet().stream().map(key -> below(table, key)).toList();
    }
    if (value != null) {
      problem(table, "must be a table");
    }
    return List.of();
  }

  private static List<String> below(List<String> path, String key) {
    return Stream.concat(path.stream(), Stream.of(key)).toList();
  }

  private void requireKnown(List<String> table, List<String> known) {
    children(table).stream()
        .filter(path -> !known.contains(path.getLast()))
        .forEach(path -> unknown(path, path.getLast(), known));
  }

  private void unknown(List<String> path, String name, List<String> known) {
    problem(
        path,
        "unknown key"
            + Suggestions.nearest(name, known)
                .map(near -> "; did you mean " + near + "?")
                .orElse(""));
  }

  private void problem(List<String> path, String text) {
    problems.add(
        TerminalText.of(
            "%s: %s (%s)".formatted(Toml.joinKeyPath(path), text, toml.inputPositionOf(path))));
  }
}
