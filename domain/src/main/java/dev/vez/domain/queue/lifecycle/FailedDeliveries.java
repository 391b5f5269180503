package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.effect.LeaseOverdue;
import dev.vez.domain.effect.StoppedAttemptFailed;
import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Setbacks;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.limit.LimitTable;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.queue.stats.WorkerIncident;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.LeaseRecord;
import java.util.List;

/**
 * Handles deliveries that end without success: failed attempts, and declines and losses, which use
 * no attempt. The message is retried, immediately or later, or moves to the dead-letter queue. Its
 * failure history is kept.
 */
public final class FailedDeliveries {

  /** A job that hangs takes another thread with each attempt, so its retry must not come soon. */
  private static final long ABANDONED_MILLIS_MIN = 60_000;

  private final GroupState group;
  private final WaitingMessages waiting;
  private final EndedMessages ended;
  private final LeaseRegistry leases;
  private final DeadLetters deadLetters;
  private final LimitTable limitTable;

  public FailedDeliveries(
      GroupState group,
      LeaseRegistry leases,
      LimitTable limitTable,
      WaitingMessages waiting,
      DeadLetters deadLetters,
      EndedMessages ended) {
    this.group = group;
    this.leases = leases;
    this.limitTable = limitTable;
    this.waiting = waiting;
    this.deadLetters = deadLetters;
    this.ended = ended;
  }

  /** Handles a nack from the consumer. */
  NackMessage.Outcome nacked(Lease lease, NackMessage command) {
    FailedAttempt attempt =
        new FailedAttempt(
            lease.message().nextAttempt(),
            command.kind(),
            command.failedAtMillis(),
            command.error(),
            command.stackTrace());
    WorkReport report =
        command.kind() == FailedAttempt.Kind.NACKED ? command.report() : WorkReport.NONE;
    leases.end(lease, report);
    if (command.isAbandoned()) {
      group.report(
          lease.flow, new WorkerIncident.Abandoned(lease.message().id(), command.jobType()));
    } else if (command.verdict() instanceof NackVerdict.Decline(var isUnknownType)
        && !lease.isStopped()
        && !ended.isSuperseded(lease)) {
      return declined(lease, attempt, isUnknownType, command.jobType());
    }
    List<Long> delays =
        command.backoffMillis() < 0
            ? lease.flow.queue.retryDelays()
            : List.of(command.backoffMillis());
    return fail(lease, attempt, command.verdict(), delays, command.isAbandoned());
  }

  /** Counts losses, or failed attempts that no consumer has reported, or has those judged. */
  public FailLeases.Outcome failed(FailLeases command) {
    MessageQueue queue = group.queue(command.queue());
    int counted = 0;
    int deadLettered = 0;
    for (LeasedMessage each : command.messages()) {
      Lease lease = queue == null ? null : queue.lease(each.id());
      if (lease == null
          || !lease.id.equals(each.lease())
          || lease.isActive() // Its consumer has extended it meanwhile.
          || lease.hasFailed()) {
        continue;
      }
      if (command.lostWorker() != null && !lease.isStopped()) {
        counted++;
        if (lost(lease, command.kind(), command.lostWorker())) {
          deadLettered++;
        }
      } else if (command.awaitsVerdict()) {
        awaitVerdict(lease, command.kind());
      } else {
        counted++;
        if (fail(lease, attempt(lease, command.kind(), "")) instanceof NackMessage.DeadLettered) {
          deadLettered++;
        }
      }
    }
    return new FailLeases.Failed(counted, deadLettered);
  }

  /**
   * Fails the attempt of a stopped job that its worker has not nacked. Neither the leader nor a
   * script is asked, so nothing can delay the end of the lease.
   */
  void stopped(Lease lease, FailedAttempt.Kind kind) {
    NackMessage.Outcome outcome = fail(lease, attempt(lease, kind, "the job was stopped"));
    group.entry.effect(
        new StoppedAttemptFailed(
            lease.flow.queue.id, lease.id, kind, outcome instanceof NackMessage.DeadLettered));
  }

