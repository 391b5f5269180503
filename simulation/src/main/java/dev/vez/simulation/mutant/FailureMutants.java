package dev.vez.simulation.mutant;

import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_long;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.config.Setting;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.simulation.audit.Invariant;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/** Defects in retries, delays, dead-lettering and redrives. */
final class FailureMutants {

  private static final ClassDesc WAITING = ClassPatch.domain("queue.lifecycle.WaitingMessages");
  private static final ClassDesc QUEUE = ClassPatch.domain("queue.state.MessageQueue");
  private static final ClassDesc FLOW = ClassPatch.domain("queue.state.Flow");
  private static final ClassDesc DEAD_LETTERS = ClassPatch.domain("queue.lifecycle.DeadLetters");
  private static final ClassDesc MESSAGE = ClassPatch.domain("message.MessageMetadata");
  private static final ClassDesc WRONG = ClassPatch.domain("queue.WrongRules");

  private FailureMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
                "delays-ended-by-new-leader",
                "A leader change or restart ends all retry delays.",
                "",
                PatchedBroker.atTakeOver("endDelays"))
            .foundBy(Invariant.DELAY_KEPT),
        new Mutant(
                "failure-verdict-lost",
                "A script's decision on a failed attempt is ignored.",
                "",
                Patches.commands(
                    command -> command instanceof NackMessage nack ? withoutDelay(nack) : command))
            .foundBy(Invariant.DELAY_KEPT),
        new Mutant(
                "dead-letters-stay",
                "A message that its script dead-letters is retried.",
                "",
                Patches.commands(
                    command ->
                        command instanceof NackMessage nack
                                && nack.verdict() instanceof NackVerdict.DeadLetter
                            ? withoutDelay(nack)
                            : command))
            .foundBy(Invariant.DEAD_LETTERS_MOVE),
        new Mutant(
                "attempts-without-limit",
                "The attempt limit has no effect.",
                "rabbitmq-server#12141",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.lifecycle.FailedDeliveries",
                        "isDead",
                        code ->
                            code.aload(3)
                                .instanceOf(
                                    ClassPatch.domain("command.NackVerdict").nested("DeadLetter"))
                                .ireturn())))
            .foundBy(Invariant.DEAD_LETTERS_MOVE),
        new Mutant(
                "attempt-limit-not-carried-out",
                "Changes to the attempt limit have no effect.",
                "",
                EntryMutants.changing(
                    Setting.MAX_ATTEMPTS,
                    change -> EntryMutants.with(change, Setting.MAX_ATTEMPTS, 0)))
            .foundBy(Invariant.DEAD_LETTERS_MOVE),
        new Mutant(
                "broken-connection-not-counted",
                "Messages that crash their consumers return to the queue with no attempt counted.",
                "",
                Patches.commands(FailureMutants::releaseDisconnected))
            .foundBy(Invariant.ATTEMPTS_ONLY_GROW),
        new Mutant(
                "crashing-job-never-given-up",
                "A job that crashes its worker is retried forever.",
                "",
                Patches.commands(FailureMutants::releaseDisconnected))
            .foundBy(Invariant.FAILING_JOB_GIVEN_UP),
        new Mutant(
                "jobs-taken-by-broken-connection",
                "When a connection breaks, other consumers get the messages that are still"
                    + " running.",
                "",
                Patches.commands(
                    command ->
                        command instanceof KeepLeases keep && keep.isDisconnected()
                            ? new ReleaseLeases(keep.queue(), keep.messages())
                            : command))
            .foundBy(Invariant.JOB_DONE_ONCE),
        new Mutant(
                "jobs-taken-by-suspension",
                "After the broker was suspended, it ends all leases before it reads their"
                    + " extensions.",
                "",
                new PatchedBroker(
                    ClassPatch.constant("queue.lifecycle.LeaseExpiry", "expire", 500_000, 0)))
            .foundBy(Invariant.JOB_DONE_ONCE),
        new Mutant(
                "failures-retried-at-once",
                "Without a script, failed messages are retried at once, however often they fail.",
                "",
                Patches.commands(
                    command ->
                        command instanceof NackMessage nack
                                && nack.verdict() instanceof NackVerdict.Backoff
                            ? withoutDelay(nack)
                            : command))
            .foundBy(Invariant.WORKING_JOB_KEPT),
        new Mutant(
                "verdict-forgotten-by-new-leader",
                "A leader change ends the wait for a script's decision, and the attempt is not"
                    + " counted.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "queue.state.Lease", "hasFailed", code -> code.iconst_0().ireturn())))
            .foundBy(Invariant.ATTEMPTS_ONLY_GROW),
        new Mutant(
                "attempts-reset-by-failure",
                "A failed attempt sets the attempts to 0.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "message.MessageMetadata",
                        "withOneMoreAttempt",
                        code ->
                            code.aload(0)
                                .iconst_0()
                                .lload(1)
                                .invokevirtual(
                                    MESSAGE, "with", MethodTypeDesc.of(MESSAGE, CD_int, CD_long))
                                .areturn())))
            .foundBy(Invariant.ATTEMPTS_ONLY_GROW),
        new Mutant(
                "redrive-keeps-attempts",
                "A redrive does not reset the attempts.",
                "",
                new PatchedBroker(
                    ClassPatch.body(
                        "message.MessageMetadata",
                        "withoutAttempts",
                        code -> code.aload(0).areturn())))
            .foundBy(Invariant.ATTEMPTS_ONLY_GROW),
        new Mutant(
                "dead-letter-lost",
                "A message is lost while it moves to the dead-letter queue.",
                "",
                new PatchedBroker(
                    ClassPatch.body("queue.lifecycle.DeadLetters", "copy", code -> code.return_())))
            .foundBy(Invariant.NO_ACCEPTED_MESSAGE_LOST),
        new Mutant(
                "dead-letter-doubled",
                "A message moves to the dead-letter queue and also stays in its queue.",
                "",
                new PatchedBroker(beforeMove("copyDeadLetter")))
            .foundBy(Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE),
        new Mutant(
                "redrive-leaves-copy",
                "A redriven message also stays in the dead-letter queue.",
                "",
                new PatchedBroker(beforeMove("copyRedriven")))
            .foundBy(Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE),
        new Mutant(
                "redrive-takes-leased",
                "A redrive also moves leased messages.",
                "",
                new PatchedBroker(PatchedBroker.ruleBefore("scanStore", "redriveLeased")))
            .foundBy(Invariant.NO_LEASE_TAKEN_BEFORE_DEADLINE));
  }

  private static Command releaseDisconnected(Command command) {
    return command instanceof FailLeases fail && fail.kind() == FailedAttempt.Kind.DISCONNECTED
        ? new ReleaseLeases(fail.queue(), fail.messages())
        : command;
  }

  private static NackMessage withoutDelay(NackMessage nack) {
    return new NackMessage(
        nack.queue(),
        nack.message(),
        nack.lease(),
        NackVerdict.Retry.AT_ONCE,
        nack.error(),
        nack.failedAtMillis());
  }

  private static ClassPatch beforeMove(String rule) {
    return ClassPatch.before(
        "queue.lifecycle.DeadLetters",
        "copy",
        code ->
            code.aload(0)
                .getfield(DEAD_LETTERS, "waiting", WAITING)
                .aload(1)
                .aload(2)
                .aload(3)
                .invokestatic(
                    WRONG, rule, MethodTypeDesc.of(CD_void, WAITING, FLOW, QUEUE, MESSAGE)));
  }
}
