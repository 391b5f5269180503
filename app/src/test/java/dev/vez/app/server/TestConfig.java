package dev.vez.app.server;

import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigLoader;
import dev.vez.app.config.ConfigResult;
import dev.vez.app.config.ConfigSources;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Configurations for tests. Files and environment variables of the machine are ignored. */
public final class TestConfig {

  private static final Pattern SECRET =
      Pattern.compile(
          "(auth\\.bootstrap_apikey|cluster\\.secret|cluster\\.secret_previous|http\\.metrics_token)=");

  private TestConfig() {}

  /** A server on a free loopback port. */
  public static Config in(Path folder) {
    return in(folder, "127.0.0.1:0");
  }

  public static Config in(Path folder, String address) {
    return with(folder, "server.listen_addr=" + address);
  }

  /** A server with these settings, by default on a free loopback port. */
  public static Config with(Path folder, String... settings) {
    boolean hasGroups = Stream.of(settings).anyMatch(it -> it.startsWith("groups.max="));
    // Secrets cannot be set by flags.
    Map<Boolean, List<String>> bySecrecy =
        Stream.concat(
                Stream.of(
                    "server.listen_addr=127.0.0.1:0",
                    "http.listen_addr=",
                    "memory.store_bytes=" + ((hasGroups ? 160 : 32) << 20)),
                Stream.of(settings))
            .collect(Collectors.partitioningBy(each -> SECRET.matcher(each).lookingAt()));
    Map<String, String> environment = new HashMap<>();
    for (String secret : bySecrecy.getOrDefault(true, List.of())) {
      String[] parts = secret.split("=", 2);
      environment.put("VEZ_" + parts[0].replace('.', '_').toUpperCase(Locale.ROOT), parts[1]);
    }
    ConfigResult result =
        ConfigLoader.load(
            ConfigSources.withoutFile(
                bySecrecy.getOrDefault(false, List.of()), Optional.of(folder), environment));
    return switch (result) {
      case ConfigResult.Loaded(Config config) -> config;
      case ConfigResult.Invalid invalid -> throw new AssertionError(invalid);
    };
  }
}
