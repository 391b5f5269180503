package dev.vez.simulation.world;

import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.Setbacks;
import dev.vez.simulation.audit.FailurePlan;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.world.CatalogueReading.Executed;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.MessageLedger.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Checks declines, losses and abandoned jobs for the {@link MessageLedger}. */
final class SetbackRules {

  private static final int DECLINES_MAX = 200;
  private static final int LOSSES_MAX = 10;

  /**
   * How a queue may have treated dead letters during an entry.
   *
   * @param maxAttempts each limit on attempts that it has had, 0 for none
   * @param hasTarget whether it has certainly had a dead-letter queue
   */
  record Policy(List<Integer> maxAttempts, boolean hasTarget) {}

  private final BiConsumer<Invariant, String> misstep;
  private final LedgerEntry entry;

  SetbackRules(BiConsumer<Invariant, String> misstep, LedgerEntry entry) {
    this.misstep = misstep;
    this.entry = entry;
  }

  /** Checks a message that has not lost a lease in this entry. */
  void judgeUnchanged(Standing before, Standing now) {
    Setbacks expected = hasLeft(before, now) ? Setbacks.NONE : before.message().setbacks();
    check(now.message().setbacks().equals(expected), "counts have changed", before, now);
  }

  /**
   * Checks a message whose lease has ended.
   *
   * @param isOpen whether a stop or a release may have ended the lease
   */
  void judgeEnd(
      Standing before, Standing now, List<Executed> commands, boolean isOpen, Policy policy) {
    List<NackMessage> nacks = new ArrayList<>();
    List<FailLeases> failures = new ArrayList<>();
    for (Executed each : commands) {
      if (each.command() instanceof NackMessage nack && concerns(nack, before)) {
        nacks.add(nack);
      } else if (each.command() instanceof FailLeases fail
          && fail.messages().stream().anyMatch(it -> it.lease().equals(before.lease()))) {
        failures.add(fail);
      }
    }
    if (now.attempts() != before.attempts()) {
      check(now.message().setbacks().equals(Setbacks.NONE), "counts remain", before, now);
    }
    if (failures.stream().allMatch(it -> it.lostWorker() == null)) {
      check(lossesOf(now) <= lossesOf(before), "no worker was lost", before, now);
    }
    if (isOpen) {
      return;
    }
    if (failures.isEmpty() && !nacks.isEmpty()) {
      judgeNack(before, now, nacks.getFirst());
    } else if (nacks.isEmpty() && failures.stream().allMatch(it -> it.lostWorker() != null)) {
      judgeLoss(before, now, policy);
    }
  }

  private static boolean concerns(NackMessage nack, Standing leased) {
    return nack.queue().equals(leased.queue())
        && nack.message().equals(leased.message().id())
        && (nack.lease().equals(LeaseId.NONE) || nack.lease().equals(leased.lease()))
        && !leased.rejects(nack);
  }

  private void judgeNack(Standing before, Standing now, NackMessage nack) {
    Setbacks earlier = before.message().setbacks();
    if (nack.isAbandoned()) {
      check(now.attempts() > before.attempts(), "an abandoned job has not failed", before, now);
      judgeDelay(before, now, FailurePlan.ABANDONED_MILLIS_MIN, Integer.MAX_VALUE);
    } else if (nack.verdict() instanceof NackVerdict.Decline(var isUnknownType)) {
      boolean mayDie = !isUnknownType && earlier.undecodable() + 1 >= DECLINES_MAX;
      boolean isSpared =
          !hasLeft(before, now)
              && now.attempts() == before.attempts()
              && now.message().setbacks().declines() == earlier.declines() + 1
              && lossesOf(now) == earlier.losses();
      check(isSpared || mayDie, "a decline was not counted as such", before, now);
      judgeDelay(before, now, 1, FailurePlan.declineMillisMax(earlier.declines() + 1));
    } else if (now.attempts() == before.attempts()) {
      check(lossesOf(now) == earlier.losses(), "a snooze has reset the losses", before, now);
      check(
          !(nack.verdict() instanceof NackVerdict.Snooze && now.message().isRetry()),
          "a snoozed job counts as retrying",
          before,
          now);
    }
  }

  private void judgeLoss(Standing before, Standing now, Policy policy) {
    int losses = lossesOf(before) + 1;
    if (hasLeft(before, now)) {
      boolean mayDie = policy.maxAttempts().stream().anyMatch(max -> isFatal(losses, max));
      check(mayDie, "a lost job was given up too early", before, now);
      return;
    }
    boolean mustDie =
        policy.hasTarget() && policy.maxAttempts().stream().allMatch(max -> isFatal(losses, max));
    check(!mustDie, "a lost job was not given up", before, now);
    boolean isSpared = now.attempts() == before.attempts() && lossesOf(now) == losses;
    check(isSpared, "a loss was not counted as such", before, now);
    judgeDelay(before, now, 1, FailurePlan.lossMillisMax(losses));
  }

  private static boolean isFatal(int losses, int maxAttempts) {
    return maxAttempts == 1 || (maxAttempts > 1 && losses >= LOSSES_MAX);
  }

  /** A message that keeps its position waits for a pause instead, which other rules check. */
  private void judgeDelay(Standing before, Standing now, long leastMillis, long mostMillis) {
    if (hasLeft(before, now) || now.position().equals(before.position())) {
      return;
    }
    long millis =
        now.state() == State.DELAYED ? (now.untilMicros() - entry.nowMicros()) / 1_000 : 0;
    check(millis >= leastMillis && millis <= mostMillis, "the delay is wrong", before, now);
  }

  /** Whether a message has moved to another queue, or is about to. */
  private static boolean hasLeft(Standing before, Standing now) {
    return now.isDeadLetter() || !now.queue().equals(before.queue());
  }

  private static int lossesOf(Standing standing) {
    return standing.message().setbacks().losses();
  }

  private void check(boolean condition, String problem, Standing before, Standing now) {
    if (!condition) {
      misstep.accept(Invariant.SETBACKS_EXACT, problem + ": from " + before + " to " + now);
    }
  }
}
