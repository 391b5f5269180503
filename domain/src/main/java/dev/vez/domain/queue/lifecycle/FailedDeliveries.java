package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.LeaseOverdue;
import dev.vez.domain.effect.StoppedAttemptFailed;
import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.limit.LimitTable;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.LeaseRecord;

/**
 * Handles failed attempts: the message is retried, immediately or later, or moves to the
 * dead-letter queue. Its failure history is kept.
 */
public final class FailedDeliveries {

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
            lease.message.nextAttempt(),
            command.kind(),
            command.failedAtMillis(),
            command.error(),
            command.stackTrace());
    WorkReport report =
        command.kind() == FailedAttempt.Kind.NACKED ? command.report() : WorkReport.NONE;
    return fail(lease, attempt, command.verdict(), report);
  }

  /** Counts failed attempts that no consumer has reported, or has them judged. */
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
      if (command.awaitsVerdict()) {
        awaitVerdict(lease, command.kind());
      } else {
        counted++;
        if (fail(lease, attempt(lease, command.kind()), new NackVerdict.Backoff(), WorkReport.NONE)
            instanceof NackMessage.DeadLettered) {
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
    FailedAttempt attempt =
        new FailedAttempt(
            lease.message.nextAttempt(), kind, group.wallMillis(), "the job was stopped");
    NackMessage.Outcome outcome = fail(lease, attempt, new NackVerdict.Backoff(), WorkReport.NONE);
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
                lease.state() == LeaseRecord.State.DISCONNECTED));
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
    return new LeasedMessage(lease.message.id(), lease.id);
  }

  private FailedAttempt attempt(Lease lease, FailedAttempt.Kind kind) {
    return new FailedAttempt(
        lease.message.nextAttempt(), kind, group.wallMillis(), /* error= */ "");
  }

  private NackMessage.Outcome fail(
      Lease lease, FailedAttempt attempt, NackVerdict verdict, WorkReport report) {
    leases.end(lease, report);
    boolean isCounted =
        verdict instanceof NackVerdict.Pause pause
            ? pause(lease, pause)
            : !(verdict instanceof NackVerdict.Snooze);
    MessageQueue queue = lease.flow.queue;
    if (lease.isLast()) {
      ended.endSuperseded(lease, lease.message);
      return new NackMessage.Dropped(lease.message.nextAttempt());
    }
    // The attempt of a stopped job counts, whatever the verdict.
    if (!isCounted && !lease.isStopped()) {
      retry(lease, lease.message, verdict);
      return verdict instanceof NackVerdict.Pause
          ? new NackMessage.Paused(lease.message.attempts())
          : new NackMessage.Snoozed();
    }
    group.report(ActivityListener.Event.FAILED, lease.flow, attempt.description());
    FailureHistory history =
        deadLetters
            .historyOf(queue, lease.message)
            .leasedAt(group.wallMillisAt(lease.startMicros()))
            .with(attempt);
    MessageMetadata message = lease.message.withOneMoreAttempt(group.changes.hashOf(history));
    boolean isDead = isDead(queue, message, verdict);
    MessageQueue target = isDead ? queue.deadLetterQueue() : null;
    if (target != null && deadLetters.hasRoom()) {
      deadLetters.add(lease.flow, target, lease.message, message, history);
      return new NackMessage.DeadLettered(message.attempts());
    }
    write(lease, message, history);
    if (target != null) {
      deadLetters.addLater(lease.flow, group.entry.nextPosition(), message, history);
      return new NackMessage.DeadLettered(message.attempts());
    }
    if (isDead) {
      deadLetters.countMissingQueue(queue);
    }
    retry(lease, message, verdict);
    return verdict instanceof NackVerdict.Pause
        ? new NackMessage.Paused(message.attempts())
        : new NackMessage.Retried(message.attempts(), isDead);
  }

  private void write(Lease lease, MessageMetadata message, FailureHistory history) {
    MessageQueue queue = lease.flow.queue;
    group.changes.replaceFailures(
        queue.sum,
        lease.message,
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
    if (sharedLimit == null || !lease.message.sharedLimits().contains(sharedLimit)) {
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

  private boolean isDead(MessageQueue queue, MessageMetadata message, NackVerdict verdict) {
    return switch (verdict) {
      case NackVerdict.DeadLetter() -> true;
      case NackVerdict.Pause pause when !pause.isFromWorker() -> false;
      default -> queue.areUsedUp(message.attempts());
    };
  }

  /**
   * Returns a message to its flow, at once or after a delay. If the queue keeps the order, the
   * message returns to its position, and its lane waits, or else its whole flow.
   */
  private void retry(Lease lease, MessageMetadata message, NackVerdict verdict) {
    MessageQueue queue = lease.flow.queue;
    long backoffMillis =
        RetryBackoff.delayMillis(message, queue.settings().number(Setting.MAX_RETRY_DELAY));
    long delayMillis =
        switch (verdict) {
          case NackVerdict.Retry(var chosen, var isMinimum) ->
              isMinimum ? Math.max(chosen, backoffMillis) : chosen;
          case NackVerdict.Snooze(var chosen) -> chosen;
          case NackVerdict.Pause pause -> pause.isMinimum() ? backoffMillis : 0;
          case NackVerdict.Backoff _, NackVerdict.DeadLetter _ -> backoffMillis;
        };
    long dueMicros = group.logTimeMicros() + delayMillis * 1_000;
    if (verdict instanceof NackVerdict.Pause || queue.keepsOrder(message)) {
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

  /** Pauses the lane or flow of a message until its retry, unless the message has expired. */
  private void holdBack(Lease lease, long dueMicros) {
    long now = group.logTimeMicros();
    if (dueMicros > now && !lease.message.traits().hasExpired(now)) {
      waiting.lanes.pauseForRetry(lease, dueMicros);
    }
  }
}
