package dev.vez.app.config;

import dev.vez.domain.config.Suggestions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads the configuration. Flags override environment variables, which override the file, which
 * overrides the defaults. Fila's variables are accepted as lower-priority aliases of Vez's, so that
 * a broker never starts without the protection that they configure.
 */
public final class ConfigLoader {

  private static final String DATA_FOLDER_VARIABLE = "VEZ_DATA_DIR";

  /** Variables of the CLI, which may be set in the same shell that starts a broker. */
  private static final String CLIENT_VARIABLE = "VEZ_TLS_CA_CERT";

  private static final List<String> VARIABLES =
      Stream.concat(
              ConfigKeys.ALL.stream().<String>map(ConfigKey::variable),
              Stream.of(DATA_FOLDER_VARIABLE, AuthKeys.BOOTSTRAP_VARIABLE))
          .toList();

  private final ConfigSources sources;
  private final ConfigValues values = new ConfigValues();
  private Path dataFolder = Path.of("data");

  private ConfigLoader(ConfigSources sources) {
    this.sources = sources;
  }

  /** Reads all sources. Reports all problems at once. */
  public static ConfigResult load(ConfigSources sources) {
    return new ConfigLoader(sources).load();
  }

  private void read() {
    sources.fileToRead().ifPresent(this::readFile);
    new TreeMap<>(sources.environment()).forEach(this::readVariable);
    sources.settings().forEach(this::readSetting);
  }

  private void readFile(Path file) {
    ConfigFile.read(file, values);
    if (file.endsWith("fila.toml") && !values.problems().isEmpty()) {
      values.problem(
          file.toString(),
          "docs/guides/migrating-from-fila.md lists how Vez's keys differ from Fila's");
    }
  }

  private ConfigResult load() {
    read();
    checkCombinations();
    return values.problems().isEmpty()
        ? new ConfigResult.Loaded(new Config(sources.dataFolder().orElse(dataFolder), values))
        : new ConfigResult.Invalid(values.problems());
  }

  /** An empty variable counts as unset. */
  private void readVariable(String variable, String text) {
    if (text.isEmpty()) {
      return;
    }
    String name = variable.replaceFirst("^FILA_", "VEZ_");
    if (name.equals(DATA_FOLDER_VARIABLE)) {
      dataFolder = Path.of(text);
      return;
    }
    Optional<ConfigKey<?>> key =
        name.equals(AuthKeys.BOOTSTRAP_VARIABLE)
            ? Optional.of(AuthKeys.BOOTSTRAP_KEY)
            : ConfigKeys.ALL.stream().filter(it -> it.variable().equals(name)).findFirst();
    if (key.isPresent()) {
      values.setFromText(variable, key.get().name(), text);
    } else if (name.startsWith("VEZ_")) {
      Optional<String> near = Suggestions.nearest(name, VARIABLES);
      if (namesSection(name) || near.filter(it -> isMisspelling(name, it)).isPresent()) {
        values.problem(
            variable, "unknown variable" + near.map(it -> "; did you mean " + it + "?").orElse(""));
      }
    }
  }

  /** Whether similar names differ only in underscores, or only in the section of a longer key. */
  private static boolean isMisspelling(String name, String known) {
    String key = known.substring(known.indexOf('_', "VEZ_".length()) + 1);
    return name.replace("_", "").equals(known.replace("_", ""))
        || (key.contains("_") && name.endsWith(key));
  }

  /**
   * Whether a variable names one of our sections. Other variables may start with VEZ_ too, for
   * example variables set by the launcher or a container platform.
   */
  private static boolean namesSection(String variable) {
    return variable.startsWith("VEZ_BOOTSTRAP_")
        || (!variable.equals(CLIENT_VARIABLE)
            && ConfigKeys.ALL.stream()
                .anyMatch(key -> variable.startsWith(ConfigKey.variableOf(key.section() + "."))));
  }

  private void readSetting(String setting) {
    int equals = setting.indexOf('=');
    String where = "--set " + (equals < 0 ? setting : setting.substring(0, equals));
    if (equals < 0) {
      values.problem(where, "expected KEY=VALUE, as in server.listen_addr=127.0.0.1:5555");
      return;
    }
    String name = setting.substring(0, equals);
    if (ConfigKeys.named(name).filter(ConfigKey::isSecret).isPresent()) {
      values.problem(
          where,
          "any user of this machine could read the secret in the process list; set it in the"
              + " configuration file, or in the environment variable "
              + (name.equals(AuthKeys.BOOTSTRAP_KEY.name())
                  ? AuthKeys.BOOTSTRAP_VARIABLE
                  : ConfigKey.variableOf(name)));
    } else {
      values.setFromText(where, name, setting.substring(equals + 1));
    }
  }

  private void checkCombinations() {
    ClusterKeys.check(values);
    TlsKeys.check(values);
    AuthKeys.check(values);
    long bytesMax = values.get(ConfigKeys.STORAGE_BYTES);
    if (bytesMax > 0 && bytesMax <= values.get(ConfigKeys.DISK_RESERVE_BYTES)) {
      values.problem(
          values.whereSet(ConfigKeys.STORAGE_BYTES, ConfigKeys.DISK_RESERVE_BYTES),
          "`storage.max_bytes` must be greater than `storage.disk_reserve_bytes`, or no message is"
              + " ever accepted, but they are "
              + bytesMax
              + " and "
              + values.get(ConfigKeys.DISK_RESERVE_BYTES));
    }
  }
}
