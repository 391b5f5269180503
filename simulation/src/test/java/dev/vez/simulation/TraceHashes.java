package dev.vez.simulation;

import java.util.List;
import java.util.stream.Stream;

/** Prints the trace hash of each seed. */
final class TraceHashes {

  private TraceHashes() {}

  /** Expects the seeds, separated by commas. */
  @SuppressWarnings("SystemOut") // Printing is the purpose of this program.
  public static void main(String[] arguments) {
    of(Stream.of(arguments[0].split(",", -1)).map(Long::valueOf).toList())
        .forEach(System.out::println);
  }

  static List<String> of(List<Long> seeds) {
    return seeds.parallelStream()
        .map(seed -> Long.toHexString(Simulation.run(seed).traceHash()))
        .toList();
  }
}
