package dev.vez.cli.queue;

import dev.vez.cli.support.DurationConverter;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.BatchCounts;
import dev.vez.protos.vez.v1.Repeat;
import java.time.Duration;

/** Texts for unique keys, batches and recurring schedules. */
final class JobTexts {

  static final String ID_ADVICE =
      "Note: an ID finds a message only if it is also the message's key, which excludes"
          + " messages that were published in bulk, or with a unique or idempotency key."
          + " --tenant must match too.";

  private JobTexts() {}

  /** Returns the message ID with which a place begins. */
  static String idOf(String place) {
    return TerminalText.of(place.split("\\.", 2)[0]);
  }

  static boolean looksLikeId(String key) {
    return key.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  }

  /** Returns a field of a message's first line; empty if the key would only repeat the ID. */
  static String key(String uniqueKey, String id) {
    return uniqueKey.isEmpty() || uniqueKey.equals(id) ? "" : "  key=" + TerminalText.of(uniqueKey);
  }

  static String cancelling(BatchCounts counts) {
    return "cancelling its batch (%s)".formatted(members(counts));
  }

  /** Describes the batch of a follow-up that no longer waits. */
  static String outcome(BatchCounts counts) {
    return members(counts) + "; all succeeded: " + (counts.getAllSucceeded() ? "yes" : "no");
  }

  static String rule(Repeat rule) {
    return rule.getJitterMs() == 0
        ? times(rule)
        : times(rule) + ", jitter " + DurationConverter.text(Duration.ofMillis(rule.getJitterMs()));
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
