package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_String;

import dev.vez.domain.command.DeleteQueue;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.audit.RunFacts;
import dev.vez.simulation.workload.Feature;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.stream.Stream;

/** Defects of shared dead-letter queues, and of fixed windows for idempotency keys. */
final class DeadLetterMutants {

  private static final String DEAD_LETTERS = "queue.lifecycle.DeadLetters";
  private static final ClassDesc QUEUE = ClassPatch.domain("queue.state.MessageQueue");
  private static final ClassDesc GROUP = ClassPatch.domain("queue.state.GroupState");
  private static final ClassDesc WRONG = ClassPatch.domain("queue.state.WrongDeadLetters");

  private DeadLetterMutants() {}

  static List<Mutant> all() {
    return Stream.of(
            new Mutant(
                    "chosen-dead-letter-queue-ignored",
                    "Dead letters move to NAME.dlq, although the queue names another one.",
                    "",
                    new PatchedBroker(deadLetterQueue("own")))
                .foundBy(Invariant.DEAD_LETTERS_FIND_THEIR_WAY),
            new Mutant(
                    "missing-dead-letter-queue-replaced",
                    "If the chosen dead-letter queue is missing, dead letters move to NAME.dlq.",
                    "",
                    new PatchedBroker(deadLetterQueue("chosenOrOwn")))
                .foundBy(Invariant.DEAD_LETTERS_FIND_THEIR_WAY),
            new Mutant(
                    "source-forgotten",
                    "A dead letter in a shared queue does not remember its source.",
                    "",
                    new PatchedBroker(
                        ClassPatch.body(DEAD_LETTERS, "sourceOf", code -> code.ldc("").areturn())))
                .foundBy(Invariant.DEAD_LETTERS_FIND_THEIR_WAY),
            new Mutant(
                    "redriven-to-any-source",
                    "A redrive moves all messages of a shared dead-letter queue to one queue.",
                    "",
                    new PatchedBroker(
                        ClassPatch.body(
                            DEAD_LETTERS,
                            "destinationOf",
                            code ->
                                code.aload(0)
                                    .getfield(ClassPatch.domain(DEAD_LETTERS), "group", GROUP)
                                    .ldc("queue-1")
                                    .invokevirtual(
                                        GROUP, "queueNamed", MethodTypeDesc.of(QUEUE, CD_String))
                                    .areturn())))
                .foundBy(Invariant.DEAD_LETTERS_FIND_THEIR_WAY),
            new Mutant(
                    "shared-queue-deleted-with-source",
                    "Deleting a queue also deletes the dead-letter queue that it shares with"
                        + " others.",
                    "",
                    Patches.commands(
                        command ->
                            command instanceof DeleteQueue
                                ? new DeleteQueue(RunFacts.SHARED_DEAD_LETTERS)
                                : command))
                .foundBy(Invariant.NO_CREATED_QUEUE_LOST),
            new Mutant(
                    "fixed-window-outlasted",
                    "An idempotency key stays valid after its fixed window while its message waits.",
                    "",
                    new PatchedBroker(
                        ClassPatch.body(
                            "queue.IdempotencyKeys",
                            "hasFixedWindow",
                            code -> code.iconst_0().ireturn())))
                .foundBy(Invariant.ONE_MESSAGE_PER_KEY))
        .map(mutant -> mutant.needing(Feature.SHARED_DEAD_LETTERS))
        .toList();
  }

  private static ClassPatch deadLetterQueue(String rule) {
    return ClassPatch.body(
        "queue.state.MessageQueue",
        "deadLetterQueue",
        code -> code.aload(0).invokestatic(WRONG, rule, MethodTypeDesc.of(QUEUE, QUEUE)).areturn());
  }
}
