package dev.vez.simulation;

import dev.vez.simulation.mutant.Broker;
import dev.vez.simulation.mutant.Mutants;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/** Entry point of the command line: replays one seed or explores many. */
public final class Simulate {

  /** Exit code if no invariant was violated. */
  public static final int OK = 0;

  /** Exit code if an invariant was violated. */
  public static final int BROKEN = 1;

  /** Number of failures to shorten, since each takes several runs. */
  private static final int SHORTENED_MAX = 3;

  private static final Path STANDARD_OUTPUT = Path.of("-");

  private final PrintWriter out;
  private final ExplorationProgress progress;
  private final String build;

  /**
   * Writes results and progress to the given objects.
   *
   * @param out receives the results
   * @param progress shows the progress
   * @param build version and commit of the simulated code
   */
  public Simulate(PrintWriter out, ExplorationProgress progress, String build) {
    this.out = out;
    this.progress = progress;
    this.build = build;
  }

  /**
   * Runs the simulation and returns {@link #OK} or {@link #BROKEN}.
   *
   * @throws IllegalArgumentException with a message for the user, if the mutant does not exist
   */
  public int run(SimulateOptions options) {
    Broker broker = options.mutant().<Broker>map(Mutants::named).orElse(Broker.SOUND);
    return options.seed().isPresent()
        ? replay(RunPlan.of(options.seed().getAsLong()), broker, options)
        : explore(broker, options);
  }

  private int replay(RunPlan whole, Broker broker, SimulateOptions options) {
    RunPlan plan =
        options.events().isPresent()
            ? whole.endingFaultsAfter(options.events().getAsLong())
            : whole;
    long start = System.nanoTime();
    RunReport report = broker.run(plan, options.quiet() ? null : out::println);
    Summary summary = new Summary(plan.seed());
    summary.add(report, System.nanoTime() - start);
    finish(summary, _ -> plan, broker, options);
    // Last, so that the hashes of two runs are easy to compare.
    out.printf("trace hash  %016x%n", report.traceHash());
    out.flush();
    return summary.failed() == 0 ? OK : BROKEN;
  }

  private int explore(Broker broker, SimulateOptions options) {
    long nanosMax =
        options.minutes().isPresent()
            ? TimeUnit.MINUTES.toNanos(options.minutes().getAsLong())
            : Long.MAX_VALUE;
    progress.begin(options.seedsMax(), nanosMax);
    Summary summary =
        new Exploration(seed -> broker.run(RunPlan.of(seed)), System::nanoTime, progress::show)
            .explore(
                options.firstSeed().orElse(1),
                options.seedsMax(),
                nanosMax,
                options.threads().orElse(Runtime.getRuntime().availableProcessors()),
                // For a mutant, the first failure is enough.
                options.mutant().isPresent());
    progress.end();
    finish(summary, RunPlan::of, broker, options);
    out.flush();
    return summary.failed() == 0 ? OK : BROKEN;
  }

  private void finish(
      Summary summary, LongFunction<RunPlan> plans, Broker broker, SimulateOptions options) {
    summary.failures().stream()
        .limit(SHORTENED_MAX)
        .forEach(
            failed ->
                summary.shortened(
                    failed.seed(),
                    Shrinking.shorten(broker, plans.apply(failed.seed()), failed)
                        .faultyEventsMax()));
    SummaryText text = new SummaryText(build, options.mutant());
    if (options.json().filter(STANDARD_OUTPUT::equals).isPresent()) {
      out.print(SummaryJson.of(summary, build, options.mutant()));
      return;
    }
    out.print(text.of(summary));
    options.json().ifPresent(file -> write(file, SummaryJson.of(summary, build, options.mutant())));
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot write the summary to " + file, failure);
    }
  }
}
