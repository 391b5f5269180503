package dev.vez.systemtests.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Results of all checkers for a test run. */
public final class Verdict {

  /** All checkers. */
  public static final List<Checker> CHECKERS =
      List.of(
          new TotalQueueChecker(),
          new ResurrectionChecker(),
          new LeaseChecker(),
          new AttemptChecker(),
          new TenantOrderChecker());

  private static final int SHOWN_MAX = 10;

  private final History history;
  private final List<Findings> findings;

  private Verdict(History history, List<Findings> findings) {
    this.history = history;
    this.findings = findings;
  }

  /** Checks a run after all clients have stopped. */
  public static Verdict on(History history) {
    Timeline timeline = Timeline.of(history.events());
    return new Verdict(history, CHECKERS.stream().map(checker -> checker.check(timeline)).toList());
  }

  /** Checks a run of the {@link JobWorkload}. */
  static Verdict onJobs(History history) {
    return new Verdict(history, JobChecker.check(history.events()));
  }

  /** Result of each checker. */
  public List<Findings> findings() {
    return findings;
  }

  /** Numbers of checks, for example {@code total queue 1200, leases 310}. */
  public String summary() {
    return findings.stream()
        .map(f -> String.format(Locale.ROOT, "%s %,d", f.checker(), f.judged()))
        .collect(Collectors.joining(", "));
  }

  /**
   * Fails if a guarantee was violated.
   *
   * @param file where to write the history in this case
   * @throws AssertionError with the first violations and the path of the history
   */
  public void assertNothingFound(Path file) {
    List<String> violations =
        findings.stream()
            .flatMap(f -> f.violations().stream().map(text -> f.checker() + ": " + text))
            .toList();
    if (violations.isEmpty()) {
      return;
    }
    history.writeTo(file);
    throw new AssertionError(
        "%d violations; the history is in %s%n%s"
            .formatted(
                violations.size(),
                file,
                violations.stream()
                    .limit(SHOWN_MAX)
                    .collect(Collectors.joining(System.lineSeparator()))));
  }
}
