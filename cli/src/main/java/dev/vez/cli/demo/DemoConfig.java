package dev.vez.cli.demo;

import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigLoader;
import dev.vez.app.config.ConfigResult;
import dev.vez.app.config.ConfigSources;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates the configuration of temporary brokers for demos. */
public final class DemoConfig {

  private DemoConfig() {}

  /**
   * Returns the default configuration. Ignores configuration files and environment variables.
   *
   * @param folder data folder
   * @param settings further settings, for example {@code cluster.enabled=true}
   */
  public static Config of(Path folder, String... settings) {
    return of(folder, Map.of(), settings);
  }

  /**
   * Likewise, with secrets, which flags must not contain.
   *
   * @param secrets as environment variables, for example {@code VEZ_CLUSTER_SECRET}
   */
  public static Config of(Path folder, Map<String, String> secrets, String... settings) {
    ConfigResult read =
        ConfigLoader.load(
            ConfigSources.withoutFile(
                Stream.concat(
                        Stream.of(
                            "server.listen_addr=127.0.0.1:0",
                            "http.listen_addr=",
                            "server.drain_timeout_ms=1000"),
                        Stream.of(settings))
                    .toList(),
                Optional.of(folder),
                secrets));
    return switch (read) {
      case ConfigResult.Loaded(Config config) -> config;
      case ConfigResult.Invalid(var problems) ->
          throw new IllegalStateException("The configuration of the demo is invalid: " + problems);
    };
  }
}
