package dev.vez.simulation.audit;

import dev.vez.domain.config.Setting;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.RecordKey.OfLane;
import dev.vez.ports.delivery.Verdict;
import dev.vez.simulation.audit.Event.Delivered;
import dev.vez.simulation.audit.Event.LeaseBegun;
import dev.vez.simulation.audit.Event.SettleCalled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Checks leases: whether each may begin, and the answers to calls that refer to one. */
final class LeaseAudit {

  private static final long VERDICT_MILLIS_MAX = TimeUnit.DAYS.toMillis(7);

  private final RunFacts facts;
  private final QueueStories queues;
  private final Findings findings;

  /**
   * Log time at which a tenant of any queue was last resumed, which ends the wait of its messages.
   */
  private final Map<String, Long> resumedMicros = new HashMap<>();

  /** The pauses that administrators have set for each lane, in order. */
  private final Map<OfLane, List<LanePause>> lanePauses = new HashMap<>();

  private record LanePause(long setMicros, long untilMicros) {}

  /** The queues in which jobs may have been stopped or cancelled. */
  private final Set<String> stopping = new HashSet<>();

  LeaseAudit(RunFacts facts, QueueStories queues, Findings findings) {
    this.facts = facts;
    this.queues = queues;
    this.findings = findings;
  }

  /**
   * A message was delivered. Returns its lease, or null if that lease was delivered before.
   *
   * @param begun the lease according to the log; null if the log has no such lease
   */
  @Nullable LeaseStory delivered(
      MessageStory message, Delivered event, @Nullable LeaseBegun begun, GroupLog log, long at) {
    LeaseStory earlier = message.leaseBefore(event.lease());
    if (message.lease(event.lease()) != null) {
      findings.breach(
          Invariant.LEASE_DELIVERED_ONCE,
          "Lease " + event.lease() + " of " + message + " was delivered twice");
      return null;
    }
    long beginMicros = log.micros(event.lease().index());
    checkExistence(message, event);
    if (begun != null && begun.isLastAttempt() != event.isLastAttempt()) {
      findings.breach(
          Invariant.LAST_ATTEMPT_ANNOUNCED,
          "The settings say " + begun + ", but the consumer has received " + event);
    }
    LeaseStory lease =
        new LeaseStory(
            event.lease(),
            log.term(event.lease().index()),
            event,
            at,
            beginMicros,
            beginMicros + millis(queues.visibilityMillis(event.queue())));
    if (earlier != null) {
      checkSuccession(message, earlier, lease);
      checkAttempts(message, earlier, lease);
      checkWay(message, earlier, lease, retryMicros(earlier, begun));
    }
    LeaseStory later = message.leaseAfter(event.lease());
    if (later != null) {
      // In a cluster, a deposed leader may deliver an old lease late.
      if (!facts.isReplicated()) {
        findings.breach(
            Invariant.AT_MOST_ONE_LIVE_LEASE,
            message + " was leased as " + event.lease() + " after " + later.id);
      }
      // The new leader may have returned the message before the deadline of this lease.
      lease.returned = true;
    }
    message.add(lease);
    return lease;
  }

  private void checkExistence(MessageStory message, Delivered event) {
    if (message.answer != null && message.answer.isFailure()) {
      findings.breach(
          Invariant.UNKNOWN_NEVER_REPORTED_AS_FAILURE,
          "The publish of "
              + message
              + " was answered "
              + message.answer
              + ", but it was delivered");
    }
    if (message.acked
        && (message.ackedUnder.equals(LeaseId.NONE)
            ? event.lease().index() > message.ackedUpToIndex
            : event.lease().compareTo(message.ackedUnder) > 0)) {
      findings.breach(
          Invariant.NO_SETTLED_MESSAGE_RETURNS,
          message + " was acked, and then leased again as " + event.lease());
    }
    Long deletedUpTo = queues.deletedUpToIndex(message);
    if (deletedUpTo != null && event.lease().index() > deletedUpTo) {
      findings.breach(
          Invariant.DELETED_QUEUE_STAYS_DELETED,
          message + " was leased as " + event.lease() + ", but its queue had been deleted");
    }
  }