  /** Asks the leader about a lease whose deadline has passed, for the first time or again. */
  void overdue(Lease lease) {
    switch (lease.state()) {
      case EXPIRED, DISCONNECTED -> {
        await(lease, lease.state());
        group.entry.effect(
            new LeaseOverdue(
                lease.flow.queue.id,
                leased(lease),
                lease.state() == LeaseRecord.State.DISCONNECTED,
                lease.isClaimed()));
      }
      case ACTIVE -> throw new IllegalStateException("Lease " + lease.id + " has not expired");
      case FAILED_BY_EXPIRY -> awaitVerdict(lease, FailedAttempt.Kind.EXPIRED);
      case FAILED_BY_DISCONNECT -> awaitVerdict(lease, FailedAttempt.Kind.DISCONNECTED);
    }
  }

  private void awaitVerdict(Lease lease, FailedAttempt.Kind kind) {
    LeaseRecord.State state =
        kind == FailedAttempt.Kind.DISCONNECTED
            ? LeaseRecord.State.FAILED_BY_DISCONNECT
            : LeaseRecord.State.FAILED_BY_EXPIRY;
    await(lease, state);
    group.entry.effect(new VerdictNeeded(lease.flow.queue.id, leased(lease), kind));
  }

  private void await(Lease lease, LeaseRecord.State state) {
    leases.await(lease, state, group.pendingVerdicts.askAgainMicros(lease.flow.queue));
  }

  private static LeasedMessage leased(Lease lease) {
    return new LeasedMessage(lease.message().id(), lease.id);
  }

  private FailedAttempt attempt(Lease lease, FailedAttempt.Kind kind, String error) {
    return new FailedAttempt(lease.message().nextAttempt(), kind, group.wallMillis(), error);
  }

  /** Ends a lease with a failed attempt that no consumer has reported. */
  private NackMessage.Outcome fail(Lease lease, FailedAttempt attempt) {
    leases.end(lease, WorkReport.NONE);
    return fail(
        lease,
        attempt,
        new NackVerdict.Backoff(),
        lease.flow.queue.retryDelays(),
        /* isAbandoned= */ false);
  }

  /** Applies a verdict to the message of a lease that has ended. */
  private NackMessage.Outcome fail(
      Lease lease,
      FailedAttempt attempt,
      NackVerdict verdict,
      List<Long> delays,
      boolean isAbandoned) {
    boolean isCounted =
        verdict instanceof NackVerdict.Pause pause
            ? pause(lease, pause)
            : !(verdict instanceof NackVerdict.Snooze);
    if (ended.isSuperseded(lease)) {
      ended.endSuperseded(lease, lease.message());
      return new NackMessage.Dropped(lease.message().nextAttempt());
    }
    // The attempt of a stopped or abandoned job counts, whatever the verdict.
    if (!isCounted && !lease.isStopped() && !isAbandoned) {
      Setbacks setbacks = lease.message().setbacks();
      MessageMetadata message =
          lease
              .message()
              .with(
                  verdict instanceof NackVerdict.Snooze
                      ? setbacks.snoozed()
                      : setbacks.withoutDeclines());
      return retry(
          lease,
          message,
          delayMillis(message, verdict, delays),
          verdict instanceof NackVerdict.Pause
              ? new NackMessage.Paused(message.attempts(), /* isCounted= */ false)
              : new NackMessage.Snoozed());
    }
    group.report(ActivityListener.Event.FAILED, lease.flow, attempt.description());
    group.reportResolved(lease.flow.queue, lease.message().id(), /* hasSucceeded= */ false);
    boolean isDead = isDead(lease.flow.queue, attempt.number(), verdict);
    if (isDead && deadLetter(lease, attempt)) {
      return new NackMessage.DeadLettered(attempt.number());
    }
    FailureHistory history = historyWith(lease, attempt);
    MessageMetadata message = lease.message().withOneMoreAttempt(group.changes.hashOf(history));
    write(lease, message, history);
    return retry(
        lease,
        message,
        Math.max(delayMillis(message, verdict, delays), isAbandoned ? ABANDONED_MILLIS_MIN : 0),
        verdict instanceof NackVerdict.Pause
            ? new NackMessage.Paused(message.attempts(), /* isCounted= */ true)
            : new NackMessage.Retried(message.attempts(), isDead));
  }

