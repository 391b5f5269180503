// The logic of a subscription, without I/O or clock. Times without a unit are microseconds of the monotonic clock.
// Every client has the same state machine, and passes the scenarios in clients/conformance/worker. Change them together.
'use strict';

const { Attempt, MILLISECOND, SECOND, State, usesAttempt } = require('./attempt.js');
const { Outbound, REQUEST_BYTES } = require('./outbound.js');
const { PrefetchWindow } = require('./prefetch.js');
const { REFUSED, Settlements } = require('./settlements.js');

const TICK = 200 * MILLISECOND;

const GRACE = 5 * SECOND; // How long a handler has to stop before its job is settled without it.
const LAST_ANSWERS = 5 * SECOND; // How long a worker without running jobs waits for answers before it ends.
const LAST_STATUS = SECOND; // How long it then waits for the broker to end the stream.
const STALL_MIN = 5 * SECOND; // A stream is replaced if the broker confirms nothing within the timeout, but no sooner.
const TICK_COUNTED_MAX = SECOND; // So that a frozen process does not blame the broker.
const LIVENESS = 30 * SECOND;
const REMINDER = 60 * SECOND; // How often a warning about a lasting condition is repeated.
const SHORT_JOB = 5 * MILLISECOND;
const BACKOFF_MIN = 20 * MILLISECOND;
const BACKOFF_MAX = SECOND;
const BACKOFF_RESET = 10 * SECOND;

const ABANDONED_MIN = 4; // A worker ends once it has as many abandoned handlers as slots, but at least this many.
const DECLINED_TYPES_MAX = 100;
const SECONDS_MAX = 253_370_764_800; // The start of the year 9999. Date libraries end soon after it.

const NOT_FOUND = 5;

// INVALID_ARGUMENT, PERMISSION_DENIED, FAILED_PRECONDITION, UNIMPLEMENTED and UNAUTHENTICATED.
const FINAL_CODES = [3, 7, 9, 12, 16];

/** protobuf.js leaves an unknown value a number. */
const isKnown = (status) => typeof status === 'string' && status !== 'SETTLE_STATUS_UNSPECIFIED';

const isComplete = ({ leaseId, message }) => {
  const { seconds, nanos } = message?.timestamps?.publishedAt ?? {};
  const isTime = seconds >= 0 && seconds < SECONDS_MAX && nanos >= 0 && nanos < 1e9;
  return isTime && leaseId.length > 0 && message.id && message.metadata;
};

/**
 * Its public methods are the events. At first, the shell opens a stream. After each event, it calls `writable` as soon
 * as it can send, until that returns nothing.
 *
 * The shell's methods are the actions, which clients/conformance/worker/README.md describes. None of them may call the
 * state machine or the application.
 */
class WorkerStateMachine {
  abandoned = 0; // Handlers that still run although their jobs are settled.
  #hasEnded = false;
  #failure; // Why the subscription ends by itself: rejected or too_many_abandoned.
  #shell;
  #options;
  #outbound = new Outbound();
  #settlements;
  #window = new PrefetchWindow();
  #attempts = new Map(); // By message ID, until they are settled.
  #prefetched = [];
  #slots = new Set(); // In the order in which they were taken.
  #ticks = 0;
  #startedTick = 0;
  #tickedAt;
  #remindedAt;
  #failedAt;
  #declinedTypes = new Set(); // Those that were logged since `#remindedAt`.
  #isQueueMissing = false; // Whether that was logged since then.
  #backoff = BACKOFF_MIN;
  #isBlocked = false; // Whether the shell does not get to call handlers.
  #isDraining = false;
  #stopAt = Infinity; // When handlers get the stop signal.
  #endAt = Infinity; // When answers are given up.

  #link = 'connecting'; // Or open, closing or closed.
  #bytesMax = REQUEST_BYTES;
  #credit = 0;
  #starts = 0;
  #stalled = 0;
  #reportedAbandoned = 0;
  #unreported; // The job that has started last, until the broker knows.
  #mustReportNext = false;

