package dev.vez.simulation.mutant;

import static dev.vez.simulation.mutant.ClassPatch.returning;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.stream.Stream;

/** Defects in acks that publish, and in batches. */
final class BatchMutants {
  private static final String ACKS = "queue.PublishingAcks";
  private static final String ACK_STAGE = "dev.vez.engine.messaging.PublishingAckStage$Call";
  private static final String PUBLISHER = "queue.Publisher";
  private static final String WAITING = "queue.lifecycle.WaitingMessages";
  private static final String MEMBERS = "queue.lifecycle.BatchMembers";
  private static final String SETTLEMENTS = "queue.lifecycle.Settlements";
  private static final String MESSAGE = "message.MessageMetadata";
  private static final String LEASE = "queue.state.Lease";
  private static final ClassDesc WRONG = ClassPatch.domain("queue.lifecycle.WrongBatches");
  private static final ClassDesc TRAITS = ClassPatch.domain("message.MessageTraits");

  private BatchMutants() {}

  static List<Mutant> all() {
    return Stream.of(counting(), closing(), cancelling(), chains()).flatMap(List::stream).toList();
  }

  private static List<Mutant> counting() {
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
            "The end of a member counts for a newer batch with the same key.",
            changing(MEMBERS, "ended", MESSAGE, "inNewest")),
        ofBatches(
            "old-producer-closes-new-batch",
            "Closing a batch closes a newer batch with the same key.",
            changing(PUBLISHER, "close", "command.CloseBatch", "closeNewest")),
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
            ClassPatch.body(WAITING, "endIfCancelled", code -> code.iconst_0().ireturn())),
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
        ofBatches(
            "nested-failure-forgotten",
            "A batch has fully succeeded, although a member of a nested batch has failed.",
            returning(MEMBERS, "hasFailedMembers", false)),
        ofBatches(
            "open-batch-succeeds",
            "A batch that was never closed has fully succeeded.",
            ClassPatch.call("record.KeyState$Batch", "reportedCounts", "asPartial", _ -> {})));
  }

  private static List<Mutant> closing() {
    return List.of(
        ofBatches(
            "aborted-batch-closes",
            "A close succeeds, although the batch has timed out, or was cancelled or purged.",
            returning(MEMBERS, "isActive", true)),
        ofBatches(
            "repeated-close-fails",
            "A repeated close fails once the follow-up was released.",
            ClassPatch.constant(PUBLISHER, "close", 3_600_000, 1)));
  }

  private static List<Mutant> cancelling() {
    return List.of(
        patched(
            "cancelled-member-starts",
            "The members of a cancelled batch are delivered.",
            Invariant.CANCELLED_BATCH_ENDS,
            returning(WAITING, "isFirstOfCancelledBatch", false)),
        patched(
            "purge-revives-members",
            "A purge removes a cancelled batch, so its members run after all.",
            Invariant.CANCELLED_BATCH_ENDS,
            returning(WAITING, "isPurgeable", true)),
        patched(
            "cancelled-batch-frees-key",
            "A cancelled batch ends before its members, so a restart can overlap them.",
            Invariant.CANCELLED_BATCH_ENDS,
            ClassPatch.call(
                "queue.lifecycle.Publications",
                "cancelBatch",
                "unfinished",
                code -> code.pop().lconst_0())),
        patched(
            "cancelled-batch-lingers",
            "A cancelled batch holds its key until its timeout, although all members have ended.",
            Invariant.CANCELLED_BATCH_ENDS,
            ClassPatch.body("queue.lifecycle.FollowUps", "timeOutNow", code -> code.return_())),
        patched(
            "cancelled-follow-up-runs",
            "The follow-up of a cancelled batch is released after the last member.",
            Invariant.CANCELLED_BATCH_ENDS,
            ClassPatch.call(
                "queue.lifecycle.FollowUps",
                "releaseComplete",
                "isCancelled",
                code -> code.pop().iconst_0())),
        patched(
            "old-producer-cancels-new-batch",
            "A failed producer drops the members of a newer batch with the same key.",
            Invariant.NO_ACCEPTED_MESSAGE_LOST,
            changing(PUBLISHER, "close", "command.CloseBatch", "cancelNewest")),
        patched(
            "ack-joins-cancelled-batch",
            "An ack adds members to a cancelled batch, which may replace other messages.",
            Invariant.CHAINS_EXACT,
            ClassPatch.call(ACKS, "findConflict", "isCancelled", code -> code.pop2().iconst_0())));
  }

  private static List<Mutant> chains() {
    return List.of(
        patched(
            "cancelled-job-publishes",
            "The ack of a cancelled job continues its chain.",
            Invariant.CHAINS_EXACT,
            ClassPatch.body(ACKS, "isCancelled", code -> code.iconst_0().ireturn())),
        patched(
            "replaced-job-takes-name",
            "The ack of a replaced job replaces the newer message with its key.",
            Invariant.CHAINS_EXACT,
            ClassPatch.body(ACKS, "renewsLostKey", code -> code.iconst_0().ireturn())),
        patched(
            "late-ack-loses-messages",
            "An ack that arrives after its lease has expired succeeds without its messages.",
            Invariant.CHAINS_EXACT,
            changing(ACKS, "runLate", "command.AckAndPublish", "withoutMessages")),
        patched(
            "late-ack-refused",
            "An ack with messages fails after its lease has expired, so the job is done twice.",
            Invariant.CHAINS_EXACT,
            ClassPatch.call(ACKS, "runLate", "findReturned", code -> code.pop2().aconst_null())),
        patched(
            "skipped-batch-keeps-members",
            "An ack stores the members of a batch whose follow-up it has skipped.",
            Invariant.CHAINS_EXACT,
            ClassPatch.call(ACKS, "findConflict", "contains", code -> code.pop2().iconst_0())),
        patched(
            "tenant-not-inherited",
            "The messages of an ack ignore the tenant that the script of their job has chosen.",
            Invariant.CHAINS_EXACT,
            ClassPatch.callOf(ACK_STAGE, "inherit", "withInheritedTenant", code -> code.pop())),
        patched(
                "lane-not-inherited",
                "The messages of an ack leave the lane of their job.",
                Invariant.CHAINS_EXACT,
                ClassPatch.callOf(ACK_STAGE, "inherit", "withLane", code -> code.pop()))
            .needing(Feature.BATCHES, Feature.LANES),
        patched(
                "lane-always-inherited",
                "The messages of an ack cannot choose another lane, or none.",
                Invariant.CHAINS_EXACT,
                ClassPatch.callOf(ACK_STAGE, "inherit", "hasLane", code -> code.pop().iconst_0()))
            .needing(Feature.BATCHES, Feature.LANES));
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
