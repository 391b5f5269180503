package dev.vez.systemtests.harness;

/**
 * Checks the history of a test run. Checkers must be sound: they report nothing for a correct
 * broker, whatever delays, crashes and schedules occur. The description of each checker explains
 * why a correct broker cannot cause the violations that it reports.
 */
@FunctionalInterface
public interface Checker {

  /** Checks a run after all clients have stopped. */
  Findings check(Timeline timeline);
}
