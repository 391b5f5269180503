package dev.vez.simulation.mutant;

import static dev.vez.simulation.mutant.ClassPatch.returning;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Defects in who holds a unique key, and in what a publish does if the key is held. */
final class ConflictMutants {
  private static final String ACKS = "queue.PublishingAcks";
  private static final String CLAIM = "message.KeyClaim";
  private static final String CLAIMS = "queue.lifecycle.KeyClaims";
  private static final ClassDesc RULE = ClassPatch.domain("message.OnConflict");
  private static final ClassDesc KIND = ClassPatch.domain("message.KeyClaim$Kind");
  private static final ClassDesc MESSAGE = ClassPatch.domain("message.NewMessage");
  private static final MethodTypeDesc ID = MethodTypeDesc.of(ClassPatch.domain("id.MessageId"));

  private ConflictMutants() {}

  static List<Mutant> all() {
    return List.of(
        patched(
            "conflict-always-replaces",
            "A publish replaces a message without being asked to.",
            resolvingAs("REPLACE")),
        patched(
            "conflict-always-skips",
            "A publish is skipped without being asked to.",
            resolvingAs("SKIP")),
        patched(
            "conflict-always-fails",
            "A publish can neither skip nor replace.",
            resolvingAs("FAIL")),
        patched(
                "message-replaces-schedule",
                "Messages and schedules replace and skip each other.",
                ClassPatch.call(CLAIM, "resolve", "of", code -> code.pop().aload(0)))
            .needing(Feature.SCHEDULES, Feature.RESULTS),
        patched(
            "member-replaces-outsider",
            "A member skips or replaces a message outside its batch.",
            returning(CLAIM, "isWithinReach", true)),
        patched(
            "released-follow-up-replaced",
            "A follow-up counts as an ordinary message once it is released.",
            ClassPatch.body(
                CLAIMS, "kindOfJob", code -> code.getstatic(KIND, "MESSAGE", KIND).areturn())),
        patched(
            "restart-skipped-for-cancelled-batch",
            "A new batch is skipped because of a cancelled one, which will not do the work.",
            ClassPatch.call(CLAIMS, "find", "isCancelledFollowUp", code -> code.pop2().iconst_0())),
        patched(
            "skip-returns-own-id",
            "A skipped publish returns the ID of a message that was never stored.",
            ClassPatch.call(
                "queue.Publisher",
                "resolve",
                "message",
                code -> code.pop().aload(1).invokevirtual(MESSAGE, "id", ID))),
        patched(
            "running-job-frees-key",
            "A message holds its key only until it is delivered.",
            ClassPatch.call(CLAIMS, "find", "isLast", code -> code.pop().iconst_1())),
        patched(
            "expired-message-holds-key",
            "An expired message holds its key until it is removed.",
            ClassPatch.call(
                CLAIMS, "endingOf", "hasExpired", code -> code.pop2().pop().iconst_0())),
        patched(
            "id-is-no-key",
            "A message that asks for its ID as its key gets none.",
            ClassPatch.callOf(
                "dev.vez.engine.messaging.EnqueueHookStage",
                "resolveNext",
                "isIdKey",
                code -> code.pop().iconst_0())),
        patched(
            "ack-ignores-conflicts",
            "The messages of an ack replace whatever holds their keys.",
            ClassPatch.body(ACKS, "claimOfOthers", code -> code.aconst_null().areturn())),
        patched(
            "ack-replaces-own-messages",
            "Two messages of one ack are never in conflict.",
            ClassPatch.call(ACKS, "findConflict", "containsKey", code -> code.pop2().iconst_0())),
        patched(
            "job-conflicts-with-itself",
            "The key of a job is not free for the messages of its ack.",
            ClassPatch.call(ACKS, "claimOfOthers", "equals", code -> code.pop2().iconst_0())),
        patched(
                "redrive-loses-key",
                "A redriven message has no unique key.",
                returning(CLAIMS, "reclaim", false))
            .foundBy(Invariant.KEY_OF_NEWEST),
        patched(
                "redrive-steals-key",
                "A redriven message takes its key from a newer message.",
                returning(CLAIMS, "reclaim", true))
            .foundBy(Invariant.KEY_OF_NEWEST));
  }

  private static ClassPatch resolvingAs(String rule) {
    return ClassPatch.call(
        CLAIM, "resolve", "onConflict", code -> code.pop().getstatic(RULE, rule, RULE));
  }

  private static Mutant patched(String name, String what, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch))
        .foundBy(Invariant.CONFLICTS_EXACT)
        .needing(Feature.BATCHES);
  }
}
