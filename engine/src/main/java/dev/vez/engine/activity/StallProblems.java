package dev.vez.engine.activity;

import static dev.vez.engine.activity.QueueAssessment.counted;

import dev.vez.domain.queue.stats.Stall;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.Problem.Kind;

/** Describes stalls as problems. */
final class StallProblems {
  private StallProblems() {}

  static Problem of(Stall stall) {
    long count = stall.count();
    return switch (stall.kind()) {
      case BATCH ->
          ofKey(
              stall,
              Kind.BATCH_STALLED,
              "batch",
              count == 0
                  ? "was never closed"
                  : "has stalled with "
                      + counted(count, "unfinished member", "unfinished members"));
      case SKIPPING_SCHEDULE ->
          ofKey(
              stall, Kind.SCHEDULE_SKIPPING, "schedule", "has skipped " + count + " runs in a row");
      case OVERDUE_SCHEDULE ->
          ofKey(stall, Kind.SCHEDULE_OVERDUE, "schedule", "cannot start its run");
      case HEAD_OF_LINE -> blocked(stall);
    };
  }

  private static Problem ofKey(Stall stall, Kind kind, String noun, String predicate) {
    String tenant = ScopedKey.tenantOf(stall.name());
    String key = ScopedKey.keyOf(stall.name());
    String summary =
        "The " + noun + " " + key + (tenant.isEmpty() ? "" : " of " + tenant) + " " + predicate;
    return new Problem(kind, true, summary, tenant, "", stall.millis(), "", key);
  }

  private static Problem blocked(Stall stall) {
    String lane = stall.name();
    String summary =
        (lane.isEmpty() ? "" : "The lane " + lane + " of ")
            + stall.tenant()
            + " is blocked by a message "
            + (stall.count() == 0
                ? "that was declined or has lost its worker"
                : "with " + counted(stall.count(), "failed attempt", "failed attempts"));
    return new Problem(Kind.BLOCKED, true, summary, stall.tenant(), "", stall.millis(), lane, "");
  }
}
