package dev.vez.simulation.mutant;

import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.world.NodeFactory;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Defects in the verdicts of workers, in queues with keep_order, and in the number of workers
 * wanted.
 */
final class VerdictMutants {

  private static final String VERDICTS = "dev.vez.engine.messaging.Verdicts";
  private static final String LEASES = "queue.lease.LeaseRegistry";
  private static final int WEEK_MILLIS = 604_800_000;

  private VerdictMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "retry-after-ignored",
                "The script or the backoff decides, although the worker has chosen a delay.",
                "",
                ignoring(Verdict.RetryAfter.class::isInstance))
            .foundBy(Invariant.DELAY_KEPT),
        new Mutant(
                "permanent-ignored",
                "The script or the backoff decides, although the worker has given up.",
                "",
                ignoring(Verdict.Permanent.class::isInstance))
            .foundBy(Invariant.DEAD_LETTERS_MOVE),
        new Mutant(
                "snooze-counted",
                "A snooze counts as a failed attempt.",
                "",
                replacing(
                    verdict ->
                        verdict instanceof NackVerdict.Snooze(var millis)
                            ? new NackVerdict.Retry(millis)
                            : verdict))
            .foundBy(Invariant.ATTEMPTS_ONLY_GROW),
        new Mutant(
                "snooze-too-short",
                "A snooze can last less than a second.",
                "",
                replacing(
                    verdict ->
                        verdict.equals(new NackVerdict.Snooze(1_000))
                            ? new NackVerdict.Snooze(1)
                            : verdict))
            .foundBy(Invariant.DELAY_KEPT),
        new Mutant(
                "pause-too-short",
                "A worker's pause of its tenant can last less than a second.",
                "",
                replacing(
                    verdict ->
                        verdict.equals(new NackVerdict.Pause(1_000, null, true))
                            ? new NackVerdict.Pause(1, null, true)
                            : verdict))
            .foundBy(Invariant.DELAY_KEPT),
        new Mutant(
                "limit-pause-counted",
                "A worker's pause of a shared limit pauses its tenant, and counts as an attempt.",
                "",
                replacing(
                    verdict ->
                        verdict instanceof NackVerdict.Pause pause && pause.isFromWorker()
                            ? new NackVerdict.Pause(pause.delayMillis(), null, true)
                            : verdict))
            .foundBy(Invariant.ATTEMPTS_ONLY_GROW),
        new Mutant(
                "pauses-without-attempt-limit",
                "A message whose worker pauses its tenant never becomes a dead letter.",
                "",
                replacing(VerdictMutants::pauseAsScript))
            .foundBy(Invariant.DEAD_LETTERS_MOVE),
        new Mutant(
                "foreign-limit-accepted",
                "A worker's pause of a limit that its message does not have is accepted.",
                "",
                replacing(VerdictMutants::pauseAsScript))
            .foundBy(Invariant.INVALID_VERDICT_REJECTED),
        new Mutant(
                "endless-verdict-accepted",
                "A verdict with a duration of more than 7 days is accepted.",
                "",
                new PatchedBroker(
                    ClassPatch.bodyOf(VERDICTS, "duration", code -> code.aconst_null().areturn())))
            .foundBy(Invariant.INVALID_VERDICT_REJECTED),
        unusual(
            "limit-pause-uncapped",
            "A worker can pause a shared limit for more than ten minutes.",
            Invariant.PAUSE_BOUNDED,
            ClassPatch.constantOf(VERDICTS, "ofWorker", 600_000, WEEK_MILLIS)),
        unusual(
            "restricted-worker-pause-uncapped",
            "A worker pauses a limit for more than a minute in the queue of a restricted admin.",
            Invariant.PAUSE_BOUNDED,
            ClassPatch.callOf(VERDICTS, "ofWorker", "restricted", CodeBuilder::pop)),
        unusual(
            "script-retries-without-backoff",
            "If a script chooses no delay, the message is retried at once.",
            Invariant.DELAY_KEPT,
            ClassPatch.beforeOf(VERDICTS, "restricted", VerdictMutants::retryAtOnceIfBackoff)),
        new Mutant(
                "last-attempt-announced-late",
                "The last attempt is not marked, because the running attempt is not counted.",
                "",
                new PatchedBroker(
                    ClassPatch.call(
                        LEASES,
                        "deliverFirst",
                        "nextAttempt",
                        code ->
                            code.invokevirtual(
                                ClassPatch.domain("message.MessageMetadata"),
                                "attempts",
                                MethodTypeDesc.of(ConstantDescs.CD_int)))))
            .foundBy(Invariant.LAST_ATTEMPT_ANNOUNCED),
        new Mutant(
                "last-attempt-without-dead-letter-queue",
                "An attempt is marked as the last one, although the message has nowhere to go.",
                "",
                new PatchedBroker(
                    ClassPatch.call(LEASES, "deliverFirst", "deadLetterQueue", CodeBuilder::nop)))
            .foundBy(Invariant.LAST_ATTEMPT_ANNOUNCED),
        new Mutant(
                "order-not-kept",
                "Despite keep_order, a retried message goes behind the others.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.state.MessageQueue",
                        "keepsOrder",
                        code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.ORDER_KEPT),
        new Mutant(
                "order-kept-without-delay",
                "With keep_order, the tenant of a retried message does not pause.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.lifecycle.FailedDeliveries", "holdBack", code -> code.return_())))
            .foundBy(Invariant.DELAY_KEPT),
        new Mutant(
                "workers-wanted-beyond-limits",
                "The number of workers wanted is the queue depth, regardless of limits.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.query.LoadEstimator$Sample",
                        "startable",
                        code -> code.loadConstant(Long.MAX_VALUE).lreturn())))
            .foundBy(Invariant.WAITING_EXPLAINED));
  }

  private static Mutant unusual(String name, String what, Invariant invariant, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch))
        .foundBy(invariant)
        .needing(Feature.UNUSUAL_REQUESTS);
  }

  private static void retryAtOnceIfBackoff(CodeBuilder code) {
    ClassDesc retry = ClassPatch.domain("command.NackVerdict$Retry");
    code.aload(0)
        .instanceOf(ClassPatch.domain("command.NackVerdict$Backoff"))
        .ifThen(then -> then.getstatic(retry, "AT_ONCE", retry).areturn());
  }

  private static NackVerdict pauseAsScript(NackVerdict verdict) {
    return verdict instanceof NackVerdict.Pause(var millis, var limit, _, _)
        ? new NackVerdict.Pause(millis, limit)
        : verdict;
  }

  /** Replaces verdicts in the log. */
  private static NodeFactory replacing(UnaryOperator<NackVerdict> patch) {
    return Patches.commands(
        command ->
            command instanceof NackMessage nack
                ? nack.judged(nack.lease(), patch.apply(nack.verdict()))
                : command);
  }

  /** Removes some verdicts from the nacks of workers. */
  private static NodeFactory ignoring(Predicate<Verdict> isIgnored) {
    UnaryOperator<Settlement> patch =
        each ->
            each instanceof Settlement.Nack(var message, var error, _, var verdict, _)
                    && verdict != null
                    && isIgnored.test(verdict)
                ? new Settlement.Nack(message, error)
                : each;
    return Patches.messaging(
        messaging ->
            new ForwardingMessaging(messaging) {
              @Override
              public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
                return super.settle(
                    new SettleInput(
                        input.queue(),
                        input.settlements().stream().map(patch).toList(),
                        input.isFromStream()));
              }
            });
  }
}
