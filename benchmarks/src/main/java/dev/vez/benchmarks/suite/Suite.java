package dev.vez.benchmarks.suite;

import dev.vez.app.runtime.NettySettings;
import dev.vez.benchmarks.BrokerUnderTest;
import dev.vez.benchmarks.suite.report.Figures;
import dev.vez.benchmarks.suite.report.Measurement;
import dev.vez.benchmarks.suite.report.Progress;
import dev.vez.benchmarks.suite.report.ResultFile;
import dev.vez.benchmarks.suite.report.Table;
import dev.vez.cli.UsageErrors;
import dev.vez.cli.support.BaseCommand;
import dev.vez.engine.BuildVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.logging.LogManager;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code vez bench}: a separate program, because the benchmarks are not part of the server. Runs
 * the requested workloads one after the other.
 */
@Command(
    name = "vez bench",
    sortOptions = false,
    sortSynopsis = false,
    description = "Runs the benchmarks on this machine and prints the results as a table.",
    footer = {
      "",
      "Each group of benchmarks runs against its own server process with a temporary data folder"
          + " and fsync enabled. Run it on an idle machine. Results from different machines are"
          + " not comparable.",
      "",
      "Examples:",
      "  vez bench --list",
      "  vez bench --json today.json --compare yesterday.json",
      "  vez bench --only fairness --only e2e_latency_p50_light",
      "  vez bench --only failover --rounds 30",
      "  vez bench --only elections --minutes 10"
    })
public final class Suite extends BaseCommand {

  /** Exit status after Ctrl-C. */
  private static final int INTERRUPTED = 130;

  private static final int DEPTH_MIN = 100_000;
  private static final int ROUNDS_MAX = 1_000;
  private static final int MINUTES_MAX = 1_000;

  private static final List<Workload> WORKLOADS =
      List.of(
          new DiskFloor(),
          new UnaryCalls(),
          new Streams(),
          new SmallPublishRequests(),
          new SmallPrefetch(),
          new LightLoad(),
          new WarmUp(),
          new Security(),
          new Fairness(),
          new QuietTenants(),
          new HostileTenant(),
          new LuaHook(),
          new TenantField(),
          new Handles(),
          new FeatureCost(),
          new Memory(),
          new Compaction(),
          new TenantCardinality(),
          new LaneCardinality(),
          new ConsumerConcurrency(),
          new Expiry(),
          new DueAtOnce(),
          new BulkActions(),
          new Queues(),
          new Depth(),
          new Backlog(),
          new FailOver(),
          new Cluster(),
          new MultiRaft(),
          new Elections(),
          new Rejoin(),
          DeepCluster.ofMessages(),
          DeepCluster.ofTenants(),
          new Fleet(),
          new Distance(),
          new Comparison(),
          new Peers(),
          new Outbox());

  @Option(
      names = "--only",
      paramLabel = "NAME",
      description = "Run only the group NAME, or benchmarks that begin with NAME; repeatable.")
  private List<String> only = new ArrayList<>();

  @Option(names = "--list", description = "List the benchmarks without running them.")
  private boolean list;

