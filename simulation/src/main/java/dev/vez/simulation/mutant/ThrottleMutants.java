package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.simulation.audit.Invariant;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Brokers that exceed rate limits. */
final class ThrottleMutants {

  private ThrottleMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "bucket-filled-by-new-leader",
                "A leader change fills all token buckets.",
                "hatchet#4778, Temporal",
                PatchedBroker.atTakeOver("fillBuckets"))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "bucket-filled-by-restart",
                "A restart or a snapshot fills all token buckets.",
                "hatchet#4778",
                Patches.recovering(ThrottleMutants::filled))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "buckets-not-stored",
                "Token buckets are not written to the store.",
                "",
                Patches.dropping(
                    mutation -> mutation instanceof Mutation.Put(SharedLimitRecord _, _)))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "tokens-given-twice",
                "A token bucket charges only half a token per message.",
                "",
                new PatchedBroker(
                    ClassPatch.constant("queue.state.TokenBucket", "give", 1_000_000, 500_000)))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "amounts-ignored",
                "A message takes one token, whatever amount its script has chosen.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.state.CachedMessage", "amount", code -> code.iconst_1().ireturn())))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "reports-ignored",
                "Usage beyond a message's estimated amounts is not charged.",
                "",
                new PatchedBroker(
                    ClassPatch.body("queue.limit.Throttler", "correct", code -> code.return_())))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "patterns-without-effect",
                "Shared limits do not inherit the settings of their pattern.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.limit.LimitTable", "inherit", code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "pauses-ended-by-new-leader",
                "A leader change or restart ends the pauses of tenants.",
                "",
                PatchedBroker.atTakeOver("endPauses"))
            .foundBy(Invariant.PAUSE_KEPT),
        new Mutant(
                "pauses-forgotten-by-restart",
                "A restart or a snapshot ends the pauses of shared limits and tenants.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "record.SharedLimitRecord",
                        "pausedUntilMicros",
                        code -> code.lconst_0().lreturn()),
                    ClassPatch.body(
                        "record.FlowLimits",
                        "pausedUntilMicros",
                        code -> code.lconst_0().lreturn())))
            .foundBy(Invariant.PAUSE_KEPT),
        new Mutant(
                "key-rates-forgotten-by-restart",
                "A restart or a snapshot fills the token buckets of tenants.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "record.FlowLimits",
                        "refilledAtMicros",
                        code -> code.lconst_0().lreturn())))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "slots-freed-by-restart",
                "A restart or a snapshot frees the slots of shared limits.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.limit.Throttler", "restoreSlots", code -> code.return_())))
            .foundBy(Invariant.CONCURRENCY_NEVER_EXCEEDED),
        new Mutant(
                "rate-change-fills-bucket",
                "A change of the rate fills the token bucket.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.state.TokenBucket",
                        "change",
                        code ->
                            code.aload(0)
                                .lload(1)
                                .lload(3)
                                .lload(5)
                                .invokevirtual(
                                    ClassPatch.domain("queue.state.TokenBucket"),
                                    "renew",
                                    MethodTypeDesc.of(CD_void, CD_long, CD_long, CD_long))
                                .return_())))
            .foundBy(Invariant.THROTTLE_NEVER_EXCEEDED),
        new Mutant(
                "concurrency-limit-too-high",
                "A shared limit gets a greater concurrency limit than was set.",
                "",
                EntryMutants.changing(
                    Setting.CONCURRENCY,
                    change ->
                        EntryMutants.with(
                            change,
                            Setting.CONCURRENCY,
                            change.settings().number(Setting.CONCURRENCY) + 1)))
            .foundBy(Invariant.CONCURRENCY_NEVER_EXCEEDED),
        new Mutant(
                "slot-never-freed",
                "A shared limit at its concurrency limit stays there when messages are settled.",
                "",
                new PatchedBroker(
                    ClassPatch.body("queue.limit.Throttler", "release", code -> code.return_())))
            .foundBy(Invariant.WORK_CONSERVING),
        new Mutant(
            "rate-not-carried-out",
            "A new rate removes the token bucket.",
            "",
            EntryMutants.changing(
                Setting.RATE,
                change ->
                    SettingsChange.override(
                        change.target(), Settings.NONE, Setting.RATE, Setting.BURST))),
        new Mutant(
            "shared-limits-lost",
            "The shared limits that a script chose are not stored.",
            "",
            EntryMutants.publishing(
                message ->
                    new NewMessage(
                        message.tenant(),
                        message
                            .metadata()
                            .withWeightAndLimits(message.metadata().weight(), List.of(), List.of()),
                        message.payload(),
                        message.idempotencyKey(),
                        message.publication()))),
        new Mutant(
            "blocked-flow-not-woken",
            "A throttled flow is never resumed.",
            "pulsar#8703",
            new PatchedBroker(
                ClassPatch.body(
                    "queue.state.LimitMonitor", "refillDue", code -> code.iconst_0().ireturn()))));
  }

  private static StateRecord filled(StateRecord record) {
    if (!(record instanceof SharedLimitRecord bucket)) {
      return record;
    }
    return new SharedLimitRecord(
        bucket.sharedLimit(),
        bucket.rateMicros(),
        bucket.burstMicros(),
        /* tokensMicros= */ bucket.burstMicros(),
        /* remainder= */ 0,
        bucket.refilledAtMicros(),
        bucket.turn(),
        bucket.hasNoRate(),
        bucket.isRateInherited(),
        bucket.rateSince(),
        bucket.concurrency(),
        bucket.isConcurrencyInherited(),
        bucket.slotsSince(),
        bucket.pausedUntilMicros(),
        bucket.adoptedUpTo());
  }
}
