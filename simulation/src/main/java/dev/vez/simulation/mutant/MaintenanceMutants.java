package dev.vez.simulation.mutant;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Defects in the repair of live queues, and in the restore of lost ones. */
final class MaintenanceMutants {

  private MaintenanceMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "purge-takes-all",
                "A purge also removes messages that are too young, or that arrive later.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.sweep.Sweeps", "concerns", code -> code.iconst_1().ireturn())))
            .foundBy(Invariant.NO_ACCEPTED_MESSAGE_LOST),
        new Mutant(
                "purge-leaves-messages",
                "A purge finishes without removing any message.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.sweep.Sweeps", "concerns", code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.PURGE_EXACT),
        erasing(
                "erasure-leaves-keys",
                "An erasure leaves the tenant's idempotency keys.",
                ClassPatch.body(
                    "queue.Erasures", "eraseKeys", code -> code.aconst_null().areturn()))
            .foundBy(Invariant.ERASURE_COMPLETE),
        erasing(
                "erasure-ignores-scripts",
                "An erasure misses messages for which a script has chosen another tenant.",
                ClassPatch.body(
                    "message.Ownership", "requestedTenant", code -> code.ldc("").areturn()))
            .foundBy(Invariant.ERASURE_COMPLETE),
        erasing(
                "erasure-takes-all",
                "An erasure also removes the messages of other tenants.",
                ClassPatch.returning("queue.state.Erasing", "owns", true))
            .foundBy(Invariant.NO_ACCEPTED_MESSAGE_LOST),
        new Mutant(
            "leases-restored",
            "After the restore of a backup, the leases of the lost broker are still valid.",
            "",
            new PatchedBroker(
                ClassPatch.bodyOf(
                    "dev.vez.engine.standalone.RestoredState",
                    "releaseLeases",
                    code ->
                        code.invokestatic(
                                ConstantDescs.CD_List,
                                "of",
                                MethodTypeDesc.of(ConstantDescs.CD_List),
                                /* isInterface= */ true)
                            .areturn()))));
  }

  private static Mutant erasing(String name, String what, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch)).needing(Feature.ERASURES);
  }
}
