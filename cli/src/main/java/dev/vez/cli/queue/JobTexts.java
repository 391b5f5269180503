package dev.vez.cli.queue;

import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.BatchCounts;
import dev.vez.protos.vez.v1.Repeat;
import java.time.Duration;

/** Texts for batches and recurring schedules. */
final class JobTexts {

  private JobTexts() {}

  static String rule(Repeat rule) {
    return rule.getCron().isEmpty()
        ? "every " + DurationConverter.text(Duration.ofMillis(rule.getEveryMs()))
        : "at \"%s\" in %s"
            .formatted(
                TerminalText.of(rule.getCron()),
                rule.getZone().isEmpty() ? "UTC" : TerminalText.of(rule.getZone()));
  }

  static String batch(BatchCounts counts, boolean isClosed) {
    return "%s batch (%s)".formatted(isClosed ? "a closed" : "an open", members(counts));
  }

  static String members(BatchCounts counts) {
    return "%d unfinished, %d succeeded, %d failed, %d dropped"
        .formatted(
            counts.getUnfinished(), counts.getSucceeded(), counts.getFailed(), counts.getDropped());
  }

  /** Returns a suffix such as ", 1 batch, 2 schedules". Omits counts of zero. */
  static String counts(long batches, long schedules) {
    return (batches == 0 ? "" : ", " + batches + (batches == 1 ? " batch" : " batches"))
        + (schedules == 0 ? "" : ", " + schedules + (schedules == 1 ? " schedule" : " schedules"));
  }
}