  /**
   * The options are `concurrency`, the client's `timeout` and `shutdownTimeout`, `prefetch` (how many messages may wait
   * for a slot; undefined to adapt it to the jobs) and `reportedStarts` (see `#maySkipReport`).
   */
  constructor(shell, options, now) {
    this.#shell = shell;
    this.#options = { reportedStarts: 256, ...options };
    this.#settlements = new Settlements(shell, this.#outbound);
    this.#tickedAt = this.#remindedAt = this.#failedAt = now.micros;
  }

  /** Whether restarting the process would be pointless. It does not depend on the broker being reachable. */
  isHealthy(now) {
    return !this.#failure && (this.#hasEnded || (now.micros - this.#tickedAt < LIVENESS && !this.#isBlocked));
  }

  /** The attempts whose handlers run, and are not abandoned. */
  get running() {
    return [...this.#slots].filter(({ hasBegun }) => hasBegun);
  }

  // The stream

  /** The broker has accepted the stream, and has stated its limit for a request. */
  opened(bytesMax) {
    if (this.#link === 'connecting') {
      this.#link = 'open';
      this.#bytesMax = bytesMax;
      for (const attempt of this.#slots) {
        this.#outbound.extend(attempt); // The leases of the previous stream may soon end.
        this.#unreported = attempt;
      }
    }
  }

  /** The stream has ended, or could not be opened. The code is a gRPC status code. */
  closed(code, error, now) {
    if (this.#hasEnded) {
      return;
    }
    this.#leaveStream('closed');
    if (FINAL_CODES.includes(code)) {
      this.#failure = 'rejected';
      this.#shell.log('rejected', undefined, error);
      this.shutdown(this.#options.shutdownTimeout, now);
    }
    this.#endIfDrained(now);
    if (this.#hasEnded || this.#failure === 'rejected') {
      return;
    }
    const delay = now.micros - this.#failedAt > BACKOFF_RESET ? BACKOFF_MIN : this.#backoff;
    this.#backoff = Math.min(2 * delay, BACKOFF_MAX);
    this.#failedAt = now.micros;
    if (code === NOT_FOUND && !this.#isQueueMissing) {
      this.#isQueueMissing = true;
      this.#shell.log('queue_missing');
    } else if (code !== NOT_FOUND && delay < BACKOFF_MAX && this.#backoff === BACKOFF_MAX) {
      this.#shell.log('unreachable', undefined, error); // Once per outage, after about a second.
    }
    this.#link = 'connecting';
    this.#shell.connect(delay);
  }

  #disconnect(notice, detail) {
    this.#shell.log(notice, undefined, detail);
    this.#leaveStream('closing');
    this.#shell.disconnect();
  }

  #leaveStream(link) {
    this.#link = link;
    this.#credit = this.#starts = this.#stalled = this.#reportedAbandoned = 0;
    this.#unreported = undefined;
    this.#outbound.requeue();
    this.#releasePrefetched(); // After a leader change, they would stay leased.
  }

  /** Returns a vez.v1.SubscribeRequest with all that the broker must know now, or undefined if there is nothing. */
  writable(now) {
    if (this.#link !== 'open') {
      return undefined;
    }
    while (this.#prefetched.length > 0 && this.#freeSlots > 0) {
      this.#startNext(now);
    }
    const settle = this.#outbound.queued.length > 0 ? this.#outbound.take(now) : undefined;
    // If the process now crashes, only the jobs that were started count a loss.
    const started = this.#unreported?.leaseId;
    this.#unreported = undefined;
    const abandonedHandlers = this.abandoned === this.#reportedAbandoned ? undefined : this.abandoned;
    this.#reportedAbandoned = this.abandoned;
    // Credit comes last, or the broker could deliver messages that later requests settle.
    const credit = this.#outbound.queued.length > 0 ? 0 : this.#wantedCredit(now);
    this.#credit += credit;
    const isEmpty = !settle && !started && abandonedHandlers === undefined && credit === 0;
    return isEmpty ? undefined : { settle, started, abandonedHandlers, credit, clientTimeMs: now.wallMs };
  }

