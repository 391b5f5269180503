package dev.vez.cli.queue;

import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ErrorGroup;
import dev.vez.protos.vez.v1.Estimate;
import dev.vez.protos.vez.v1.Problem;
import dev.vez.protos.vez.v1.ProblemKind;
import dev.vez.protos.vez.v1.Rates;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Texts for problems, rates, estimates and errors. */
final class ActivityTexts {

  private ActivityTexts() {}

  static void print(List<Problem> problems, PrintWriter out) {
    problems.forEach(
        each -> out.println((each.getCritical() ? "Problem: " : "Note: ") + of(each) + "."));
  }

  static String of(Problem problem) {
    return TerminalText.of(problem.getSummary())
        + (problem.getDurationMs() < 1_000
                || problem.getKind() == ProblemKind.PROBLEM_KIND_LONG_RUNNING
                || problem.getKind() == ProblemKind.PROBLEM_KIND_SLOTS_HELD
            ? ""
            : " (for " + duration(problem.getDurationMs()) + ")");
  }

  /** Describes the throughput, and the trend of the backlog if it has one. */
  static String of(Rates rates) {
    String text =
        "Per second: %s published, %s succeeded, %s failed."
            .formatted(
                rate(rates.getPublishedPerSecond()),
                rate(rates.getSucceededPerSecond()),
                rate(rates.getFailedPerSecond()));
    double change = rates.getBacklogChangePerSecond();
    if (rates.hasEmptyIn()) {
      return text + " The backlog will be empty in " + of(rates.getEmptyIn()) + ".";
    }
    return change > 0 ? text + " The backlog is growing by " + rate(change) + " per second." : text;
  }

  static String of(Estimate estimate) {
    String earliest = duration(estimate.getEarliestMs());
    String latest = duration(estimate.getLatestMs());
    return earliest.equals(latest) ? "about " + latest : earliest + " to " + latest;
  }

  static String rate(double perSecond) {
    return perSecond == 0
        ? "0"
        : String.format(Locale.ROOT, perSecond < 10 ? "%.2f" : "%.0f", perSecond);
  }

  static void printErrors(List<ErrorGroup> errors, PrintWriter out) {
    for (ErrorGroup group : errors) {
      out.println(
          "Error (%d in %s, last %s ago): %s"
              .formatted(
                  group.getCount(),
                  duration(group.getFirstAgoMs()),
                  duration(group.getLastAgoMs()),
                  TerminalText.of(group.getExample())));
    }
  }

  static String duration(long millis) {
    return WaitTexts.duration(Duration.ofMillis(millis));
  }
}
