package dev.vez.systemtests.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Options for starting a broker.
 *
 * @param folder folder for configuration files and output of the processes
 * @param dataFolder data folder, which is kept between processes
 * @param jvmFlags for example {@code -Xmx256m}
 * @param settings TOML values by key, for example {@code 8388608} for {@code memory.store_bytes}
 * @param options further options of {@code vez server}
 * @param release the build to run
 */
public record BrokerSpec(
    Path folder,
    Path dataFolder,
    List<String> jvmFlags,
    Map<String, String> settings,
    List<String> options,
    Release release) {

  /** A broker without further options. */
  public BrokerSpec(
      Path folder, Path dataFolder, List<String> jvmFlags, Map<String, String> settings) {
    this(folder, dataFolder, jvmFlags, settings, List.of(), Release.CURRENT);
  }

  public BrokerSpec {
    folder = folder.toAbsolutePath();
    dataFolder = dataFolder.toAbsolutePath();
    jvmFlags = List.copyOf(jvmFlags);
    settings = Map.copyOf(settings);
    options = List.copyOf(options);
  }

  /** A broker with default settings and its data in {@code folder}. */
  public static BrokerSpec in(Path folder) {
    return new BrokerSpec(folder, folder.resolve("data"), List.of(), Map.of());
  }

  /** Returns a copy with other JVM flags. */
  public BrokerSpec withJvmFlags(String... flags) {
    return new BrokerSpec(folder, dataFolder, List.of(flags), settings, options, release);
  }

  /** Returns a copy with other settings. */
  public BrokerSpec withSettings(Map<String, String> values) {
    return new BrokerSpec(folder, dataFolder, jvmFlags, values, options, release);
  }

  /** Returns a copy with other options of {@code vez server}. */
  public BrokerSpec withOptions(String... newOptions) {
    return new BrokerSpec(folder, dataFolder, jvmFlags, settings, List.of(newOptions), release);
  }

  /** Returns a copy that runs another build. */
  public BrokerSpec with(Release other) {
    return new BrokerSpec(folder, dataFolder, jvmFlags, settings, options, other);
  }
}
