package dev.vez.cli.script;

import dev.vez.adapters.luaj.ScriptTrial;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigLoader;
import dev.vez.app.config.ConfigProblem;
import dev.vez.app.config.ConfigResult;
import dev.vez.app.config.ConfigSources;
import dev.vez.app.runtime.SplittableRandomSource;
import dev.vez.app.server.EngineOptionsMapper;
import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.FileReadFailure;
import dev.vez.ports.hooks.ScriptConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of the {@code vez script} subcommands. */
abstract class ScriptSubcommand extends BaseCommand {

  @Parameters(paramLabel = "FILE", description = "Lua 5.2 script.")
  private Path file = Path.of("");

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "Server configuration key, for example%nlua.default_timeout_ms=20;" + " repeatable.")
  private List<String> settings = new ArrayList<>();

  final String fileName() {
    return file.toString();
  }

  /** Prints warnings, and returns the exit status: 1 if there are any. */
  final int report(List<String> warnings) {
    out().flush();
    warnings.forEach(each -> note("Warning: " + fileName() + ": " + each));
    return warnings.isEmpty() ? 0 : 1;
  }

  final String source() {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw FileReadFailure.failure("the script " + file, e);
    }
  }

  /**
   * Uses the same compiler, sandbox and limits as a server with the default configuration and
   * {@code --set}.
   */
  final ScriptTrial trial(ScriptConfig runtimeConfig) {
    Config config =
        switch (ConfigLoader.load(
            ConfigSources.withoutFile(settings, Optional.empty(), Map.of()))) {
          case ConfigResult.Loaded(Config loaded) -> loaded;
          case ConfigResult.Invalid(List<ConfigProblem> problems) ->
              throw usageError(
                  problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("; ")));
        };
    return new ScriptTrial(
        EngineOptionsMapper.scriptLimits(config), runtimeConfig, new SplittableRandomSource());
  }
}
