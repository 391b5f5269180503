package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;

import dev.vez.simulation.audit.Invariant;
import java.lang.classfile.Opcode;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Defects in stopping and cancelling running jobs. */
final class StopMutants {

  private static final String LEASE = "queue.state.Lease";
  private static final String SWEEP = "record.Sweep";
  private static final String BROWSER = "queue.sweep.MessageBrowser";

  private StopMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "stop-notice-lost",
                "A worker learns of a stop only when it extends its lease.",
                "",
                new PatchedBroker(
                    ClassPatch.bodyOf(
                        "dev.vez.engine.delivery.ConsumerOutput", "stop", code -> code.return_())))
            .foundBy(Invariant.STOPPED_JOB_ENDS),
        new Mutant(
                "stop-unreported",
                "The extension of a stopped job carries no stop signal.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "command.ExtendLease$Extended",
                        "isStopped",
                        code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.STOPPED_JOB_ENDS),
        new Mutant(
                "stopped-lease-lasts",
                "A stopped job keeps its lease for more than 30 seconds.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        LEASE,
                        "adoptCancellation",
                        code -> code.loadConstant(Long.MAX_VALUE).lreturn())))
            .foundBy(Invariant.STOPPED_JOB_ENDS),
        new Mutant(
                "stop-not-counted",
                "A stopped job that is released has no failed attempt.",
                "",
                new PatchedBroker(
                    ClassPatch.body(LEASE, "isStopped", code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.ATTEMPTS_ONLY_GROW),
        new Mutant(
                "cancelled-job-retried",
                "A job that was cancelled while it was running is only stopped, and retried.",
                "",
                new PatchedBroker(
                    ClassPatch.before(LEASE, "stop", code -> code.iconst_0().istore(1))))
            .foundBy(Invariant.STOPPED_JOB_ENDS),
        new Mutant(
                "replaced-job-stopped",
                "Replacing a message stops its running job.",
                "",
                new PatchedBroker(
                    ClassPatch.before(
                        LEASE,
                        "supersede",
                        code ->
                            code.aload(0)
                                .iconst_0()
                                .invokevirtual(
                                    ClassPatch.domain(LEASE),
                                    "stop",
                                    MethodTypeDesc.of(CD_boolean, CD_boolean))
                                .pop())))
            .foundBy(Invariant.NO_LEASE_TAKEN_BEFORE_DEADLINE),
        new Mutant(
                "cancelled-message-starts",
                "Messages of a cancelled tenant start until the cancellation reaches them.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.backlog.Backlog",
                        "cancellationOfFirst",
                        code -> code.aconst_null().areturn())))
            .foundBy(Invariant.STOPPED_JOB_ENDS),
        new Mutant(
                "cancellation-spares-jobs",
                "The cancellation of a tenant misses jobs that do not extend their leases meanwhile.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        BROWSER,
                        "leased",
                        code ->
                            code.getstatic(
                                    ClassPatch.domain(BROWSER),
                                    "NO_MESSAGES",
                                    ClassPatch.domain("queue.stats.MessagePage"))
                                .areturn())))
            .foundBy(Invariant.STOPPED_JOB_ENDS),
        new Mutant(
                "cancellation-takes-others",
                "The cancellation of a tenant also removes messages of other tenants.",
                "",
                new PatchedBroker(
                    ClassPatch.before(
                        SWEEP,
                        "isCancelling",
                        code ->
                            code.aload(0)
                                .invokevirtual(
                                    ClassPatch.domain(SWEEP),
                                    "tenant",
                                    MethodTypeDesc.of(CD_String))
                                .dup()
                                .ifThenElse(
                                    Opcode.IFNONNULL, key -> key.astore(1), none -> none.pop()))))
            .foundBy(Invariant.NO_ACCEPTED_MESSAGE_LOST));
  }
}