  /** Counts a decline for the message of a lease that has ended. */
  private NackMessage.Outcome declined(
      Lease lease, FailedAttempt attempt, boolean isUnknownType, String jobType) {
    Setbacks setbacks = lease.message().setbacks().declined(isUnknownType);
    int declines = isUnknownType ? setbacks.unknownType() : setbacks.undecodable();
    boolean isDead =
        !isUnknownType && declines >= Setbacks.DECLINES_MAX && deadLetter(lease, attempt);
    long delayMillis = isDead ? 0 : RetryBackoff.afterDecline(lease.message().id(), declines);
    group.report(
        lease.flow,
        new WorkerIncident.Declined(
            lease.message().id(), jobType, isUnknownType, attempt.error(), delayMillis, isDead));
    return isDead
        ? new NackMessage.DeadLettered(attempt.number())
        : retry(lease, lease.message().with(setbacks), delayMillis, new NackMessage.Declined());
  }

  /** Ends a lease whose worker was lost. Returns whether the message has become a dead letter. */
  private boolean lost(Lease lease, FailedAttempt.Kind kind, String worker) {
    leases.end(lease, WorkReport.NONE);
    if (ended.isSuperseded(lease)) {
      ended.endSuperseded(lease, lease.message());
      return false;
    }
    Setbacks setbacks = lease.message().setbacks().lost();
    int losses = setbacks.losses();
    int maxAttempts = lease.flow.queue.maxAttempts();
    // A job with a single attempt must never start twice.
    boolean isLast = maxAttempts == 1 || (maxAttempts > 0 && losses >= Setbacks.LOSSES_MAX);
    boolean isDead = isLast && deadLetter(lease, attempt(lease, kind, lossError(losses, worker)));
    group.report(lease.flow, new WorkerIncident.Lost(lease.message().id(), losses, worker, isDead));
    if (!isDead) {
      long delayMillis = RetryBackoff.afterLoss(lease.message().id(), losses);
      putBack(lease, lease.message().with(setbacks), delayMillis, /* isPaused= */ false);
    }
    return isDead;
  }

  private static String lossError(int losses, String worker) {
    return "its worker was lost "
        + (losses == 1 ? "" : losses + " times ")
        + "while this job was running"
        + (worker.isEmpty() ? "" : " (last worker: " + worker + ")");
  }

  /**
   * Makes the message of a lease that has ended a dead letter, with one more failed attempt.
   * Returns false and leaves the message alone if its queue has no dead-letter queue.
   */
  private boolean deadLetter(Lease lease, FailedAttempt attempt) {
    MessageQueue target = lease.flow.queue.deadLetterQueue();
    if (target == null) {
      deadLetters.countMissingQueue(lease.flow.queue);
      return false;
    }
    FailureHistory history = historyWith(lease, attempt);
    MessageMetadata message = lease.message().withOneMoreAttempt(group.changes.hashOf(history));
    if (deadLetters.hasRoom()) {
      deadLetters.add(lease.flow, target, lease.message(), message, history);
    } else {
      write(lease, message, history);
      deadLetters.addLater(lease.flow, group.entry.nextPosition(), message, history);
    }
    return true;
  }

  private FailureHistory historyWith(Lease lease, FailedAttempt attempt) {
    return deadLetters
        .historyOf(lease.flow.queue, lease.message())
        .leasedAt(group.wallMillisAt(lease.startMicros()))
        .with(attempt);
  }