  private void checkSuccession(MessageStory message, LeaseStory earlier, LeaseStory lease) {
    if (!earlier.mayBeEnded()
        && message.namelessNacks == 0
        && lease.beginMicros < deadlineMicros(earlier)) {
      findings.breach(
          Invariant.AT_MOST_ONE_LIVE_LEASE,
          message
              + " was leased as "
              + lease.id
              + ", "
              + (deadlineMicros(earlier) - lease.beginMicros)
              + " us of log time before the deadline of "
              + earlier.id);
    }
  }

  private void checkAttempts(MessageStory message, LeaseStory earlier, LeaseStory lease) {
    int least = earlier.nacked && !earlier.isExcused ? earlier.attempts + 1 : earlier.attempts;
    if (queues.mayBeRedriven(message, earlier.seenAt)) {
      // A redrive resets the attempts. One failure later, the message can be a dead letter again
      // before it is delivered.
      least = lease.queue.equals(message.call.queue()) ? 0 : 1;
    }
    if (lease.attempts < least) {
      findings.breach(
          Invariant.ATTEMPTS_ONLY_GROW,
          message
              + " had "
              + lease.attempts
              + " attempts under lease "
              + lease.id
              + ", but should have had "
              + least
              + " or more after "
              + earlier.id);
    }
  }

  /** Checks that the verdict was followed, and that the message is in the right queue. */
  private void checkWay(
      MessageStory message, LeaseStory earlier, LeaseStory lease, long retryMicros) {
    String queue = message.call.queue();
    if (!lease.queue.equals(queue) || queues.mayBeRedriven(message, earlier.seenAt)) {
      return;
    }
    if (!earlier.queue.equals(queue)) {
      findings.breach(
          Invariant.DEAD_LETTERS_MOVE,
          message + " was a dead letter under " + earlier.id + ", but returned without a redrive");
    } else if (earlier.isDeadLetter && !mayLackDeadLetterQueue(earlier)) {
      findings.breach(
          Invariant.DEAD_LETTERS_MOVE,
          message
              + " was given up by its worker or script after "
              + earlier.id
              + ", but remained in its queue");
    } else if (!earlier.isDeadLetter
        && lease.beginMicros < retryMicros
        && resumedMicros.getOrDefault(message.call.key(), -1L) < earlier.beginMicros) {
      findings.breach(
          Invariant.DELAY_KEPT,
          message
              + " was leased as "
              + lease.id
              + ", "
              + (retryMicros - lease.beginMicros)
              + " us of log time before the end of its delay");
    }
  }

  /** A message stays in its queue if the dead-letter queue is missing. The ledger checks that. */
  private boolean mayLackDeadLetterQueue(LeaseStory earlier) {
    return facts.sharesDeadLetters()
        && !queues.certainlyExists(RunFacts.SHARED_DEAD_LETTERS, earlier.seenAt);
  }

  /**
   * Returns the earliest log time of the lease after {@code earlier}. If a message waits because
   * its lane is paused, it waits only until the end of a pause that an administrator sets later.
   */
  private long retryMicros(LeaseStory earlier, @Nullable LeaseBegun next) {
    if (next == null) {
      return earlier.retryMicros;
    }
    return lanePauses
        .getOrDefault(new OfLane(next.queue(), next.key(), next.lane()), List.of())
        .stream()
        .filter(pause -> pause.setMicros() >= earlier.beginMicros)
        .mapToLong(LanePause::untilMicros)
        .reduce(earlier.retryMicros, Math::min);
  }

  /** Notes the tenants that an entry has resumed, and the pauses of lanes that it has replaced. */
  void scheduled(Event.Scheduled entry) {
    for (OfLane lane : entry.unblocked()) {
      lanePauses
          .computeIfAbsent(lane, _ -> new ArrayList<>())
          .add(new LanePause(entry.logTimeMicros(), entry.logTimeMicros()));
    }
    for (Event.Paused pause : entry.pauses()) {
      if (pause.isReplacing()) {
        lanePauses
            .computeIfAbsent(
                new OfLane(pause.queue(), pause.key(), pause.lane()), _ -> new ArrayList<>())
            .add(new LanePause(entry.logTimeMicros(), pause.untilMicros()));
      }
    }
    entry.tenantSettings().stream()
        .flatMap(change -> change.values().stream())
        .filter(each -> each.setting() == Setting.PAUSED)
        .forEach(each -> resumedMicros.merge(each.tenant(), entry.logTimeMicros(), Math::max));
  }

