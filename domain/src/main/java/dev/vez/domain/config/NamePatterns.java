package dev.vez.domain.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * Selects queues and shared limits. A pattern is a name, or a prefix followed by {@code *}.
 *
 * @param queues patterns of queue names, without {@code .dlq}
 * @param limits patterns of shared limits
 */
public record NamePatterns(List<String> queues, List<String> limits) {

  /** Maximum number of patterns of a group. */
  public static final int SIZE_MAX = 64;

  public NamePatterns {
    queues = List.copyOf(queues);
    limits = List.copyOf(limits);
  }

  /** Returns patterns that select only queues. */
  public static NamePatterns ofQueues(String... queues) {
    return new NamePatterns(List.of(queues), List.of());
  }

  public int size() {
    return queues.size() + limits.size();
  }

  /** Returns these patterns, followed by the others that they do not contain. */
  public NamePatterns with(NamePatterns more) {
    return new NamePatterns(
        Stream.concat(queues.stream(), more.queues.stream()).distinct().toList(),
        Stream.concat(limits.stream(), more.limits.stream()).distinct().toList());
  }

  /** Whether any name matches both these patterns and the others. */
  public boolean overlaps(NamePatterns other) {
    return overlap(queues, other.queues) || overlap(limits, other.limits);
  }

  private static boolean overlap(List<String> some, List<String> others) {
    return some.stream().anyMatch(each -> covers(others, each))
        || others.stream().anyMatch(each -> covers(some, each));
  }

  /** Whether one of the patterns matches a name, or all names of another pattern. */
  public static boolean covers(List<String> patterns, String name) {
    for (String pattern : patterns) {
      if (pattern.endsWith("*")
          ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
          : name.equals(pattern)) {
        return true;
      }
    }
    return false;
  }
}
