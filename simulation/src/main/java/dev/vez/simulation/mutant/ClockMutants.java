package dev.vez.simulation.mutant;

import dev.vez.simulation.audit.Invariant;
import java.util.List;

/** Defects in how log time continues after a restart or a leader change. */
final class ClockMutants {

  private static final String NODE_CLOCK = "dev.vez.engine.group.NodeClock";

  private ClockMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant(
            "clock-step-counted-as-downtime",
            "A restart applies the steps that the wall clock made while the node was running.",
            ClassPatch.bodyOf(NODE_CLOCK, "offsetMillis", code -> code.lconst_0().lreturn())),
        mutant(
            "clock-step-applied-by-new-leader",
            "A new leader advances log time to its own wall clock.",
            ClassPatch.callOf(NODE_CLOCK, "lead", "isKnown", code -> code.pop().iconst_0())),
        mutant(
            "downtime-not-counted",
            "After a restart, log time continues from the last entry.",
            ClassPatch.callOf(NODE_CLOCK, "start", "ifPresent", code -> code.pop2())));
  }

  private static Mutant mutant(String name, String what, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch))
        .foundBy(Invariant.LOG_TIME_KEEPS_PACE);
  }
}
