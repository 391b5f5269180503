package dev.vez.app.cli;

import dev.vez.app.cli.support.BaseCommand;
import dev.vez.app.cli.support.CommandFailure;
import dev.vez.app.cli.support.Switch;
import dev.vez.app.config.AuthKeys;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import dev.vez.app.config.ConfigLoader;
import dev.vez.app.config.ConfigProblem;
import dev.vez.app.config.ConfigResult;
import dev.vez.app.config.ConfigSources;
import dev.vez.app.config.HostAndPort;
import dev.vez.app.config.LogFormat;
import dev.vez.app.logging.Logs;
import dev.vez.app.server.EngineOptionsMapper;
import dev.vez.app.server.StartFailure;
import dev.vez.app.server.VezServer;
import dev.vez.engine.BuildVersion;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez server}. */
@Command(
    name = "server",
    description = "Runs a broker until Ctrl-C or SIGTERM.",
    footer = {
      "",
      "Without --config, reads ./vez.toml or else /etc/vez/vez.toml, if the file exists.",
      "Environment variables can also set every key, for example VEZ_SERVER_LISTEN_ADDR.",
      "",
      "Example: vez server --data-dir data --set server.listen_addr=127.0.0.1:5555"
    })
public final class ServerCommand extends BaseCommand {

  @Option(names = "--config", paramLabel = "FILE", description = "Configuration file (TOML).")
  private @Nullable Path configFile;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data folder (default: VEZ_DATA_DIR, or else data).")
  private @Nullable Path dataFolder;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Set a configuration key; repeatable.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--insecure",
      description =
          "Allow other machines to use the broker without an API key. For networks that you trust.")
  private boolean insecure;

  @Option(
      names = "--scripts",
      paramLabel = "on|off",
      description =
          "off: do not run scripts. For emergencies: messages for queues with an on_enqueue script"
              + " are rejected, everything else works.")
  private @Nullable Switch scripts;

  @Override
  public Integer call() throws InterruptedException {
    ConfigSources sources =
        new ConfigSources(
            allSettings(),
            Optional.ofNullable(dataFolder),
            System.getenv(),
            Optional.ofNullable(configFile),
            ConfigSources.DEFAULT_FILES);
    return switch (ConfigLoader.load(sources)) {
      case ConfigResult.Invalid(List<ConfigProblem> problems) -> {
        problems.forEach(this::printProblem);
        yield 1;
      }
      case ConfigResult.Loaded(Config config) -> {
        Logger log = LoggerFactory.getLogger(ServerCommand.class);
        Logs.start(config.get(ConfigKeys.LOG_LEVEL), config.get(ConfigKeys.LOG_FORMAT));
        try {
          serve(config);
          yield 0;
        } catch (CommandFailure failure) {
          if (config.get(ConfigKeys.LOG_FORMAT) != LogFormat.JSON) {
            throw failure;
          }
          // Log collectors expect an object on every line.
          log.error("{}", failure.getMessage());
          yield failure.exitCode();
        }
      }
    };
  }

  /** Options of their own come last, so that they override {@code --set}. */
  private List<String> allSettings() {
    List<String> all = new ArrayList<>(settings);
    if (scripts != null) {
      all.add(ConfigKeys.SCRIPTS_ENABLED.name() + "=" + (scripts == Switch.ON));
    }
    if (insecure) {
      all.add(AuthKeys.INSECURE.name() + "=true");
    }
    return all;
  }

  private void printProblem(ConfigProblem problem) {
    err().println("Error: " + problem);
  }

  private static void serve(Config config) throws InterruptedException {
    Logger log = LoggerFactory.getLogger(ServerCommand.class);
    try {
      VezServer server = VezServer.start(config);
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(
                  () -> {
                    log.info("Stopping");
                    server.close();
                    log.info("Stopped");
                  },
                  "stop"));
      report(config, server, log);
      server.awaitClosed();
    } catch (StartFailure failure) {
      log.debug("Server start failed", failure);
      throw new CommandFailure(String.valueOf(failure.getMessage()), failure);
    }
  }

  private static void report(Config config, VezServer server, Logger log) {
    log.info(
        "{} listens on {}, keeps its data in {}, started in {} ms",
        BuildVersion.text(),
        new HostAndPort(config.listenAddress().host(), server.port()),
        config.dataFolder().toAbsolutePath().normalize(),
        sinceStartMillis());
    if (!config.get(ConfigKeys.SCRIPTS_ENABLED)) {
      log.warn(
          "Scripts are disabled (--scripts off, or lua.enabled = false). Messages for queues with"
              + " an on_enqueue script are rejected; restart without this setting to accept them");
    }
    warnOfHeap(config, log);
  }

  /** Warns at the start if the heap is too small for the configured limits. */
  private static void warnOfHeap(Config config, Logger log) {
    long budgets = EngineOptionsMapper.heapBytes(config);
    long heap = Runtime.getRuntime().maxMemory();
    if (budgets > heap / 4 * 3) {
      log.warn(
          "The heap of {} MiB is too small for the configured memory budgets of {} MiB: raise it with"
              + " VEZ_JAVA_OPTS=-Xmx..., or lower memory.message_cache_bytes and memory.request_bytes",
          heap >> 20,
          budgets >> 20);
    }
  }

  /**
   * Milliseconds since the start of this JVM. The process itself may be older if a launcher started
   * it.
   */
  private static long sinceStartMillis() {
    return System.currentTimeMillis() - ManagementFactory.getRuntimeMXBean().getStartTime();
  }
}