  #wantedCredit(now) {
    if (this.#isDraining || this.#settlements.isBacklogged(this.#options.concurrency)) {
      return 0;
    }
    const ahead = this.#options.prefetch ?? this.#window.size(now.micros);
    return Math.max(0, this.#freeSlots + ahead - this.#prefetched.length - this.#credit);
  }

  response(response, now) {
    if (this.#link !== 'open') {
      return;
    }
    const violation = this.#violation(response);
    if (violation) {
      this.#disconnect('invalid_response', violation);
      return;
    }
    const failedBefore = this.#outbound.failed.length;
    response.settled.forEach((answer) => this.#answered(answer, now));
    if (response.settled.length > 0 && this.#outbound.failed.length === failedBefore) {
      this.#stalled = 0;
    }
    response.deliveries.forEach((delivery) => this.#delivered(delivery, now));
    if (response.stopped.length > 0) {
      const stopped = new Set(response.stopped.map((leaseId) => leaseId.toString('hex')));
      const isStopped = ({ leaseId }) => stopped.has(leaseId.toString('hex'));
      this.#releasePrefetched(isStopped);
      [...this.#slots].filter(isStopped).forEach((attempt) => this.#stop(attempt, 'cancelled', now));
    }
    this.#continue(now);
  }

  #violation({ settled, deliveries }) {
    const { unanswered } = this.#outbound;
    const fits = ({ failure, results }, index) =>
      failure || (results.length >= unanswered[index].items.length && results.every(isKnown));
    if (settled.length > unanswered.length || !settled.every(fits)) {
      return 'results that do not match the settlements';
    }
    if (deliveries.length > this.#credit) {
      return 'more deliveries than requested';
    }
    return deliveries.every(isComplete) ? undefined : 'an incomplete delivery';
  }

  // Starting jobs

  #delivered(delivery, now) {
    this.#credit--;
    const before = this.#attempts.get(delivery.message.id);
    if (before?.hasSlot) {
      this.#settlements.lose(before);
      before.lease(delivery, now); // The job continues under the new lease.
      this.#releasePrefetched(); // The report would count them as started.
      this.#unreported = before;
      this.#resume(before, now);
    } else if (!this.#settlements.ackAgain(delivery, now)) {
      if (before) {
        this.#prefetched.splice(this.#prefetched.indexOf(before), 1);
      }
      const attempt = new Attempt(delivery, now);
      attempt.arrivalTick = this.#ticks;
      attempt.isSingle = delivery.maxAttempts === 1 || this.#shell.allowsOneAttempt(delivery.message.type);
      // A report of the start could be lost with the worker or the leader, but an extension is durable.
      attempt.needsClaim = attempt.isSingle || delivery.losses > 0;
      this.#attempts.set(attempt.id, attempt);
      this.#prefetched.push(attempt);
    }
  }

  get #freeSlots() {
    return this.#options.concurrency - this.#slots.size;
  }