  private void write(Lease lease, MessageMetadata message, FailureHistory history) {
    MessageQueue queue = lease.flow.queue;
    group.changes.replaceFailures(
        queue.sum,
        lease.message(),
        new FailureHistoryRecord(queue.id, message.published(), history),
        message.failuresHash());
  }

  /**
   * Pauses the lane or the tenant of a message, or one of its shared limits. It cannot pause the
   * shared limits of other messages.
   *
   * @return whether the attempt counts
   */
  private boolean pause(Lease lease, NackVerdict.Pause verdict) {
    long untilMicros = group.logTimeMicros() + verdict.delayMillis() * 1_000;
    String sharedLimit = verdict.sharedLimit();
    if (sharedLimit == null || !lease.message().sharedLimits().contains(sharedLimit)) {
      waiting.lanes.pauseLaneOrFlow(lease, untilMicros);
    } else if (limitTable.pause(lease.flow.queue, sharedLimit, untilMicros)) {
      return false;
    } else {
      // Like the paused limit, this holds back all lanes: the others may need the same limit.
      lease.flow.limits.pauseUntil(untilMicros);
    }
    // It is not the fault of a worker's message if the queue has paused too many shared limits.
    return sharedLimit == null || !verdict.isFromWorker();
  }

  private boolean isDead(MessageQueue queue, int attempts, NackVerdict verdict) {
    return switch (verdict) {
      case NackVerdict.DeadLetter() -> true;
      case NackVerdict.Pause pause when !pause.isFromWorker() -> false;
      default -> queue.areUsedUp(attempts);
    };
  }

  private static long delayMillis(MessageMetadata message, NackVerdict verdict, List<Long> delays) {
    long backoffMillis = RetryBackoff.delayMillis(message, delays);
    return switch (verdict) {
      case NackVerdict.Retry(var chosen, var isMinimum) ->
          isMinimum ? Math.max(chosen, backoffMillis) : chosen;
      case NackVerdict.Snooze(var chosen) -> chosen;
      case NackVerdict.Pause pause -> pause.isMinimum() ? backoffMillis : 0;
      case NackVerdict.Backoff _, NackVerdict.DeadLetter _, NackVerdict.Decline _ -> backoffMillis;
    };
  }

  /** Puts a message back, and returns {@code outcome} unless it will never be delivered again. */
  private NackMessage.Outcome retry(
      Lease lease, MessageMetadata message, long delayMillis, NackMessage.Outcome outcome) {
    boolean isObsolete = waiting.endingOf(message.traits()) != null;
    putBack(lease, message, delayMillis, outcome instanceof NackMessage.Paused);
    return isObsolete ? new NackMessage.Dropped(message.attempts()) : outcome;
  }

  /**
   * Returns a message to its flow, at once or after a delay. After a pause, or if the queue keeps
   * the order, the message returns to its position, and its lane waits, or else its whole flow.
   */
  private void putBack(Lease lease, MessageMetadata message, long delayMillis, boolean isPaused) {
    long dueMicros = group.logTimeMicros() + delayMillis * 1_000;
    if (isPaused || lease.flow.queue.keepsOrder(message)) {
      holdBack(lease, dueMicros);
      waiting.putBack(lease, message);
    } else if (delayMillis > 0) {
      waiting.put(
          lease.flow,
          new Place.Delayed(dueMicros, RowKind.MESSAGE),
          group.entry.nextPosition(),
          message);
    } else {
      waiting.putBack(lease.flow, /* position= */ null, message);
    }
  }

  /** Pauses the lane or flow of a message until its retry, or until the message expires. */
  private void holdBack(Lease lease, long dueMicros) {
    long expiresMicros = lease.message().traits().expiresMicros();
    long untilMicros = expiresMicros == 0 ? dueMicros : Math.min(dueMicros, expiresMicros);
    if (untilMicros > group.logTimeMicros()) {
      waiting.lanes.pauseForRetry(lease.flow, lease.message(), untilMicros);
    }
  }
}
