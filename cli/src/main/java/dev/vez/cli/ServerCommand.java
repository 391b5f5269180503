package dev.vez.cli;

import dev.vez.adapters.rocksdb.folder.StoreFolders;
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
import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.OnOff;
import dev.vez.engine.BuildVersion;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
      "Without --config, reads ./vez.toml or, failing that, /etc/vez/vez.toml if it exists.",
      "Every key can also be set with an environment variable, such as VEZ_SERVER_LISTEN_ADDR.",
      "",
      "Examples:",
      "  vez server --data-dir data --set server.listen_addr=127.0.0.1:5555",
      "  vez server --temporary"
    })
public final class ServerCommand extends BaseCommand {

  @Option(names = "--config", paramLabel = "FILE", description = "Configuration file (TOML).")
  private @Nullable Path configFile;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data folder (default: VEZ_DATA_DIR, otherwise data).")
  private @Nullable Path dataFolder;

  @Option(
      names = "--temporary",
      description =
          "For tests: listen on free ports, print their addresses, and delete all data when"
              + " this process or its parent exits. Ignores configuration files and environment"
              + " variables.")
  private boolean temporary;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Set a configuration key; repeatable.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--insecure",
      description =
          "Allow other machines to use the broker without an API key. Use only on trusted"
              + " networks.")
  private boolean insecure;

  @Option(
      names = "--scripts",
      paramLabel = "on|off",
      description =
          "off: do not run scripts. For emergencies: messages for queues with an on_enqueue"
              + " script are rejected; everything else works.")
  private @Nullable OnOff scripts;

  @Override
  public Integer call() throws InterruptedException {
    if (temporary) {
      return runTemporary();
    }
    return run(
        new ConfigSources(
            allSettings(),
            Optional.ofNullable(dataFolder),
            System.getenv(),
            Optional.ofNullable(configFile),
            ConfigSources.DEFAULT_FILES),
        ServerCommand::serve);
  }

  private int runTemporary() throws InterruptedException {
    if (configFile != null || dataFolder != null) {
      throw usageError("--temporary cannot be combined with --config or --data-dir; use --set");
    }
    List<String> all = new ArrayList<>(TemporaryServer.SETTINGS);
    all.addAll(allSettings());
    try (TemporaryServer server = new TemporaryServer()) {
      Path folder = Files.createTempDirectory("vez-temporary-");
      try {
        return run(
            ConfigSources.withoutFile(all, Optional.of(folder), Map.of()),
            config -> server.serve(config, out()));
      } finally {
        StoreFolders.deleteAll(folder);
      }
    } catch (IOException e) {
      throw new CommandFailure("cannot create or delete the temporary data folder: " + e, e);
    }
  }

  /** Runs a server until it has stopped. */
  private interface Serving {
    void serve(Config config) throws InterruptedException;
  }

  private int run(ConfigSources sources, Serving serving) throws InterruptedException {
    return switch (ConfigLoader.load(sources)) {
      case ConfigResult.Invalid(List<ConfigProblem> problems) -> {
        problems.forEach(this::printProblem);
        yield 1;
      }
      case ConfigResult.Loaded(Config config) -> {
        Logger log = LoggerFactory.getLogger(ServerCommand.class);
        Logs.start(config.get(ConfigKeys.LOG_LEVEL), config.get(ConfigKeys.LOG_FORMAT));
        try {
          serving.serve(config);
          yield 0;
        } catch (StartFailure failure) {
          log.debug("Server failed to start", failure);
          if (config.get(ConfigKeys.LOG_FORMAT) != LogFormat.JSON) {
            throw new CommandFailure(String.valueOf(failure.getMessage()), failure);
          }
          // Log collectors expect an object on every line.
          log.error("{}", failure.getMessage());
          yield 1;
        }
      }
    };
  }

  /** Dedicated options come last, so that they override {@code --set}. */
  private List<String> allSettings() {
    List<String> all = new ArrayList<>(settings);
    if (scripts != null) {
      all.add(ConfigKeys.SCRIPTS_ENABLED.name() + "=" + (scripts == OnOff.ON));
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
    VezServer server = VezServer.start(config);
    Runnable stop =
        () -> {
          log.info("Stopping");
          server.close();
          log.info("Stopped");
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop, "stop"));
    report(config, server, log);
    server.awaitClosed();
  }

  private static void report(Config config, VezServer server, Logger log) {
    log.info(
        "{} listens on {}, keeps its data in {}, started in {} ms",
        BuildVersion.text(),
        new HostAndPort(config.listenAddress().host(), server.port()),
        config.dataFolder().toAbsolutePath().normalize(),
        sinceStartMillis());
    server.consoleUrl().ifPresent(url -> log.info("The web console is at {}", url));
    if (!config.get(ConfigKeys.SCRIPTS_ENABLED)) {
      log.warn(
          "Scripts are disabled (--scripts off, or lua.enabled = false). Messages for queues with"
              + " an on_enqueue script are rejected; restart without this setting to accept them");
    }
    warnOfHeap(config, log);
  }

  /** Warns at startup if the heap is too small for the configured limits. */
  private static void warnOfHeap(Config config, Logger log) {
    long budgets = EngineOptionsMapper.heapBytes(config);
    long heap = Runtime.getRuntime().maxMemory();
    if (budgets > heap / 4 * 3) {
      log.warn(
          "The heap of {} MiB is too small for the configured memory budgets of {} MiB:"
              + " raise the heap size with VEZ_JAVA_OPTS=-Xmx..., or lower"
              + " memory.message_cache_bytes and memory.request_bytes",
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
