package dev.vez.ports.runtime;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Selects the subset of a slow test's cases that runs with the tag {@code long}; all cases run with
 * the tag {@code soak}. {@code -Dvez.rotation=N} selects the subset. CI derives N from the commit,
 * so a repeated build runs the same cases.
 */
public final class Rotation {

  private static final int NUMBER = Integer.getInteger("vez.rotation", 0);

  private Rotation() {}

  /** Returns and prints one of the variants, which must not be empty. */
  public static <T> T choose(List<T> variants) {
    return part("variants", variants, variants.size()).getFirst();
  }

  /**
   * Returns and prints one of several parts of the cases.
   *
   * @param what names the cases in the output
   * @param parts from 1 to the number of cases
   */
  @SuppressWarnings("SystemOut") // Prints the flag that reproduces a failed build.
  public static <T> List<T> part(String what, List<T> cases, int parts) {
    List<T> part =
        IntStream.range(0, cases.size())
            .filter(i -> i % parts == Math.floorMod(NUMBER, parts))
            .mapToObj(cases::get)
            .toList();
    System.out.printf(
        "-Dvez.rotation=%d runs %d of %d %s: %s%n", NUMBER, part.size(), cases.size(), what, part);
    return part;
  }
}
