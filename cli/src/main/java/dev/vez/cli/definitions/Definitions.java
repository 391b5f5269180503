package dev.vez.cli.definitions;

import dev.vez.cli.auth.PermissionsText;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.protos.vez.v1.ApiKey;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.tomlj.Toml;

/**
 * The settings, runtime configuration and permissions of a broker, and their TOML file. {@link
 * DefinitionsReader} reads the file.
 *
 * @param targets all queues, and the tenants and shared limits that have settings
 * @param config values of the runtime configuration by key
 * @param apiKeys API keys by name; only their tenants and permissions count
 * @param groups patterns of Raft groups by name
 */
record Definitions(
    NavigableMap<Target, Layers> targets,
    NavigableMap<String, String> config,
    NavigableMap<String, ApiKey> apiKeys,
    NavigableMap<String, NamePatterns> groups) {

  static final long VERSION = 1;

  private static final String HEADER =
      "# Written by \"vez export\". To apply it to a broker: vez import FILE\n";

  /** Text that fits in a TOML multi-line literal string. */
  private static final Pattern LITERAL =
      Pattern.compile("(?s)(?!.*''')[\\t\\n -~\\xa0-\\x{10ffff}]+(?<!')");

  /** Both layers of a target's settings. */
  record Layers(Settings declared, Settings overridden) {
    static final Layers NONE = new Layers(Settings.NONE, Settings.NONE);
  }

  /** Creates empty definitions. */
  Definitions() {
    this(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  }

  /** Returns the name of a target's table, such as {@code queues.orders.tenants.acme}. */
  static String tableOf(Target target) {
    return Toml.joinKeyPath(
        switch (target.kind()) {
          case QUEUE -> List.of("queues", target.queue());
          case TENANT -> List.of("queues", target.queue(), "tenants", target.key());
          case LIMIT -> List.of("limits", target.key());
        });
  }

  /** Returns the content of a file with these definitions. */
  String toToml() {
    StringBuilder toml = new StringBuilder(HEADER + "format_version = " + VERSION + "\n");
    groups.forEach(
        (name, patterns) -> {
          toml.append("\n[").append(Toml.joinKeyPath(List.of("groups", name))).append("]\n");
          toml.append(line("queues", patterns.queues())).append(line("limits", patterns.limits()));
        });
    targets.forEach(
        (target, layers) -> {
          if (target.kind() == Target.Kind.QUEUE || !layers.declared().isEmpty()) {
            append(toml, tableOf(target), layers.declared());
          }
          if (!layers.overridden().isEmpty()) {
            append(toml, tableOf(target) + ".override", layers.overridden());
          }
        });
    if (!config.isEmpty()) {
      toml.append("\n[config]\n").append(Toml.toToml(config));
    }
    apiKeys.forEach(
        (name, key) -> {
          toml.append("\n[").append(Toml.joinKeyPath(List.of("api_keys", name))).append("]\n");
          if (!key.getTenant().isEmpty()) {
            toml.append(line("tenant", key.getTenant()));
          }
          toml.append(
              line(
                  "permissions",
                  key.getPermissionsList().stream().map(PermissionsText::text).toList()));
        });
    return toml.toString();
  }

  private static void append(StringBuilder toml, String table, Settings values) {
    toml.append("\n[").append(table).append("]\n");
    values.present().forEach(each -> toml.append(line(each.path(), valueOf(values, each))));
  }

  static boolean hasRate(Settings values) {
    return values.has(Setting.RATE) || values.has(Setting.PER_TENANT_RATE);
  }

  static Settings withoutBurst(Settings values) {
    return values.only(each -> each != Setting.BURST && each != Setting.PER_TENANT_BURST);
  }

  /** Returns the value of a setting as written in the file; empty if it is not set. */
  static Object valueOf(Settings values, Setting setting) {
    if (!values.has(setting)) {
      return "";
    }
    return setting.type().kind() == SettingType.Kind.DECIMAL
        ? Double.valueOf(setting.type().format(values.value(setting)))
        : values.value(setting);
  }

  /** Writes scripts without escapes if possible, so that people can read and copy them. */
  private static String line(String path, Object value) {
    if (value instanceof String text && text.contains("\n") && LITERAL.matcher(text).matches()) {
      return path + " = '''\n" + text + "'''\n";
    }
    if (value instanceof TextMap(var entries)) {
      return entries.entrySet().stream()
          .map(each -> path + "." + Toml.toToml(Map.of(each.getKey(), each.getValue())))
          .collect(Collectors.joining());
    }
    // The library would quote a key that contains a dot.
    int last = path.lastIndexOf('.') + 1;
    return path.substring(0, last) + Toml.toToml(Map.of(path.substring(last), value));
  }
}
