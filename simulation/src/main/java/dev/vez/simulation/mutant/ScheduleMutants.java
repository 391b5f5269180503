package dev.vez.simulation.mutant;

import static dev.vez.simulation.mutant.ClassPatch.returning;
import static java.lang.constant.ConstantDescs.CD_long;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.constant.ClassDesc;
import java.util.List;

/** Defects in recurring schedules and kept outcomes. */
final class ScheduleMutants {

  private static final String SCHEDULES = "queue.lifecycle.Schedules";
  private static final ClassDesc FLOW = ClassPatch.domain("queue.state.Flow");

  private ScheduleMutants() {}

  static List<Mutant> all() {
    return List.of(
        ofSchedules(
            "schedule-runs-twice",
            "The leader is asked again after a millisecond, and each answer starts a run.",
            ClassPatch.constant(SCHEDULES, "ask", 10_000_000, 1_000),
            returning(SCHEDULES, "hasSameTime", true)),
        ofSchedules(
            "schedule-runs-old-version",
            "An answer for a schedule that was replaced meanwhile starts a run.",
            returning(SCHEDULES, "hasSameId", true)),
        ofSchedules(
            "deployment-postpones-schedule",
            "Publishing a schedule again restarts its interval.",
            returning(SCHEDULES, "hasSameRule", false)),
        ofSchedules(
            "runs-overlap",
            "A schedule starts a run while the previous one has not ended.",
            returning(SCHEDULES, "isRunning", false)),
        ofSchedules(
            "cancelled-schedule-runs",
            "A schedule starts a run while its tenant is being cancelled.",
            returning("queue.lifecycle.WaitingMessage", "isCancelledWithTenant", false)),
        ofSchedules(
            "timer-misses-new-rows",
            "The timer of a tenant ignores the rows that the current log entry has written.",
            ClassPatch.body(
                "queue.state.Flow",
                "setDelayedFromMicros",
                code ->
                    code.aload(0).lload(1).putfield(FLOW, "delayedFromMicros", CD_long).return_())),
        new Mutant(
                "jitter-before-upgrade",
                "An upgraded leader accepts jitter while other nodes cannot read it.",
                "",
                new PatchedBroker(
                    ClassPatch.bodyOf(
                        "dev.vez.engine.messaging.ScheduleTimes",
                        "isEnabled",
                        code -> code.iconst_1().ireturn())))
            .foundBy(Invariant.READABLE_BY_OLD_NODES)
            .needing(Feature.SCHEDULES, Feature.JITTER),
        ofSchedules(
                "new-rule-drops-jittered-run",
                "A new rule drops the run that only its jitter still delays.",
                returning(SCHEDULES, "isHeldByJitter", false))
            .needing(Feature.SCHEDULES, Feature.JITTER),
        ofResults(
            "old-lease-writes-result",
            "A job that was replaced while it ran writes its progress and result under the key.",
            returning("queue.lifecycle.Results", "isNewest", true)),
        ofResults(
            "late-ack-loses-result",
            "An ack that arrives after its lease has expired stores no result.",
            ClassPatch.body(
                "command.AckReturnedMessage", "with", code -> code.aload(0).areturn())));
  }

  private static Mutant ofSchedules(String name, String what, ClassPatch... patches) {
    return new Mutant(name, what, "", new PatchedBroker(patches))
        .foundBy(Invariant.SCHEDULES_ON_TIME)
        .needing(Feature.SCHEDULES);
  }

  private static Mutant ofResults(String name, String what, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch))
        .foundBy(Invariant.OUTCOME_KEPT)
        .needing(Feature.RESULTS);
  }
}
