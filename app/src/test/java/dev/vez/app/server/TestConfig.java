package dev.vez.app.server;

import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigLoader;
import dev.vez.app.config.ConfigResult;
import dev.vez.app.config.ConfigSources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Configurations for tests. Files and environment variables of the machine are ignored. */
public final class TestConfig {

  private static final Pattern SECRET =
      Pattern.compile(
          "(auth\\.bootstrap_apikey|cluster\\.secret|cluster\\.secret_previous|http\\.metrics_token)=");

  private TestConfig() {}

  /** A server on a free loopback port. */
  public static Config in(Path folder) {
    return with(folder);
  }

  /** A server with these settings, by default on a free loopback port. */
  public static Config with(Path folder, String... settings) {
    boolean hasGroups = Stream.of(settings).anyMatch(it -> it.startsWith("groups.max="));
    List<String> flags =
        new ArrayList<>(
            List.of(
                "server.listen_addr=127.0.0.1:0",
                "http.listen_addr=",
                "memory.store_bytes=" + ((hasGroups ? 160 : 32) << 20)));
    flags.addAll(flags(settings));
    ConfigResult result =
        ConfigLoader.load(ConfigSources.withoutFile(flags, Optional.of(folder), secrets(settings)));
    return switch (result) {
      case ConfigResult.Loaded(Config config) -> config;
      case ConfigResult.Invalid invalid -> throw new AssertionError(invalid);
    };
  }

  /** Returns the settings that {@code --set} accepts: all but the secrets. */
  public static List<String> flags(String... settings) {
    return Stream.of(settings).filter(each -> !SECRET.matcher(each).lookingAt()).toList();
  }

  /** Returns the secrets among the settings, as environment variables. */
  public static Map<String, String> secrets(String... settings) {
    Map<String, String> environment = new HashMap<>();
    for (String each : settings) {
      if (SECRET.matcher(each).lookingAt()) {
        String[] parts = each.split("=", 2);
        environment.put("VEZ_" + parts[0].replace('.', '_').toUpperCase(Locale.ROOT), parts[1]);
      }
    }
    return environment;
  }
}
