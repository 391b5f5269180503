package dev.vez.simulation;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Command-line options.
 *
 * @param seed the seed to replay; if absent, seeds are explored
 * @param events number of events after which faults end in a replay
 * @param quiet whether a replay prints no trace
 * @param firstSeed first seed of an exploration
 * @param seeds maximum number of seeds
 * @param minutes time after which no further run starts
 * @param threads number of concurrent runs
 * @param mutant name of the mutant to run instead of the real broker
 * @param json file for a JSON summary, {@code -} for standard output
 */
public record SimulateOptions(
    OptionalLong seed,
    OptionalLong events,
    boolean quiet,
    OptionalLong firstSeed,
    OptionalLong seeds,
    OptionalLong minutes,
    OptionalInt threads,
    Optional<String> mutant,
    Optional<Path> json) {

  /** Number of seeds to explore if neither a number nor a time is given. */
  public static final long SEEDS_DEFAULT = 1_000;

  private static final int THREADS_MAX = 1_024;

  /**
   * Validates the combination of options.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public SimulateOptions {
    boolean explores =
        seeds.isPresent() || minutes.isPresent() || firstSeed.isPresent() || threads.isPresent();
    if (seed.isPresent() && explores) {
      throw new IllegalArgumentException(
          "--seed replays one run and cannot be combined with --seeds, --first-seed, --minutes or"
              + " --threads");
    }
    if (seed.isEmpty() && (events.isPresent() || quiet)) {
      throw new IllegalArgumentException("--events and --quiet require --seed");
    }
    requirePositive("--seeds", seeds.orElse(1));
    requirePositive("--minutes", minutes.orElse(1));
    requirePositive("--threads", threads.orElse(1));
    if (threads.orElse(1) > THREADS_MAX) {
      throw new IllegalArgumentException(
          "--threads must be at most " + THREADS_MAX + ", but is " + threads.getAsInt());
    }
    if (events.orElse(0) < 0) {
      throw new IllegalArgumentException(
          "--events must be at least 0, but is " + events.getAsLong());
    }
  }

  long seedsMax() {
    return seeds.orElse(minutes.isPresent() ? Long.MAX_VALUE : SEEDS_DEFAULT);
  }

  private static void requirePositive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " must be at least 1, but is " + value);
    }
  }
}
