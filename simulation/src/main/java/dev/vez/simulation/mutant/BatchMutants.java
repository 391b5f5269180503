package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.vez.ports.api.Messaging;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Defects in acks that publish, and in batches. */
final class BatchMutants {
  private static final String ACKS = "queue.PublishingAcks";
  private static final String MEMBERS = "queue.lifecycle.BatchMembers";
  private static final String SETTLEMENTS = "queue.lifecycle.Settlements";
  private static final String MESSAGE = "message.MessageMetadata";
  private static final String LEASE = "queue.state.Lease";
  private static final ClassDesc WRONG = ClassPatch.domain("queue.lifecycle.WrongBatches");
  private static final ClassDesc TRAITS = ClassPatch.domain("message.MessageTraits");

  private BatchMutants() {}

  static List<Mutant> all() {
    return List.of(
        ofBatches(
            "follow-up-released-at-once",
            "A follow-up is released before the ack of the last member has added further members.",
            changing(ACKS, "publish", "command.PublishMessages", "releaseNow")),
        ofBatches(
            "follow-up-released-without-recheck",
            "A batch that was complete for a moment ignores the members that the same entry adds.",
            changing(MEMBERS, "joined", MESSAGE, "unlessComplete")),
        patched(
            "follow-up-escapes-purge",
            "A follow-up that is released during a purge gets a new position.",
            Invariant.PURGE_EXACT,
            changing(
                "queue.lifecycle.FollowUps",
                "release",
                "queue.lifecycle.WaitingMessage",
                "atNewPosition")),
        ofBatches(
            "old-member-counts-for-new-batch",
            "The end of a member counts for a newer batch with the same name.",
            changing(MEMBERS, "ended", MESSAGE, "inNewest")),
        ofBatches(
            "old-producer-closes-new-batch",
            "Closing a batch closes a newer batch with the same name.",
            changing(MEMBERS, "close", "message.BatchRef", "newest")),
        ofBatches(
            "producer-joins-closed-batch",
            "A producer can add members to a batch that is not open.",
            ClassPatch.body(MEMBERS, "isOpen", code -> code.iconst_1().ireturn())),
        ofBatches(
            "dead-letter-stays-member",
            "A member counts again when its dead letter ends.",
            ClassPatch.before(
                "queue.lifecycle.DeadLetters",
                "moved",
                code ->
                    code.aload(0)
                        .aload(1)
                        .invokestatic(
                            WRONG,
                            "withBatchOf",
                            MethodTypeDesc.of(TRAITS, ClassPatch.domain(MESSAGE), TRAITS))
                        .astore(1))),
        ofBatches(
            "cancel-counts-running-member",
            "A cancelled member counts as dropped while it still runs.",
            ClassPatch.before(
                "queue.lifecycle.Publications",
                "supersede",
                code ->
                    code.aload(0)
                        .aload(1)
                        .aload(2)
                        .iload(3)
                        .invokestatic(
                            WRONG,
                            "countRunning",
                            MethodTypeDesc.of(
                                CD_void,
                                CD_Object,
                                ClassPatch.domain("queue.state.MessageQueue"),
                                CD_String,
                                CD_boolean)))),
        ofBatches(
            "cancelled-follow-up-times-out",
            "A follow-up becomes a dead letter while its tenant is being cancelled.",
            ClassPatch.body(
                "queue.lifecycle.WaitingMessages",
                "endIfCancelled",
                code -> code.iconst_0().ireturn())),
        ofBatches(
            "discarded-ack-succeeds",
            "A job counts as succeeded, although the messages of its ack were discarded.",
            ClassPatch.body(
                SETTLEMENTS,
                "drop",
                code ->
                    code.aload(0)
                        .aload(1)
                        .aload(2)
                        .invokevirtual(
                            ClassPatch.domain(SETTLEMENTS),
                            "ack",
                            MethodTypeDesc.of(
                                CD_void,
                                ClassPatch.domain(LEASE),
                                ClassPatch.domain("message.WorkReport")))
                        .return_())),
        patched(
            "cancelled-job-publishes",
            "The ack of a cancelled job continues its chain.",
            Invariant.CHAINS_EXACT,
            ClassPatch.body(ACKS, "isCancelled", code -> code.iconst_0().ireturn())),
        patched(
            "replaced-job-takes-name",
            "The ack of a replaced job replaces the newer message with its name.",
            Invariant.CHAINS_EXACT,
            ClassPatch.body(ACKS, "renewsLostKey", code -> code.iconst_0().ireturn())),
        new Mutant(
                "late-ack-loses-messages",
                "An ack that arrives after its lease has expired succeeds without its messages.",
                "",
                Patches.messaging(BatchMutants::ackingLate))
            .foundBy(Invariant.CHAINS_EXACT)
            .needing(Feature.BATCHES));
  }

  private static Messaging ackingLate(Messaging messaging) {
    return new ForwardingMessaging(messaging) {
      @Override
      public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
        CompletionStage<Result<List<Result<Settled>>>> first = super.settle(input);
        return input.settlements().getFirst() instanceof Settlement.AckAndPublish ack
            ? first.thenCompose(
                result ->
                    Result.single(result)
                            instanceof Result.Rejected<Settled>(Rejection.LeaseNotFound _)
                        ? super.settle(
                            SettleInput.of(input.queue(), new Settlement.Ack(ack.message())))
                        : first)
            : first;
      }
    };
  }

  /** Passes the first argument of a method through a rule of {@code WrongBatches}. */
  private static ClassPatch changing(String domainClass, String method, String type, String rule) {
    ClassDesc argument = ClassPatch.domain(type);
    return ClassPatch.before(
        domainClass,
        method,
        code ->
            code.aload(0)
                .aload(1)
                .invokestatic(WRONG, rule, MethodTypeDesc.of(argument, CD_Object, argument))
                .astore(1));
  }

  private static Mutant ofBatches(String name, String what, ClassPatch patch) {
    return patched(name, what, Invariant.BATCHES_EXACT, patch);
  }

  private static Mutant patched(String name, String what, Invariant invariant, ClassPatch patch) {
    return new Mutant(name, what, "", new PatchedBroker(patch))
        .foundBy(invariant)
        .needing(Feature.BATCHES);
  }
}
