package dev.vez.app.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sources of the configuration. Earlier ones take precedence.
 *
 * @param settings values of {@code --set}, for example {@code server.listen_addr=127.0.0.1:5555}
 * @param dataFolder value of {@code --data-dir}
 * @param environment environment variables of the process
 * @param file value of {@code --config}; the file must exist
 * @param defaultFiles files to try if {@code file} is empty; the first existing one is read
 */
public record ConfigSources(
    List<String> settings,
    Optional<Path> dataFolder,
    Map<String, String> environment,
    Optional<Path> file,
    List<Path> defaultFiles) {

  /**
   * Default locations of the configuration file. Most of Fila's keys have the same names in Vez.
   */
  public static final List<Path> DEFAULT_FILES =
      List.of(
          Path.of("vez.toml"),
          Path.of("/etc/vez/vez.toml"),
          Path.of("fila.toml"),
          Path.of("/etc/fila/fila.toml"));

  public ConfigSources {
    settings = List.copyOf(settings);
    environment = Map.copyOf(environment);
    defaultFiles = List.copyOf(defaultFiles);
  }

  /** Only flags and variables, without files. */
  public static ConfigSources withoutFile(
      List<String> settings, Optional<Path> dataFolder, Map<String, String> environment) {
    return new ConfigSources(settings, dataFolder, environment, Optional.empty(), List.of());
  }

  /** The configuration file to read, if there is one. */
  Optional<Path> fileToRead() {
    return file.or(() -> defaultFiles.stream().filter(Files::exists).findFirst());
  }
}