  /** Starts the jobs that need not wait for the next request, or else proceeds with the shutdown. */
  #continue(now) {
    if (this.#isDraining) {
      this.#releasePrefetched();
      this.#endIfDrained(now);
    }
    while (this.#prefetched.length > 0 && this.#freeSlots > 0 && this.#maySkipReport(this.#prefetched[0])) {
      this.#startNext(now);
    }
  }

  /**
   * Whether a job may start before a request has reported that, which would take longer than a short job.
   *
   * If the worker is lost meanwhile, the broker blames the oldest unsettled job. That can be wrong only a few times
   * for the same job, because a new stream reports its first starts, and because a job with a loss is reported.
   */
  #maySkipReport(attempt) {
    const { jobTime } = this.#window;
    const mustReport = attempt.mustReportStart || this.#mustReportNext;
    return this.#starts >= this.#options.reportedStarts && jobTime > 0 && jobTime < SHORT_JOB && !mustReport;
  }

  #startNext(now) {
    const attempt = (this.#unreported = this.#prefetched.shift());
    this.#slots.add(attempt);
    this.#starts++;
    this.#startedTick = this.#ticks;
    this.#mustReportNext = attempt.mustReportStart; // So that its ack is sent before another job can crash.
    if (attempt.needsClaim) {
      this.#confirm(attempt, now);
    } else {
      this.#start(attempt, now);
    }
  }

  #confirm(attempt, now) {
    attempt.state = State.CONFIRMING;
    attempt.confirmed(now.micros); // The broker gets one visibility timeout to answer.
    this.#outbound.extend(attempt);
  }

  #start(attempt, now) {
    attempt.state = State.STARTING;
    attempt.startedAt = now.micros;
    this.#shell.start(attempt);
  }

  #resume(attempt, now) {
    if (attempt.state === State.CONFIRMING && !attempt.needsClaim && attempt.mayStart(now)) {
      this.#start(attempt, now);
    }
  }

  /** The shell is about to call a handler. Returns whether it may. If not, `start` may be repeated later. */
  begin(attempt, now) {
    if (attempt.state !== State.STARTING) {
      return false;
    }
    if (!attempt.mayStart(now)) {
      this.#confirm(attempt, now);
      this.#releasePrefetched(); // Each would need a round trip too, while newer ones grow as old.
      return false;
    }
    attempt.state = State.RUNNING;
    attempt.startedAt = now.micros;
    attempt.hasBegun = true;
    attempt.limitTime(attempt.delivery.timeoutMs);
    return true;
  }

  #releasePrefetched(matches = () => true) {
    for (const attempt of this.#prefetched.splice(0)) {
      if (matches(attempt)) {
        this.#release(attempt);
      } else {
        this.#prefetched.push(attempt);
      }
    }
  }

  // Running jobs

  /** The job's type has a timeout, 0 for none, allows no further attempt, or has a retry delay. */
  limit(attempt, timeoutMs, isLastAttempt, backoffMs) {
    if (attempt.hasSlot) {
      attempt.limitTime(timeoutMs);
      attempt.isLastOfType ||= isLastAttempt;
      attempt.backoffMs = backoffMs ?? attempt.backoffMs;
    }
  }

  progress(attempt, value) {
    if (attempt.hasSlot) {
      attempt.progress = value;
    }
  }

  /** A handler has ended with an ack or a nack. It has no lease ID and no worker time; `size` is at least its size. */
  returned(attempt, { ack, nack, size }, now) {
    if (attempt.isAbandoned) {
      this.abandoned--;
      return;
    }
    if (nack) {
      this.#fail(attempt, nack, size, now);
    } else {
      this.#window.succeeded(now.micros - attempt.startedAt, now.micros);
      // For a cancelled job with messages, the broker's answer decides what is logged.
      if (attempt.stopReason && !(attempt.stopReason === 'cancelled' && ack.publish?.length > 0)) {
        this.#shell.log('returned_after_stop', attempt);
      }
      this.#vacate(attempt, ack, now);
      this.#settlements.ack(attempt, ack, size, this.#bytesMax);
    }
    this.#continue(now);
  }

  #fail(attempt, nack, size, now) {
    if (attempt.hasNewProgress) {
      this.#outbound.extend(attempt); // The next attempt needs it.
    }
    // The failure is not the job's fault, but a job with a single attempt must not start again.
    if ((attempt.stopReason === 'shutdown' || attempt.stopReason === 'lease_lost') && !attempt.isSingle) {
      this.#release(attempt);
      return;
    }
    const type = attempt.delivery.message.type.slice(0, 128);
    if (attempt.isLastOfType && usesAttempt(nack.verdict)) {
      nack.verdict = { permanent: {} };
    }
    nack.backoffMs = attempt.backoffMs; // With any verdict, because an invalid one becomes an ordinary failure.
    if (nack.abandoned || nack.verdict?.decline) {
      nack.jobType = type;
    }
    if (nack.verdict?.decline && !this.#declinedTypes.has(type) && this.#declinedTypes.size < DECLINED_TYPES_MAX) {
      this.#declinedTypes.add(type);
      this.#shell.log('declined', attempt, nack.error);
    }
    this.#vacate(attempt, nack, now);
    this.#settlements.nack(attempt, nack, size);
    if (nack.verdict?.pause) {
      this.#releasePrefetched(); // The pause may apply to them.
    }
  }

  #vacate(attempt, settlement, now) {
    this.#slots.delete(attempt);
    this.#attempts.delete(attempt.id);
    if (attempt.delivery.timed) {
      settlement.workedMs = Math.floor((now.micros - attempt.startedAt) / MILLISECOND) + 1;
    }
  }

  #release(attempt) {
    this.#slots.delete(attempt);
    this.#attempts.delete(attempt.id);
    this.#settlements.release(attempt);
  }

  // Answers

  #answered({ results, failure, failures, nackResults }, now) {
    const { items, sentAt } = this.#outbound.unanswered.shift();
    this.#window.answered(now.micros - sentAt.micros);
    const failureAt = new Map(failures.map((each) => [each.index, each.failure]));
    let nacks = 0;
    items.forEach((item, index) => {
      const { attempt } = item;
      const status = failure ? 'SETTLE_STATUS_FAILED' : results[index];
      if (item.isExtension) {
        if (attempt.hasSlot && item.leaseId.equals(attempt.leaseId)) {
          this.#extensionAnswered(attempt, status, sentAt, now);
        }
        return;
      }
      const nackResult = attempt.nack && nackResults[nacks++];
      this.#settlements.answered(item, status, nackResult, failureAt.get(index) ?? failure, now);
      if (attempt.nack?.verdict?.pause && this.#prefetched.length > this.#freeSlots) {
        this.#releasePrefetched(); // They were on their way when the pause began.
      }
    });
  }

  #extensionAnswered(attempt, status, sentAt, now) {
    if (REFUSED.includes(status)) {
      this.#settlements.lose(attempt);
      this.#stop(attempt, 'lease_lost', now);
    } else if (status === 'SETTLE_STATUS_CANCELLED') {
      attempt.confirmed(now.micros);
      this.#stop(attempt, 'cancelled', now);
    } else if (status !== 'SETTLE_STATUS_FAILED') {
      attempt.confirmed(now.micros);
      attempt.startByMs = sentAt.wallMs + attempt.visibilityMs; // The answer may have waited unread.
      attempt.needsClaim = false;
      this.#resume(attempt, now);
    }
  }

  // Time

  /** Call it every `TICK`. */
  tick(now) {
    if (this.#hasEnded) {
      return;
    }
    const elapsed = Math.min(now.micros - this.#tickedAt, TICK_COUNTED_MAX);
    this.#tickedAt = now.micros;
    this.#ticks++;
    if (now.micros - this.#remindedAt >= REMINDER) {
      this.#remindedAt = now.micros;
      this.#isQueueMissing = false;
      this.#declinedTypes.clear();
    }
    const isWaiting = this.#link === 'open' && this.#outbound.unanswered.length + this.#outbound.failed.length > 0;
    this.#stalled = isWaiting ? this.#stalled + elapsed : 0;
    if (this.#stalled >= Math.max(this.#options.timeout, STALL_MIN)) {
      this.#disconnect('stalled', `${Math.floor(this.#stalled / SECOND)} s`);
    }
    this.#outbound.retryFailed();
    if (this.#isPrefetchStale(now)) {
      this.#releasePrefetched();
    }
    this.#isBlocked = false;
    [...this.#slots].forEach((attempt) => this.#watch(attempt, now));
    if (this.abandoned >= Math.max(this.#options.concurrency, ABANDONED_MIN) && !this.#isDraining) {
      this.#failure = 'too_many_abandoned';
      this.#shell.log('too_many_abandoned', undefined, String(this.abandoned));
      this.shutdown(this.#options.shutdownTimeout, now);
    }
    this.#continue(now);
  }

  /** Whether another worker would get to the prefetched messages sooner. */
  #isPrefetchStale(now) {
    // Deliveries that are on their way would overtake the released messages.
    if (this.#prefetched.length <= this.#freeSlots || (this.#credit > 0 && this.#outbound.unanswered.length > 0)) {
      return false;
    }
    const [oldest] = this.#prefetched;
    if (this.#options.prefetch !== undefined) {
      return !oldest.mayStart(now);
    }
    // Counted in ticks, so that a short pause of the process releases nothing.
    return this.#ticks - Math.min(oldest.arrivalTick, this.#startedTick) >= 2;
  }

  #watch(attempt, now) {
    if (attempt.timeoutAt <= now.micros) {
      this.#stop(attempt, 'timeout', now);
    } else if (this.#stopAt <= now.micros) {
      this.#stop(attempt, 'shutdown', now);
    } else if (attempt.expiresAt <= now.micros) {
      this.#stop(attempt, 'lease_lost', now);
    }
    if (attempt.graceEndsAt <= now.micros) {
      attempt.graceEndsAt = Infinity;
      this.#shell.log(['timeout', 'cancelled'].includes(attempt.stopReason) ? 'abandoned' : 'ignores_stop', attempt);
      // After a lost lease, the broker accepts a late ack if nobody else has the job.
      if (attempt.stopReason !== 'lease_lost') {
        attempt.isAbandoned = true;
        this.abandoned++;
        this.#shell.abandon(attempt);
        const error = `stopped (${attempt.stopReason}): the handler ignored the stop signal, and was abandoned`;
        this.#fail(attempt, { error, abandoned: true }, 0, now);
      }
    }
    this.#isBlocked ||= attempt.state === State.STARTING && now.micros - attempt.startedAt >= LIVENESS;
    const isDue = attempt.extendAt <= now.micros || (attempt.progressAt <= now.micros && attempt.hasNewProgress);
    if (attempt.hasSlot && isDue && !attempt.isLost) {
      this.#outbound.extend(attempt);
    }
  }

  #stop(attempt, reason, now) {
    if (!attempt.hasBegun) {
      if (reason === 'lease_lost') {
        this.#shell.log('skipped', attempt);
      }
      this.#release(attempt);
    } else if ([undefined, 'lease_lost'].includes(attempt.stopReason) && attempt.stopReason !== reason) {
      attempt.state = State.STOPPING;
      attempt.stopReason = reason;
      attempt.graceEndsAt = now.micros + GRACE;
      this.#shell.signal(attempt, reason);
    }
  }

  // Shutdown

  /** Starts no more jobs. Running ones get the stop signal after the timeout, which later calls can shorten. */
  shutdown(timeout, now) {
    this.#isDraining = true;
    this.#stopAt = Math.min(this.#stopAt, now.micros + timeout);
    for (const attempt of [...this.#slots]) {
      if (!attempt.hasBegun || this.#stopAt <= now.micros) {
        this.#stop(attempt, 'shutdown', now);
      }
    }
    this.#continue(now);
  }

  #endIfDrained(now) {
    if (!this.#isDraining || this.#slots.size > 0 || this.#hasEnded) {
      return;
    }
    this.#endAt = Math.min(this.#endAt, now.micros + LAST_ANSWERS);
    if (this.#endAt <= now.micros || this.#failure === 'rejected') {
      this.#end();
    } else if (this.#link === 'open') {
      if (this.#settlements.unconfirmed === 0) {
        this.#link = 'closing';
        this.#endAt = Math.min(this.#endAt, now.micros + LAST_STATUS);
        this.#shell.halfClose(); // The broker then returns the messages that are on their way.
      }
    } else if (this.#link !== 'closing' && this.#settlements.awaitingOutcome().length === 0) {
      this.#end();
    }
  }

  #end() {
    this.#leaveStream('closed');
    this.#hasEnded = true;
    this.#settlements.giveUp();
    this.#shell.end(this.#failure);
  }
}

module.exports = { TICK, WorkerStateMachine };
