package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;

import dev.vez.domain.message.Publication;
import dev.vez.simulation.audit.Invariant;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Defects in how messages are delayed, expire, replace each other and are cancelled. */
final class TimingMutants {

  private static final ClassDesc MESSAGE = ClassPatch.domain("message.MessageMetadata");
  private static final ClassDesc NAMES = ClassPatch.domain("queue.lifecycle.UniqueKeys");
  private static final ClassDesc POSITION = ClassPatch.domain("id.MessagePosition");
  private static final ClassDesc QUEUE = ClassPatch.domain("queue.state.MessageQueue");

  private TimingMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "replaced-message-retried",
                "A message that was replaced while it was running is retried.",
                "oban#635",
                new PatchedBroker(
                    ClassPatch.body("queue.state.Lease", "supersede", code -> code.return_())))
            .foundBy(Invariant.KEY_OF_NEWEST),
        new Mutant(
            "name-keeps-old-place",
            "When a message has moved within its queue, its key refers to the old place.",
            "",
            new PatchedBroker(
                ClassPatch.before(
                    "queue.lifecycle.UniqueKeys",
                    "put",
                    code ->
                        code.aload(3)
                            .aload(4)
                            .invokevirtual(MESSAGE, "published", MethodTypeDesc.of(POSITION))
                            .invokevirtual(
                                POSITION, "equals", MethodTypeDesc.of(CD_boolean, CD_Object))
                            .ifThen(Opcode.IFEQ, moved -> moved.return_())))),
        new Mutant(
                "name-unknown-within-entry",
                "A message does not replace one that the same log entry published.",
                "",
                new PatchedBroker(
                    ClassPatch.before(
                        "queue.lifecycle.Publications",
                        "supersede",
                        code ->
                            code.aload(0)
                                .getfield(
                                    ClassPatch.domain("queue.lifecycle.Publications"),
                                    "uniqueKeys",
                                    NAMES)
                                .aload(1)
                                .aload(2)
                                .invokestatic(
                                    ClassPatch.domain("queue.WrongRules"),
                                    "isFromThisEntry",
                                    MethodTypeDesc.of(CD_boolean, NAMES, QUEUE, CD_String))
                                .ifThen(Opcode.IFNE, found -> found.aconst_null().areturn()))))
            .foundBy(Invariant.KEY_OF_NEWEST),
        new Mutant(
                "purge-takes-replacement",
                "A purge also removes messages that have replaced older ones since it started.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.state.QueueSweeps", "isPurged", code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.NO_ACCEPTED_MESSAGE_LOST),
        new Mutant(
                "expiry-ignored",
                "A message is delivered after its time to live has ended.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.backlog.Backlog", "hasExpired", code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.EXPIRED_NOT_DELIVERED),
        new Mutant(
                "max-delay-ignored",
                "A message that is replaced repeatedly is never delivered.",
                "graphile/worker#583",
                EntryMutants.publishing(
                    message ->
                        message.publication() instanceof Publication.Message it
                            ? message.with(
                                new Publication.Message(
                                    it.delayMillis(),
                                    it.ttlMillis(),
                                    it.uniqueKey(),
                                    0,
                                    it.keepMillis(),
                                    it.batch(),
                                    it.onConflict()))
                            : message))
            .foundBy(Invariant.DELAY_KEPT));
  }
}
