package dev.vez.simulation;

import java.util.ArrayDeque;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Runs many seeds, several at a time. Each run is an isolated simulation on one thread. Results are
 * added up in the order of the seeds.
 */
public final class Exploration {

  /**
   * Limit of started runs without a counted result, per thread, so that one long run does not block
   * the others.
   */
  private static final int RUNS_AHEAD = 8;

  private final LongFunction<RunReport> run;
  private final LongSupplier nanoTime;
  private final Consumer<Summary> progress;

  /**
   * Uses the given functions for each run.
   *
   * @param run runs one seed, on any thread
   * @param nanoTime real time in nanoseconds
   * @param progress called after every run, on the caller's thread
   */
  public Exploration(
      LongFunction<RunReport> run, LongSupplier nanoTime, Consumer<Summary> progress) {
    this.run = run;
    this.nanoTime = nanoTime;
    this.progress = progress;
  }

  /**
   * Runs seeds until a limit is reached.
   *
   * @param firstSeed the first seed; the others follow in steps of 1
   * @param runsMax maximum number of runs
   * @param nanosMax real time after which no further run starts
   * @param threads number of concurrent runs, 1 or greater
   * @param untilFailure whether to stop after the first run that violates an invariant
   */
  public Summary explore(
      long firstSeed, long runsMax, long nanosMax, int threads, boolean untilFailure) {
    long start = nanoTime.getAsLong();
    Summary summary = new Summary(firstSeed);
    ArrayDeque<Future<RunReport>> begun = new ArrayDeque<>();
    try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
      try {
        for (long i = 0; i < runsMax && nanoTime.getAsLong() - start < nanosMax; i++) {
          if (untilFailure && summary.failed() > 0) {
            break;
          }
          long seed = firstSeed + i;
          begun.add(executor.submit(() -> run.apply(seed)));
          if (begun.size() >= threads * RUNS_AHEAD) {
            add(begun.remove(), summary, start);
          }
        }
        while (!begun.isEmpty()) {
          add(begun.remove(), summary, start);
        }
      } finally {
        executor.shutdownNow();
      }
    }
    return summary;
  }

  private void add(Future<RunReport> next, Summary summary, long start) {
    try {
      summary.add(next.get(), nanoTime.getAsLong() - start);
    } catch (ExecutionException failure) {
      throw new CompletionException(
          "A simulation run failed with an exception", failure.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for the runs", interrupted);
    }
    progress.accept(summary);
  }
}