  /** A call that settles a message or extends its lease starts. */
  void called(MessageStory message, SettleCalled call) {
    switch (call.verb()) {
      case ACK -> message.openAcks++;
      case NACK -> nacksOf(message, call, 1);
      case EXTEND -> {}
    }
  }

  /** The call was answered. A call without an answer remains open. */
  void answered(
      MessageStory message,
      SettleCalled call,
      AuditedAnswer answer,
      long calledAt,
      long calledAtMicros,
      GroupLog log) {
    if (answer == AuditedAnswer.UNKNOWN) {
      return;
    }
    if (answer == AuditedAnswer.ACCEPTED) {
      checkAccepted(message, call, calledAt, log);
      accept(message, call, calledAtMicros, log);
    }
    switch (call.verb()) {
      case ACK -> message.openAcks--;
      case NACK -> {
        if (answer.isFailure() || !call.lease().equals(LeaseId.NONE)) {
          nacksOf(message, call, -1);
        }
      }
      case EXTEND -> {}
    }
    if (answer == AuditedAnswer.LEASE_NOT_FOUND) {
      checkRefused(message, call, log);
    }
  }

  private static void nacksOf(MessageStory message, SettleCalled call, int change) {
    LeaseStory lease = message.lease(call.lease());
    if (lease == null) {
      message.namelessNacks += change;
    } else {
      lease.openNacks += change;
    }
  }

  /** If calls are forwarded, answers may arrive in another order than the calls were executed. */
  private void checkAccepted(MessageStory message, SettleCalled call, long calledAt, GroupLog log) {
    LeaseStory last = message.lastLease();
    long lastChangeAt = Math.max(message.settledAt, last == null ? 0 : last.seenAt);
    if (facts.isRouted() && lastChangeAt >= calledAt) {
      return;
    }
    // An ack is accepted under any lease while nobody has the message: if the last lease has ended,
    // or if a nack without a lease may have ended it.
    boolean isNamed =
        !call.lease().equals(LeaseId.NONE)
            && !(call.verb() == Event.Verb.ACK
                && last != null
                && (mayHaveEnded(last, log) || message.namelessNacks > 0));
    if (isNamed && last != null && last.id.compareTo(call.lease()) > 0) {
      findings.breach(
          Invariant.STALE_LEASE_REFUSED,
          call.verb()
              + " of "
              + message
              + " with lease "
              + call.lease()
              + " and was accepted after "
              + last.id);
    }
    if (message.acked) {
      findings.breach(
          Invariant.STALE_LEASE_REFUSED,
          call.verb() + " of " + message + " was accepted after an ack was");
    }
    if (isNamed && last != null && last.id.equals(call.lease()) && last.nacked) {
      findings.breach(
          Invariant.STALE_LEASE_REFUSED,
          call.verb() + " of " + message + " with lease " + call.lease() + ", which was nacked");
    }
  }

  private void accept(MessageStory message, SettleCalled call, long calledAtMicros, GroupLog log) {
    LeaseStory lease = message.lease(call.lease());
    switch (call.verb()) {
      case ACK -> {
        message.acked = true;
        // Later leases may have begun before a late ack.
        message.ackedUnder = lease == null || mayHaveEnded(lease, log) ? LeaseId.NONE : lease.id;
        message.ackedUpToIndex = log.lastIndex();
      }
      case NACK -> {
        Verdict verdict = call.verdict();
        if (verdict != null && !isValid(message, verdict)) {
          findings.breach(
              Invariant.INVALID_VERDICT_REJECTED, verdict + " was accepted for " + message);
        } else if (lease != null) {
          lease.nacked = true;
          if (verdict == null) {
            decide(message, lease, calledAtMicros);
          } else {
            decide(verdict, lease, calledAtMicros);
          }
          if (call.isAbandoned()) {
            lease.isExcused = false;
            lease.retryMicros =
                Math.max(
                    lease.retryMicros, calledAtMicros + millis(FailurePlan.ABANDONED_MILLIS_MIN));
          }
        }
      }
      case EXTEND -> {
        if (lease != null) {
          lease.deadlineMicros =
              Math.max(lease.deadlineMicros, calledAtMicros + millis(call.durationMillis()));
        }
      }
    }
  }

