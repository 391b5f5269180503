package dev.vez.simulation;

import dev.vez.engine.BuildVersion;
import java.io.Console;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code vez simulate}: a separate program, because the simulation is not part of the server. */
@Command(
    name = "vez simulate",
    sortOptions = false,
    sortSynopsis = false,
    description =
        "Simulates the broker in virtual time, injects faults, and checks every guarantee.",
    footer = {
      "",
      "Each run derives its workload and faults from a seed. The same seed on the same build"
          + " always produces an identical run. The exit code is 1 if a guarantee was"
          + " violated.",
      "",
      "Examples:",
      "  vez simulate --seeds 1000",
      "  vez simulate --minutes 10 --first-seed 5000 --json summary.json",
      "  vez simulate --seed 42"
    })
public final class SimulateCommand implements Callable<Integer> {

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--seed",
      paramLabel = "SEED",
      description = "Replay a single run: print its trace, and a hash of the trace at the end.")
  private @Nullable Long seed;

  @Option(
      names = "--events",
      paramLabel = "N",
      description = "In a replay, stop injecting faults after N events.")
  private @Nullable Long events;

  @Option(names = "--quiet", description = "In a replay, do not print the trace.")
  private boolean quiet;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Number of runs (default: " + SimulateOptions.SEEDS_DEFAULT + ").")
  private @Nullable Long seeds;

  @Option(
      names = "--first-seed",
      paramLabel = "SEED",
      description = "Seed of the first run (default: 1).")
  private @Nullable Long firstSeed;

  @Option(names = "--minutes", paramLabel = "M", description = "Run for M minutes.")
  private @Nullable Long minutes;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of parallel runs (default: one per processor).")
  private @Nullable Integer threads;

  @Option(
      names = "--mutant",
      paramLabel = "NAME",
      description = "Run a broker with a deliberate bug until a check detects it.")
  private @Nullable String mutant;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write a summary as JSON, '-' for standard output.")
  private @Nullable Path json;

  @SuppressWarnings("UnusedVariable") // used by picocli
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  private SimulateCommand() {}

  /** Runs the command and ends the process with its exit code. */
  public static void main(String[] args) {
    // Always UTF-8, like the other commands of vez.
    int code =
        run(
            new PrintWriter(System.out, true, StandardCharsets.UTF_8),
            new PrintWriter(System.err, true, StandardCharsets.UTF_8),
            args);
    System.exit(code);
  }

  /** Runs the command and returns its exit code. */
  static int run(PrintWriter out, PrintWriter err, String... args) {
    int code =
        new CommandLine(new SimulateCommand())
            .setOut(out)
            .setErr(err)
            .setExpandAtFiles(false)
            .setParameterExceptionHandler(SimulateCommand::reject)
            .execute(args);
    out.flush();
    err.flush();
    return code;
  }

  @Override
  public Integer call() {
    CommandSpec command = spec;
    if (command == null) {
      throw new IllegalStateException("Used before the command line was parsed");
    }
    CommandLine line = command.commandLine();
    try {
      return new Simulate(
              line.getOut(),
              new ExplorationProgress(line.getErr(), isTerminal()),
              BuildVersion.text())
          .run(options());
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(line, String.valueOf(wrong.getMessage()), wrong);
    }
  }

  private SimulateOptions options() {
    return new SimulateOptions(
        number(seed),
        number(events),
        quiet,
        number(firstSeed),
        number(seeds),
        number(minutes),
        threads == null ? OptionalInt.empty() : OptionalInt.of(threads),
        Optional.ofNullable(mutant),
        Optional.ofNullable(json));
  }

  private static OptionalLong number(@Nullable Long value) {
    return value == null ? OptionalLong.empty() : OptionalLong.of(value);
  }

  private static int reject(ParameterException failure, String... args) {
    PrintWriter err = failure.getCommandLine().getErr();
    err.println("Error: " + textOf(failure));
    err.println("Run 'vez simulate --help' for usage.");
    return 2;
  }

  private static String textOf(ParameterException failure) {
    if (failure instanceof UnmatchedArgumentException unmatched) {
      String word = unmatched.getUnmatched().getFirst();
      return unmatched.isUnknownOption()
          ? "Unknown option '" + word + "'" + suggestion(unmatched.getSuggestions())
          : "Unexpected argument '" + word + "'; quote text that contains spaces";
    }
    return String.valueOf(failure.getMessage())
        .replaceFirst("is not an? (int|long)$", "is not a whole number");
  }

  private static String suggestion(List<String> nearest) {
    return nearest.isEmpty() ? "" : "; did you mean " + nearest.getFirst() + "?";
  }

  private static boolean isTerminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent()
        && !"dumb".equals(System.getenv("TERM"));
  }
}
