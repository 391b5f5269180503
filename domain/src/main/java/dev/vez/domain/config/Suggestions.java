package dev.vez.domain.config;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Suggests corrections for mistyped names. */
public final class Suggestions {

  private Suggestions() {}

  /**
   * Returns the candidate most similar to {@code word}. Empty if none is close enough to be a typo.
   */
  public static Optional<String> nearest(String word, List<String> candidates) {
    int limit = Math.max(2, word.length() / 4);
    return candidates.stream()
        .filter(candidate -> distance(word, candidate) <= limit)
        .min(Comparator.comparingInt(candidate -> distance(word, candidate)));
  }

  /** Levenshtein distance: number of inserted, deleted and replaced characters. */
  private static int distance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int column = 0; column <= to.length(); column++) {
      row[column] = column;
    }
    for (int line = 1; line <= from.length(); line++) {
      int diagonal = row[0];
      row[0] = line;
      for (int column = 1; column <= to.length(); column++) {
        int replaced = diagonal + (from.charAt(line - 1) == to.charAt(column - 1) ? 0 : 1);
        diagonal = row[column];
        row[column] = Math.min(replaced, 1 + Math.min(row[column], row[column - 1]));
      }
    }
    return row[to.length()];
  }
}