  @Option(
      names = "--depth",
      paramLabel = "N",
      description = "Backlog of the deep-queue benchmarks, 100000 or more (default: 1000000).")
  private int depth = 1_000_000;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds of failover, peers, features and warm_up, 1 to 1000 (default: 5).")
  private int rounds = 5;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description =
          "Minutes of full load during which unexpected elections are counted, 1 to 1000"
              + " (default: 1).")
  private int minutes = 1;

  @Option(names = "--json", paramLabel = "FILE", description = "Write the results to a JSON file.")
  private @Nullable Path json;

  @Option(
      names = "--compare",
      paramLabel = "FILE",
      description = "Compare with the results of an earlier run, written by --json.")
  private @Nullable Path compare;

  @SuppressWarnings("UnusedVariable") // used by picocli
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  private Suite() {}

  /** Runs the command and ends the process with its exit code. */
  public static void main(String[] args) {
    NettySettings.apply();
    // Otherwise, log lines of benchmarks in this process would appear between the results.
    LogManager.getLogManager().reset();
    // Always UTF-8, like the other commands of vez.
    System.exit(
        run(
            new PrintWriter(System.out, true, StandardCharsets.UTF_8),
            new PrintWriter(System.err, true, StandardCharsets.UTF_8),
            args));
  }

  /** Runs the command and returns its exit code. */
  public static int run(PrintWriter out, PrintWriter err, String... args) {
    int code =
        new CommandLine(new Suite())
            .setOut(out)
            .setErr(err)
            .setExpandAtFiles(false)
            .setParameterExceptionHandler(UsageErrors::print)
            .execute(args);
    out.flush();
    err.flush();
    return code;
  }

  @Override
  public Integer call() throws Exception {
    check("--depth", depth, DEPTH_MIN, Integer.MAX_VALUE);
    check("--rounds", rounds, 1, ROUNDS_MAX);
    check("--minutes", minutes, 1, MINUTES_MAX);
    try {
      List<Workload> chosen = chosen(only);
      if (list) {
        list(chosen);
      } else {
        measure(chosen);
      }
      return 0;
    } catch (IllegalArgumentException wrong) {
      throw usageError(String.valueOf(wrong.getMessage()));
    }
  }

  private void check(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw usageError("%s must be from %d to %d, but is %d".formatted(option, min, max, value));
    }
  }

  private void list(List<Workload> chosen) {
    for (Workload workload : chosen) {
      out().println(workload.group());
      workload.names().stream()
          .filter(name -> isWanted(name, only, chosen))
          .forEach(name -> out().println("  " + name));
    }
  }

  private void measure(List<Workload> chosen) throws Exception {
    Map<String, Measurement> earlier = compare == null ? Map.of() : ResultFile.read(compare);
    if (json != null) {
      ResultFile.checkWritable(json);
    }
    Path folder = Files.createTempDirectory("vez-bench");
    Thread onInterrupt = new Thread(() -> abandon(folder), "end benchmark");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    Predicate<String> wanted = name -> isWanted(name, only, chosen);
    Table table = new Table(out(), earlier, !earlier.isEmpty());
    Progress progress = new Progress(err(), isTerminal(), chosen.size());
    Figures figures =
        new Figures(
            measurement -> {
              progress.clear();
              if (wanted.test(measurement.name())) {
                table.print(measurement);
              }
              progress.show();
            });
    try {
      Bench bench = new Bench(folder, depth, rounds, minutes, wanted, progress::note);
      for (Workload workload : chosen) {
        progress.begin(workload.group());
        workload.run(bench, figures);
      }
    } finally {
      progress.clear();
      BrokerUnderTest.delete(folder);
      forget(onInterrupt);
    }
    if (json != null) {
      List<Measurement> kept =
          figures.all().stream().filter(each -> wanted.test(each.name())).toList();
      ResultFile.write(json, BuildVersion.number(), BuildVersion.commit(), kept);
    }
  }

  /** Returns the workloads with at least one requested benchmark. */
  public static List<Workload> chosen(List<String> only) {
    if (only.isEmpty()) {
      return WORKLOADS;
    }
    for (String name : only) {
      if (WORKLOADS.stream().noneMatch(workload -> holds(workload, name))) {
        throw new IllegalArgumentException(
            "Unknown benchmark or group \"" + name + "\"; --list shows all of them");
      }
    }
    return WORKLOADS.stream()
        .filter(workload -> only.stream().anyMatch(name -> holds(workload, name)))
        .toList();
  }

  /**
   * Whether a workload contains a requested name. If the name is that of a group, it does not also
   * match benchmarks that begin with it.
   */
  private static boolean holds(Workload workload, String name) {
    return isGroup(name)
        ? workload.group().equals(name)
        : workload.names().stream().anyMatch(each -> each.startsWith(name));
  }

  private static boolean isGroup(String name) {
    return WORKLOADS.stream().anyMatch(workload -> workload.group().equals(name));
  }

  private static boolean isWanted(String name, List<String> only, List<Workload> chosen) {
    return only.isEmpty()
        || only.stream().filter(each -> !isGroup(each)).anyMatch(name::startsWith)
        || chosen.stream()
            .anyMatch(each -> only.contains(each.group()) && each.names().contains(name));
  }

  /** Called if the run is interrupted by Ctrl-C. Kills all brokers and deletes their data. */
  private static void abandon(Path folder) {
    BrokerUnderTest.endAll();
    try {
      BrokerUnderTest.delete(folder);
    } catch (IOException | UncheckedIOException e) {
      System.err.println("Error: " + folder + " could not be deleted: " + e.getMessage());
    }
    // The clients' shutdown hooks would wait for answers from brokers that are gone.
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().halt(INTERRUPTED);
  }

  private static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException alreadyEnding) {
      // The process is exiting, so the hook runs anyway.
    }
  }
}
