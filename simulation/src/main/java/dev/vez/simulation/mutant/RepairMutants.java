package dev.vez.simulation.mutant;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.classfile.CodeBuilder;
import java.util.List;

/** Defects in bulk retries, declared schedules, and the repairs of batches and schedules. */
final class RepairMutants {

  private static final String WAITING = "queue.lifecycle.WaitingMessages";
  private static final String SCHEDULES = "queue.lifecycle.Schedules";

  private RepairMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant(
            "retry-starts-scheduled-jobs",
            "A bulk retry also ends the delays of messages that have not failed.",
            Invariant.DELAY_KEPT,
            Feature.RESULTS,
            ClassPatch.call(WAITING, "awaitsRetry", "attempts", code -> code.pop().iconst_1())),
        mutant(
            "retry-leaves-jobs",
            "A bulk retry counts its messages, but leaves them delayed.",
            Invariant.DELAY_KEPT,
            Feature.RESULTS,
            ClassPatch.body(WAITING, "endDelay", CodeBuilder::return_)),
        mutant(
            "deployment-resumes-schedule",
            "Publishing a paused schedule again resumes it.",
            Invariant.SCHEDULES_ON_TIME,
            Feature.SCHEDULES,
            ClassPatch.call(SCHEDULES, "publish", "isPaused", code -> code.pop().iconst_0())),
        mutant(
            "undeclared-schedule-remains",
            "A schedule that is no longer declared keeps running.",
            Invariant.SCHEDULES_ON_TIME,
            Feature.SCHEDULES,
            ClassPatch.returning(SCHEDULES, "cancel", false)),
        mutant(
            "deleted-batch-runs",
            "The members of a cancelled batch run once it is deleted.",
            Invariant.CANCELLED_BATCH_ENDS,
            Feature.BATCHES,
            ClassPatch.returning("queue.lifecycle.BatchMembers", "hasTombstone", false)));
  }

  private static Mutant mutant(
      String name, String what, Invariant invariant, Feature feature, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch))
        .foundBy(invariant)
        .needing(Feature.REPAIRS, feature);
  }
}
