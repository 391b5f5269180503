package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_void;

import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.simulation.audit.Invariant;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Brokers that break a law of scheduling: turns, shares, starvation, worker time, cost, or
 * explanations.
 */
final class SchedulingMutants {

  private static final ClassDesc FLOW = ClassPatch.domain("queue.state.Flow");
  private static final ClassDesc TURNS = ClassPatch.domain("queue.state.FlowTurns");
  private static final ClassDesc REASON =
      ClassPatch.domain("queue.stats.DeliveryStatus$WaitReason");

  private SchedulingMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "turn-never-ends",
                "A tenant keeps its turn while it has messages.",
                "",
                patched("queue.state.FlowTurns", "end", onlyCalls(TURNS, "close")))
            .foundBy(Invariant.FAIRNESS_BOUND),
        new Mutant(
                "turns-too-long",
                "Each turn delivers one message more than the weight allows.",
                "",
                patched("queue.state.FlowTurns", "quantum", SchedulingMutants::oneMore))
            .foundBy(Invariant.FAIRNESS_BOUND),
        new Mutant(
                "no-token-kept",
                "Limits keep no tokens for messages that need several of them.",
                "",
                patched(
                    "queue.state.SharedLimit", "gainsTokenBy", code -> code.iconst_0().ireturn()))
            .foundBy(Invariant.NO_TENANT_STARVES),
        new Mutant(
                "blocked-keys-take-turns",
                "Tenants at their concurrency limit stay in the ring, and each entry visits"
                    + " them.",
                "",
                patched("queue.state.Flow", "park", onlyCalls(FLOW, "activate")))
            .foundBy(Invariant.BLOCKED_TENANTS_COST_NOTHING),
        new Mutant(
                "limits-not-explained",
                "The broker says that a blocked tenant waits for its turn.",
                "",
                patched(
                    "queue.query.FlowReader",
                    "waitReason",
                    code -> code.getstatic(REASON, "TURN", REASON).areturn()))
            .foundBy(Invariant.WAITING_EXPLAINED),
        new Mutant(
                "slow-messages-not-charged",
                "A message that runs longer than expected is only charged at its end.",
                "",
                patched(
                    "queue.lease.WorkerTime", "chargeRunning", code -> code.iconst_0().ireturn()))
            .foundBy(Invariant.WORKER_TIME_CHARGED),
        new Mutant(
                "debts-without-effect",
                "A tenant that has used too much worker time takes its next turn as usual.",
                "",
                patched("queue.state.FlowTurns", "balance", CodeBuilder::return_))
            .foundBy(Invariant.WORKER_TIME_CHARGED),
        new Mutant(
                "worker-time-forgotten-by-restart",
                "A restart or a snapshot ends the charges for running messages.",
                "",
                Patches.recovering(SchedulingMutants::uncharged))
            .foundBy(Invariant.WORKER_TIME_CHARGED));
  }

  private static Broker patched(String domainClass, String method, Consumer<CodeBuilder> body) {
    return new PatchedBroker(ClassPatch.body(domainClass, method, body));
  }

  /** {@code return effectiveWeight() + 1;} */
  private static void oneMore(CodeBuilder code) {
    code.aload(0)
        .invokevirtual(TURNS, "effectiveWeight", MethodTypeDesc.ofDescriptor("()I"))
        .i2l()
        .lconst_1()
        .ladd()
        .lreturn();
  }

  /** Returns a body that only calls another method of its class. */
  private static Consumer<CodeBuilder> onlyCalls(ClassDesc owner, String method) {
    return code -> code.aload(0).invokevirtual(owner, method, MethodTypeDesc.of(CD_void)).return_();
  }

  /** Makes a lease look as if it had been charged far in advance. */
  private static StateRecord uncharged(StateRecord record) {
    return record instanceof LeaseRecord lease
        ? new LeaseRecord(
            lease.queue(),
            lease.id(),
            lease.tenant(),
            lease.position(),
            lease.message(),
            lease.consumer(),
            lease.deadlineMicros(),
            lease.state(),
            lease.startMicros(),
            TimeUnit.DAYS.toMicros(1),
            lease.fate(),
            lease.stopMicros())
        : record;
  }
}