  private static boolean isValid(MessageStory message, Verdict verdict) {
    return switch (verdict) {
      case Verdict.RetryAfter(var millis, _) -> millis <= VERDICT_MILLIS_MAX;
      case Verdict.Snooze(var millis) -> millis <= VERDICT_MILLIS_MAX;
      case Verdict.Permanent _, Verdict.Decline _ -> true;
      case Verdict.Pause(var millis, var limit, _) ->
          millis <= VERDICT_MILLIS_MAX
              && (limit.isEmpty()
                  || message.call.amounts().stream()
                      .anyMatch(each -> each.sharedLimit().equals(limit)));
    };
  }

  /** Records what the verdict of a worker demands, whatever a script would decide. */
  private static void decide(Verdict verdict, LeaseStory lease, long calledAtMicros) {
    switch (verdict) {
      case Verdict.RetryAfter(var delay, _) -> lease.retryMicros = calledAtMicros + millis(delay);
      case Verdict.Snooze(var delay) -> {
        lease.isExcused = true;
        lease.retryMicros = calledAtMicros + millis(Math.max(1_000, delay));
      }
      case Verdict.Decline _ -> {
        lease.isExcused = true;
        lease.retryMicros = calledAtMicros + millis(1);
      }
      case Verdict.Permanent() -> lease.isDeadLetter = true;
      case Verdict.Pause(var duration, var limit, _) when limit.isEmpty() ->
          lease.retryMicros = calledAtMicros + millis(Math.max(1_000, duration));
      case Verdict.Pause _ -> lease.isExcused = true; // PauseAudit checks the pause.
    }
  }

  /** Records the expected decision of the queue's script on a failed attempt, or the backoff. */
  private void decide(MessageStory message, LeaseStory lease, long calledAtMicros) {
    FailurePlan plan = Objects.requireNonNullElse(message.call.failure(), FailurePlan.NO_SCRIPT);
    if (lease.queue.equals(message.call.queue())) {
      lease.isDeadLetter = plan.isDeadAfter(lease.attempts + 1);
      lease.isExcused =
          !lease.isDeadLetter
              && message.call.amounts().stream()
                  .anyMatch(each -> each.sharedLimit().equals(plan.paused()));
      // A paused shared limit delays the message only as long as it is configured. PauseAudit
      // checks that.
      lease.retryMicros =
          lease.isExcused ? 0 : calledAtMicros + millis(plan.delayMillisMin(lease.attempts + 1));
    }
  }

  private void checkRefused(MessageStory message, SettleCalled call, GroupLog log) {
    LeaseStory lease = message.lease(call.lease());
    boolean isExcused =
        lease == null
            || mayHaveEnded(lease, log)
            || message.mayBeAcked()
            || message.namelessNacks > 0
            || queues.mayBeDeleted(message);
    if (!isExcused) {
      findings.breach(
          Invariant.NO_LEASE_TAKEN_BEFORE_DEADLINE,
          call.verb()
              + " of "
              + message
              + " with lease "
              + call.lease()
              + " was rejected before the deadline of the lease");
    }
  }

  /** A call starts that stops or cancels jobs. The ledger checks which leases it shortens. */
  void stopping(String queue) {
    stopping.add(queue);
  }

  boolean mayHaveEnded(LeaseStory lease, GroupLog log) {
    return lease.mayBeEnded() || log.lastMicros() >= deadlineMicros(lease);
  }

  private long deadlineMicros(LeaseStory lease) {
    return stopping.contains(lease.queue)
        ? Math.min(lease.deadlineMicros, lease.beginMicros + LeaseRecord.STOP_GRACE_MICROS)
        : lease.deadlineMicros;
  }

  private static long millis(long millis) {
    return millis == Long.MAX_VALUE ? 0 : TimeUnit.MILLISECONDS.toMicros(millis);
  }
}
