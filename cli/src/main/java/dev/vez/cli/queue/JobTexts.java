package dev.vez.cli.queue;

import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.protos.vez.v1.BatchCounts;
import dev.vez.protos.vez.v1.Repeat;
import java.time.Duration;

/** Texts for unique keys, batches and recurring schedules. */
final class JobTexts {

  private JobTexts() {}

  /** Returns the message ID with which a place begins. */
  static String idOf(String place) {
    return TerminalText.of(place.split("\\.", 2)[0]);
  }

  /** Returns a field of a message's first line; empty without a key. */
  static String key(String uniqueKey) {
    return uniqueKey.isEmpty() ? "" : "  key=" + TerminalText.of(uniqueKey);
  }

  /** Returns the sentence that precedes the question whether to delete messages of a queue. */
  static String deletionWarning(String queue) {
    return Catalogue.isDeadLetterName(queue)
        ? ""
        : "Deleting the follow-up of a batch cancels its members, in any queue. ";
  }

  /** Describes the batch of a follow-up that no longer waits. */
  static String outcome(BatchCounts counts) {
    return members(counts) + "; all succeeded: " + (counts.getAllSucceeded() ? "yes" : "no");
  }

  static String rule(Repeat rule) {
    return times(rule) + part("jitter", rule.getJitterMs()) + part("catch-up", rule.getCatchUpMs());
  }

  private static String part(String name, long millis) {
    return millis == 0 ? "" : ", " + name + " " + DurationConverter.text(Duration.ofMillis(millis));
  }

  private static String times(Repeat rule) {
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

  private static String members(BatchCounts counts) {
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
