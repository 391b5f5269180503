package dev.vez.systemtests.harness;

import java.util.List;

/**
 * Result of a checker.
 *
 * @param checker name of the checker
 * @param violations certain violations of guarantees, each with the message and the times
 * @param judged number of checks; a checker without any proves nothing
 */
public record Findings(String checker, List<String> violations, long judged) {

  public Findings {
    violations = List.copyOf(violations);
  }
}
