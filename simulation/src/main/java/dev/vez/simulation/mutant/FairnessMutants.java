package dev.vez.simulation.mutant;

import dev.vez.simulation.audit.Invariant;
import java.util.List;

/** Brokers that lose the state of the fair scheduler. */
final class FairnessMutants {

  private FairnessMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "deficits-forgotten-by-new-leader",
                "A leader change or restart resets all deficits.",
                "Temporal",
                PatchedBroker.atTakeOver("forgetDeficits"))
            .foundBy(Invariant.FAIRNESS_BOUND),
        new Mutant(
                "turns-forgotten-by-new-leader",
                "A leader change or restart sorts the active tenants by name.",
                "Temporal",
                PatchedBroker.atTakeOver("forgetTurns"))
            .foundBy(Invariant.FAIRNESS_BOUND));
  }
}
