package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_long;

import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.simulation.audit.Invariant;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.Consumer;

/** Defects in concurrency limits. */
final class ConcurrencyMutants {

  private static final ClassDesc FLOW = ClassPatch.domain("queue.state.Flow");
  private static final ClassDesc LIMITS = ClassPatch.domain("queue.state.TenantLimits");

  private ConcurrencyMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "one-lease-too-many",
                "A tenant may exceed its concurrency limit by one.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.state.TenantLimits",
                        "isAtConcurrencyLimit",
                        ConcurrencyMutants::isAboveLimit)))
            .foundBy(Invariant.CONCURRENCY_NEVER_EXCEEDED),
        new Mutant(
                "concurrency-forgotten-by-restart",
                "A restart or a snapshot removes the settings of tenants.",
                "",
                Patches.store(
                    store ->
                        new ForwardingStore(store) {
                          @Override
                          public void scan(
                              RecordKey.Type type, Consumer<? super StateRecord> visitor) {
                            if (type != RecordKey.Type.TENANT_SETTINGS) {
                              store.scan(type, visitor);
                            }
                          }
                        }))
            .foundBy(Invariant.CONCURRENCY_NEVER_EXCEEDED),
        new Mutant(
                "parked-flow-not-released",
                "A tenant at its concurrency limit is never served again.",
                "",
                new PatchedBroker(
                    ClassPatch.body("queue.state.Flow", "unpark", code -> code.return_())))
            .foundBy(Invariant.WORK_CONSERVING),
        new Mutant(
                "raised-limit-without-effect",
                "Raising the concurrency limit in per_tenant does not wake the waiting tenants.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.limit.ParkedFlows", "releaseLater", code -> code.return_())))
            .foundBy(Invariant.WORK_CONSERVING));
  }

  /** {@code return flow.leased() > concurrencyMax();} */
  private static void isAboveLimit(CodeBuilder code) {
    code.aload(0)
        .getfield(LIMITS, "flow", FLOW)
        .invokevirtual(FLOW, "leased", MethodTypeDesc.of(CD_long))
        .aload(0)
        .invokevirtual(LIMITS, "concurrencyMax", MethodTypeDesc.of(CD_long))
        .lcmp()
        .ifThenElse(
            Opcode.IFGT, above -> above.iconst_1().ireturn(), below -> below.iconst_0().ireturn());
  }
}
