// Consumes a queue with concurrent handlers.
'use strict';

const { AsyncLocalStorage } = require('node:async_hooks');
const { setTimeout: sleep } = require('node:timers/promises');
const { types } = require('node:util');
const { Attempt, PERMANENT } = require('./attempt.js');
const { Backoff } = require('./backoff.js');
const { describe, invalidResponse, isTransient, ofFailure } = require('./errors.js');
const { awaitResult } = require('./handler-result.js');
const { Effects, Stopped, jobOf, verdictOf } = require('./job.js');
const { Prefetch } = require('./prefetch.js');
const { root } = require('./protocol.js');
const { FATAL_CODES, SAFE_REQUEST_BYTES, takeBatch } = require('./stream.js');
const { traceProcess } = require('./telemetry.js');
const validate = require('./validate.js');

// Codes with which a subscription ends if a retry cannot succeed.
const FINAL = [...FATAL_CODES, 'INVALID_ARGUMENT', 'FAILED_PRECONDITION'];

// Codes with which an ack's messages are rejected only temporarily.
const TRANSIENT = ['UNAVAILABLE', 'RESOURCE_EXHAUSTED'];

// How often the consumer looks for leases to extend and handlers to stop.
const LOOK_MS = 200;

// Maximum time between extensions, whose answers also say whether a job was cancelled.
const EXTEND_MS = 5_000;

// The range of a queue's visibility timeout.
const VISIBILITY_MS_MIN = 1_000;
const VISIBILITY_MS_MAX = 43_200_000;

// Minimum time between reports of a job's progress.
const PROGRESS_MS = 1_000;

// How long a consumer that stops waits for the last answers of the broker.
const END_MS = 5_000;

// How long a handler has to stop before its message is settled without it.
const GRACE_MS = 5_000;

const VERDICT_MS_MAX = 7 * 86_400_000;

// For releases, and for extensions. With the acks and nacks, they fit into any request.
const LEASES_PER_REQUEST = 256;
const EXTENSION_BYTES = 12 * 1024;

// More messages than this are rarely late at the same time.
const ACKED_MAX = 1_000;

// A consumer takes no more jobs while this many more settlements than it has handlers are unconfirmed.
const UNCONFIRMED_MAX = 1_000;

// A stream is replaced if the broker confirms nothing within the client's timeout, but never sooner than this.
const STALL_MS_MIN = 5_000;

// Of a handler's error, for the broker and for the log.
const ERROR_CHARS = 1_000;
const LOGGED_CHARS = 4_000;

// A handler that still runs this long after it has stopped its own consumer is taken to be waiting for that.
const OWN_STOP_MS = 500;

const Done = root.lookupType('vez.v1.Done');

/** The consumer and the work of the handler that has made the current call, if any. */
const caller = new AsyncLocalStorage();

/** Waits until consumers have stopped, unless one of their handlers is waiting, which would be a deadlock. */
const unlessCalledByJob = (consumers, stopped) => {
  const { consumer, work } = caller.getStore() ?? {};
  if (!consumers.includes(consumer)) {
    return stopped;
  }
  const later = sleep(OWN_STOP_MS, undefined, { ref: false });
  return Promise.race([stopped, later.then(() => (work.isSettled ? stopped : undefined))]);
};

/** Calls a handler. Resolves to its return value, and to the messages and the encoded result for its ack. */
const handle = async (handler, job, effects) => {
  try {
    const result = await awaitResult(handler(job));
    while (effects.filling.size > 0) {
      await Promise.all(effects.filling); // The handler has not awaited job.batch.
    }
    return { result, done: effects.done(result) };
  } finally {
    effects.hasEnded = true;
    effects.filling.forEach((filled) => filled.catch(() => {})); // The attempt has already failed.
  }
};

/** Returns the field of a nack for a verdict. */
const encodeVerdict = ({ verdict, durationMs = 0, isMinimum: minimum, limit } = {}) => {
  const ms = Math.min(durationMs, VERDICT_MS_MAX);
  return {
    retry_after: { retryAfter: { delayMs: ms, minimum } },
    snooze: { snooze: { delayMs: ms } },
    permanent: { permanent: {} },
    pause: { pause: { durationMs: ms, limit, minimum } },
  }[verdict];
};

/** A message that a handler works on, and its lease. */
class Work {
  isPending = false; // whether the job is accepted, but its handler has not been called
  isWaiting = false; // whether it waits for an extension to confirm its lease
  isSettled = false;
  isRepeated = false; // whether the broker may already have applied the settlement
  error = undefined; // of a failed attempt
  stackTrace = undefined;
  done = undefined; // the result and the messages of an ack
  verdict = undefined;
  used = {};
  workedMs = 0;
  stopReason = undefined; // the first one, except that any other replaces lease_lost
  graceEndsAt = Infinity;
  isGivenUp = false; // whether the message was settled while the handler still ran
  #stop = new AbortController();
  #isTimed;
  #isLastAttempt;
  #startedAt = performance.now();
  #progress; // what the broker has, or was last sent
  #progressAt = 0;
  #owesProgress = false;

  constructor(delivery, headers, warn) {
    this.id = delivery.message.id; // The handler may change the job.
    this.type = delivery.message.type;
    this.attempt = new Attempt(delivery, warn);
    this.effects = new Effects(delivery, headers);
    this.job = jobOf(delivery, this.#stop, this.effects, this.attempt);
    const { queue, tenant, attempts } = this.job;
    this.logFields = {
      vez_queue: queue,
      vez_type: this.type,
      vez_tenant: tenant,
      vez_id: this.id,
      vez_attempt: attempts + 1,
    };
    this.#isLastAttempt = delivery.lastAttempt;
    this.#progress = this.effects.progress;
    this.#isTimed = delivery.timed;
    this.lease(delivery);
  }

  /** Identifies the message in the log. */
  get label() {
    return this.type ? `${this.id} [${this.type}]` : this.id;
  }

  /** Returns how to log a failure. Only the first and the last are errors, so retries raise no alerts. */
  classify({ verdict, limit } = {}) {
    const isCounted = verdict !== 'snooze' && !limit && [undefined, 'timeout'].includes(this.stopReason);
    const isDead = isCounted && (verdict === 'permanent' || this.#isLastAttempt || this.attempt.remaining <= 1);
    return { isDead, isError: isDead || (isCounted && this.logFields.vez_attempt === 1), fields: this.logFields };
  }

  /** Works under this lease from now on. */
  lease({ leaseId, leaseMs, visibilityTimeoutMs, clientDeadlineMs }) {
    this.leaseId = leaseId;
    this.visibilityMs = Math.min(Math.max(visibilityTimeoutMs || leaseMs, VISIBILITY_MS_MIN), VISIBILITY_MS_MAX);
    this.isLost = false;
    const now = Date.now(); // Unlike the monotonic clock, it advances while the machine is suspended.
    const isPlausible = clientDeadlineMs - now <= this.visibilityMs;
    const leftMs = isPlausible ? Math.min(clientDeadlineMs - now, leaseMs) : 0;
    // If the connection breaks, the broker takes an unstarted message back before its deadline.
    this.startBy = now + leftMs - Math.max(this.visibilityMs / 2, this.visibilityMs - EXTEND_MS);
    const ageMs = Math.min(this.visibilityMs - leftMs, this.visibilityMs / 2);
    this.extended(ageMs);
    this.confirmed(ageMs);
  }

  confirmed(ageMs = 0) {
    this.confirmedUntil = performance.now() + this.visibilityMs - ageMs;
  }

  /** Whether the lease is known to be valid. The upper bound detects a clock that was set back. */
  get mayStart() {
    const leftMs = this.startBy - Date.now();
    return !this.stopReason && leftMs > 0 && leftMs <= this.visibilityMs;
  }

  begin() {
    this.#startedAt = performance.now();
  }

  /** Signals the handler to stop. */
  stop(reason) {
    if (this.stopReason === undefined || (this.stopReason === 'lease_lost' && reason !== 'lease_lost')) {
      this.stopReason = reason;
      this.graceEndsAt = performance.now() + GRACE_MS;
      if (!this.isSettled) {
        this.#stop.abort(new Stopped(reason));
      }
    }
  }

  /** Stops the handler if the job or its lease has run out of time. */
  checkTime(now) {
    if (!this.isPending && now - this.#startedAt >= this.attempt.timeoutMs) {
      this.stop('timeout');
    } else if (now > this.confirmedUntil) {
      this.stop('lease_lost');
    }
  }

  extended(ageMs = 0) {
    // The other half of the lease is for delays.
    const grantedAt = performance.now() - ageMs;
    this.extendAt = grantedAt + Math.min(this.visibilityMs / 2, EXTEND_MS);
    this.expiresAt = grantedAt + this.visibilityMs;
  }

  get #hasNewProgress() {
    return this.effects.keepsResult && this.effects.progress !== this.#progress && !this.isLost;
  }

  isExtensionDue(now) {
    return this.isSettled
      ? this.#owesProgress
      : !this.isLost && (this.extendAt <= now || (this.#progressAt <= now && this.#hasNewProgress));
  }

  extension() {
    this.extended();
    this.#owesProgress = false;
    const extension = { leaseId: this.leaseId, durationMs: this.visibilityMs };
    // Even if it is unchanged, because an extension can get lost.
    if (this.effects.keepsResult && this.effects.progress.length > 0) {
      extension.progress = this.#progress = this.effects.progress;
      this.#progressAt = performance.now() + PROGRESS_MS;
    }
    return extension;
  }

  settle(error) {
    // The next attempt needs the last progress, so an extension goes before the nack.
    this.#owesProgress = error !== undefined && this.#hasNewProgress;
    this.isSettled = true;
    this.isLate = this.expiresAt < performance.now();
    this.error = error !== undefined && this.type ? `[${this.type}] ${error}` : error;
    this.isReleased = this.isPending || (error !== undefined && ['shutdown', 'lease_lost'].includes(this.stopReason));
    const isPlainAck = error === undefined && Object.keys(this.used).length === 0;
    const details = isPlainAck ? '' : JSON.stringify([this.error, this.stackTrace, this.used, this.verdict]);
    this.bytes = 64 + Buffer.byteLength(details);
    this.bytes += this.done ? Done.encode(this.done).len : 0; // at most, in a request
    this.workedMs = performance.now() - this.#startedAt;
  }

  /** Returns the common fields of an ack and a nack. */
  report() {
    return { leaseId: this.leaseId, used: this.used, workedMs: this.#isTimed ? Math.ceil(this.workedMs) : undefined };
  }
}

/**
 * A running consumer of one queue.
 *
 * The broker gets credit for the free handlers and, while jobs are short, for the messages that `Prefetch` asks for.
 * These become jobs only with a request, which reports their start and settles the jobs before them.
 */
class Consumer {
  #nodes;
  #queue;
  #run; // Calls the middleware and the handler.
  #worker;
  #concurrency;
  #prefetches;
  #prefetch = new Prefetch();
  #requestBytesMax = SAFE_REQUEST_BYTES; // Until the broker has stated its limit.
  #timeoutMs;
  #shutdownTimeoutMs;
  #headers;
  #warn;
  #stream;
  #credit = 0; // Messages that the broker may still send over the stream.
  #running = new Map(); // By message ID, until they are acked, or the broker confirms their nack or release.
  #strays = 0; // Handlers that still run although their messages are settled. They keep their slots.
  #started; // The last one, until the broker knows.
  #acked = new Map(); // Messages and results of acks that are unconfirmed or came too late, by message ID.
  #settled = []; // To ack or nack with the next request.
  #failed = []; // To ack or nack again soon.
  #unwanted = []; // Leases to release, of messages that will not start here.
  #unanswered = []; // For each request: `{ work, leaseId, isExtension, sentAt }` in the order of the results.
  #requests = []; // For each of these requests: `{ at, unwanted }`, when it was sent and which such leases it releases.
  #unreleased = []; // Such leases to release again soon.
  #stalledMs = 0; // Counted in timer ticks, so that a blocked event loop does not count.
  #isSending = false;
  #stopAt = Infinity; // When running handlers get the stop signal.
  #endAt = Infinity; // When settlements that are not answered are given up.

  constructor(nodes, queue, run, worker, { timeoutMs, shutdownTimeoutMs, prefetches, headers, warn }) {
    this.#nodes = nodes;
    this.#queue = queue;
    this.#run = run;
    this.#worker = worker;
    this.#concurrency = worker.concurrency;
    this.#prefetches = prefetches;
    this.#timeoutMs = timeoutMs;
    this.#shutdownTimeoutMs = shutdownTimeoutMs;
    this.#headers = headers;
    this.#warn = (text, failure) => warn(`Queue ${queue}: ${text}`, failure);
    const timer = setInterval(() => this.#look(), LOOK_MS);
    this.ended = this.#consume().finally(() => clearInterval(timer));
  }

  /** Begins to stop. Resolves when the consumer has ended, also with an error. */
  shutDown() {
    this.#stopAt = Math.min(this.#stopAt, performance.now() + this.#shutdownTimeoutMs);
    this.#send();
    return this.ended.catch(() => {});
  }

  /** Logs the jobs that still run, because the process is about to exit. */
  abandon() {
    const ids = this.#unfinished.map(({ label }) => label);
    if (ids.length > 0) {
      this.#warn(
        `abandoned the running jobs ${ids.join(', ')}, which will be delivered again when their leases expire`,
      );
    }
  }

  get hasStrayHandlers() {
    return this.#strays > 0;
  }

  get #isStopping() {
    return this.#stopAt !== Infinity;
  }

  get #freeSlots() {
    return this.#concurrency - this.#running.size - this.#strays;
  }

  /** Jobs whose handlers have not finished. */
  get #unfinished() {
    return [...this.#running.values()].filter((work) => !work.isSettled);
  }

  /** Acks, nacks and releases that the broker has not confirmed. */
  get #unconfirmed() {
    const sent = this.#unanswered.flat().filter(({ isExtension }) => !isExtension);
    return [...sent.map(({ work }) => work), ...this.#failed, ...this.#settled];
  }

  /**
   * Calls the handler if the lease is known to be valid. Otherwise, waits for an extension to confirm the lease, and
   * releases the message if none does.
   */
  #start(work) {
    if (work.mayStart && !(work.isWaiting && this.#isStopping)) {
      work.isPending = work.isWaiting = false;
      this.#work(work);
    } else if (work.stopReason || this.#isStopping) {
      if (work.stopReason === 'lease_lost') {
        this.#warn(`skipped message ${work.label} because its lease could not be confirmed before the job started`);
      }
      work.isWaiting = false;
      this.#settle(work, 'not started');
    } else if (!work.isWaiting) {
      work.isWaiting = true;
      work.extendAt = 0;
      work.confirmed(); // The broker gets one visibility timeout to answer.
      this.#send();
    }
  }

  /** Reconsiders a job that waits for an extension. */
  #resume(work) {
    if (work.isWaiting) {
      setImmediate(() => work.isWaiting && this.#start(work));
    }
  }

  async #work(work) {
    let error = 'OpenTelemetry failed before the job started';
    let done;
    const attempt = async (onFailure) => {
      try {
        work.begin(); // Starting a span does not count towards the timeout.
        ({ done } = await caller.run({ consumer: this, work }, this.#run, work.job, work.effects));
        error = undefined;
      } catch (thrown) {
        error = this.#failure(work, thrown, onFailure);
      }
    };
    try {
      await traceProcess(work.job, attempt);
    } catch (thrown) {
      this.#warn(`cannot trace message ${work.label}: ${describe(thrown, ERROR_CHARS)}`);
    }
    if (work.isGivenUp) {
      this.#strays--;
      this.#send();
      return;
    }
    // For a cancelled job with messages, the broker's answer decides what is logged.
    if (error === undefined && work.stopReason && !(work.stopReason === 'cancelled' && done?.publish.length > 0)) {
      this.#warn(
        `the handler of message ${work.label} returned after the stop signal (${work.stopReason}), so the job counts ` +
          'as done. To abort a job, throw an error',
      );
    }
    try {
      work.used = validate.used(work.job.used);
    } catch (thrown) {
      this.#warn(`the usage of message ${work.label} was not reported: ${describe(thrown, ERROR_CHARS)}`);
    }
    work.done = done;
    this.#settle(work, error);
    if (error === undefined && this.#prefetches) {
      this.#prefetch.succeeded(work.workedMs, performance.now());
    }
  }

  /** Logs what a handler has thrown, notes its verdict, and returns the text for the broker. */
  #failure(work, thrown, onFailure) {
    const verdict = verdictOf(thrown);
    const stopped = work.stopReason ? `stopped (${work.stopReason}): ` : '';
    if (verdict?.durationMs > VERDICT_MS_MAX) {
      this.#warn(
        `the verdict for message ${work.label} was shortened from ${verdict.durationMs} ms to the maximum of 7 days`,
      );
    }
    const isCancelled = work.stopReason === 'cancelled' && types.isNativeError(thrown) && thrown.name === 'AbortError';
    const isFailure = !['snooze', 'pause'].includes(verdict?.verdict) && !isCancelled;
    const { isDead, isError, fields } = work.classify(verdict);
    if (isFailure || isDead) {
      const subject = work.label + (isDead ? ', which becomes a dead letter' : '');
      const text = stopped + describe(thrown, LOGGED_CHARS, isError || !verdict);
      this.#warn(`the handler failed for message ${subject}: ${text}`, { isError, fields, thrown });
      onFailure(thrown);
    }
    if (!work.isGivenUp) {
      work.verdict = verdict;
      work.stackTrace = isFailure && types.isNativeError(thrown) ? describe(thrown, LOGGED_CHARS, true) : undefined;
    }
    return stopped + describe(thrown, ERROR_CHARS);
  }

  /** Stops a handler whose time is up, and settles the message of one that ignores its stop signal. */
  #watch(work, now) {
    work.checkTime(now);
    if (this.#stopAt <= now) {
      work.stop('shutdown');
    }
    this.#resume(work);
    if (work.isPending || now < work.graceEndsAt) {
      return;
    }
    work.graceEndsAt = Infinity;
    this.#warn(
      `the handler of message ${work.label} ignores the stop signal (${work.stopReason}) and may overlap with the next ` +
        'delivery. Pass job.stop to every call you await',
      work.classify(),
    );
    // After a lost lease, the broker accepts a late ack if nobody else has the job.
    if (work.stopReason !== 'lease_lost') {
      work.isGivenUp = true;
      this.#strays++;
      this.#settle(work, `stopped (${work.stopReason}): the handler ignored the stop signal`);
    }
  }

  #settle(work, error) {
    work.settle(error);
    if (work.done && work.bytes > this.#requestBytesMax) {
      // The broker would end the stream.
      const limit = `${this.#requestBytesMax} bytes (server.max_message_bytes)`;
      this.#reject(work, `the total size must be at most ${limit}, but is ${work.bytes}`);
      return;
    }
    if (error === undefined) {
      this.#running.delete(work.id);
      this.#acked.set(work.id, work.done);
      if (this.#acked.size > ACKED_MAX + this.#concurrency) {
        this.#acked.delete(this.#acked.keys().next().value);
      }
    }
    this.#settled.push(work);
    this.#send();
  }

  /** Dead-letters a job whose ack cannot be applied, because a retry would repeat its work. */
  #reject(work, why) {
    const error = `cannot publish the job's messages or store its result: ${why}`;
    this.#warn(`message ${work.label} failed: ${error}`, { isError: true, fields: work.logFields });
    this.#acked.delete(work.id);
    if (!this.#running.has(work.id)) {
      this.#running.set(work.id, work);
    }
    work.done = undefined;
    work.verdict = PERMANENT;
    this.#settle(work, error);
    work.isReleased = false; // Even during a shutdown.
  }

  #lose(work) {
    if (work.isPending) {
      work.stop('lease_lost');
    } else if (!work.isLost) {
      work.isLost = true;
      work.stop('lease_lost');
      this.#warn(
        `lost the lease of message ${work.label}, so the job may run twice. If the handler blocks the event loop, ` +
          'move that work to a worker thread, or raise the visibility timeout of the queue. Otherwise, check the ' +
          'connection to the broker',
      );
    }
  }

  // Requests

  /** Soon sends a request with all that the broker must know. What happens at the same time goes out together. */
  #send() {
    if (!this.#isSending) {
      this.#isSending = true;
      setImmediate(() => {
        this.#isSending = false;
        this.#sendNow();
      });
    }
  }

  #sendNow() {
    if (!this.#stream) {
      return;
    }
    this.#usePrefetched();
    for (let request = this.#nextRequest(); Object.keys(request).length > 0; request = this.#nextRequest()) {
      request.clientTimeMs = Date.now();
      this.#stream.send(request);
    }
    // A rejected ack with messages still needs the stream for its nack.
    if (this.#isStopping && this.#running.size === 0 && !this.#unconfirmed.some(({ done }) => done)) {
      this.#stream.end(); // The broker answers all requests, and releases what is still on its way.
    }
  }

  /** Gives prefetched messages to the free handlers, and releases the others if they would wait for long. */
  #usePrefetched() {
    while (this.#prefetch.size > 0 && this.#freeSlots > 0 && !this.#isStopping) {
      this.#deliver(this.#prefetch.take());
    }
    // Deliveries that are on their way would overtake the released messages.
    const isQuiet = this.#credit === 0 || this.#unanswered.length === 0;
    if (this.#isStopping || (isQuiet && this.#prefetch.isStale)) {
      this.#unwanted.push(...this.#prefetch.remove());
    }
  }

  #nextRequest() {
    const now = performance.now();
    const taken = takeBatch(this.#settled, SAFE_REQUEST_BYTES / 2);
    const isAlone = taken[0]?.done !== undefined && taken[0].bytes > SAFE_REQUEST_BYTES / 2;
    const settled = taken.filter((work) => !work.isExtensionDue(now));
    const held = taken.filter((work) => work.isExtensionDue(now));
    this.#settled.unshift(...held);
    const due = [];
    const extensions = [];
    let bytes = 0;
    for (const work of isAlone ? [] : [...held, ...this.#unfinished]) {
      if (bytes < EXTENSION_BYTES && work.isExtensionDue(now)) {
        due.push(work);
        extensions.push(work.extension());
        bytes += 48 + (extensions.at(-1).progress?.length ?? 0);
      }
    }
    const nacked = settled.filter(({ error, isReleased }) => error !== undefined && !isReleased);
    const released = settled.filter(({ isReleased }) => isReleased);
    const acked = settled.filter(({ error }) => error === undefined);
    const unwanted = this.#unwanted.splice(0, isAlone ? 0 : LEASES_PER_REQUEST);
    const releases = [...released.map(({ leaseId }) => leaseId), ...unwanted];
    const request = {};
    if (settled.length + due.length + releases.length > 0) {
      // The broker answers in this order.
      request.settle = {
        nacks: nacked.map((work) => ({
          error: work.error,
          stackTrace: work.stackTrace,
          ...encodeVerdict(work.attempt.verdict(work.verdict)),
          ...work.report(),
        })),
        extends: extensions,
        done: acked.map((work) => Object.assign(work.report(), work.done)),
        releases,
      };
      const sentAt = Date.now();
      this.#requests.push({ at: now, unwanted });
      this.#unanswered.push(
        [...nacked, ...due, ...acked, ...released].map((work) => ({
          work,
          leaseId: work.leaseId,
          isExtension: due.includes(work),
          sentAt,
        })),
      );
    }
    if (this.#started) {
      // If the process now crashes, only the messages that were started count as failed attempts.
      request.started = this.#started.leaseId;
      this.#started = undefined;
    }
    const free = this.#freeSlots + this.#prefetch.wanted(now) - this.#prefetch.size - this.#credit;
    const unconfirmed = this.#unanswered.reduce(
      (sum, { length }) => sum + length,
      this.#failed.length + this.#settled.length,
    );
    const mayGrant = !this.#isStopping && this.#unwanted.length === 0; // Releases go first, to keep the order.
    if (free > 0 && mayGrant && unconfirmed < UNCONFIRMED_MAX + 2 * this.#concurrency) {
      request.credit = free;
      this.#credit += free;
    }
    return request;
  }

  // Responses

  /** Returns how a response breaks the protocol, or undefined. */
  #violation({ settled, deliveries }) {
    const isKnown = (status) => typeof status === 'string' && status !== 'SETTLE_STATUS_UNSPECIFIED';
    const fits = ({ failure, results }, index) =>
      index < this.#unanswered.length &&
      (failure || (results.length >= this.#unanswered[index].length && results.every(isKnown)));
    if (!settled.every(fits)) {
      return 'results that do not match the settlements';
    }
    if (deliveries.length > this.#credit) {
      return 'more deliveries than requested';
    }
    const isComplete = ({ leaseId, message }) =>
      leaseId.length > 0 && message?.id && message.metadata && message.timestamps?.publishedAt;
    return deliveries.every(isComplete) ? undefined : 'an incomplete delivery';
  }

  #receive({ settled, deliveries, stopped }) {
    const failedBefore = this.#failed.length;
    let hasPaused = false;
    for (const { results, failure, failures } of settled) {
      const { at, unwanted } = this.#requests.shift();
      this.#prefetch.answered(performance.now() - at);
      if ([failure, ...failures.map((each) => each.failure)].some((each) => each && isTransient(ofFailure(each)))) {
        this.#unreleased.push(...unwanted); // A retry is harmless, because it names the lease.
      }
      for (const [index, { work, leaseId, isExtension, sentAt }] of this.#unanswered.shift().entries()) {
        const isRefused = ['SETTLE_STATUS_LEASE_LOST', 'SETTLE_STATUS_NOT_FOUND'].includes(results[index]);
        if (!isExtension) {
          hasPaused ||= work.verdict?.verdict === 'pause';
          this.#answered(work, results[index], failure ?? failures.find((each) => each.index === index)?.failure);
        } else if (isRefused && leaseId === work.leaseId && !work.isSettled) {
          this.#lose(work); // The job may still finish: the broker accepts its ack if nobody else has it.
        } else if (results[index] === 'SETTLE_STATUS_SETTLED') {
          work.confirmed();
          work.startBy = sentAt + work.visibilityMs; // The answer may have waited unread, too.
        } else if (results[index] === 'SETTLE_STATUS_CANCELLED') {
          work.confirmed();
          work.stop('cancelled');
        }
        this.#resume(work);
      }
    }
    if (settled.length > 0 && this.#failed.length === failedBefore) {
      this.#stalledMs = 0;
    }
    if (hasPaused) {
      this.#unwanted.push(...this.#prefetch.remove()); // The pause may apply to them.
    }
    for (const delivery of deliveries) {
      this.#credit--;
      if (this.#running.get(delivery.message.id)?.isSettled === false || this.#acked.has(delivery.message.id)) {
        this.#deliver(delivery); // It needs no handler.
      } else {
        this.#prefetch.add(delivery);
      }
    }
    if (stopped.length > 0) {
      this.#cancel(new Set(stopped.map((leaseId) => leaseId.toString('hex'))));
    }
    this.#sendNow();
  }

  /** Signals the jobs with these leases to stop. `#start` releases those that have not started. */
  #cancel(leaseIds) {
    this.#unwanted.push(...this.#prefetch.remove((leaseId) => leaseIds.has(leaseId.toString('hex'))));
    for (const work of this.#unfinished.filter(({ leaseId }) => leaseIds.has(leaseId.toString('hex')))) {
      work.stop('cancelled');
      this.#resume(work);
    }
  }

  #deliver(delivery) {
    const work = new Work(delivery, this.#headers, this.#warn);
    const before = this.#running.get(work.id);
    if (this.#acked.has(work.id)) {
      work.done = this.#acked.get(work.id);
      this.#settle(work); // The work was done, but took longer than its lease.
    } else if (before && !before.isSettled) {
      this.#lose(before);
      before.lease(delivery); // The handler continues under the new lease.
      this.#started = before;
    } else {
      this.#running.set(work.id, work);
      this.#started = work;
      work.isPending = true;
      setImmediate(() => this.#start(work)); // After the broker was told.
    }
  }

  #answered(work, status, failure) {
    if (failure) {
      const error = ofFailure(failure);
      if (isTransient(error) || (work.done && TRANSIENT.includes(error.code))) {
        work.isRepeated = true;
        this.#failed.push(work); // A retry is harmless, because it names the lease.
        return;
      }
      if (work.done) {
        this.#reject(work, error.message);
        return;
      }
      if (work.verdict) {
        this.#warn(
          `the verdict for message ${work.label} is invalid, so this is an ordinary failure: ${error.message}`,
        );
        work.verdict = undefined;
        this.#settled.push(work);
        return;
      }
      this.#warn(`cannot settle message ${work.label}, so it may run again: ${error.message}`);
    } else if (status === 'SETTLE_STATUS_CANCELLED' && work.done?.publish.length > 0) {
      this.#warn(`job ${work.label} was cancelled, so its messages were not published`);
    } else if (!['SETTLE_STATUS_SETTLED', 'SETTLE_STATUS_CANCELLED'].includes(status)) {
      // A repeated settlement is also refused if the first one was applied.
      const mayHaveCounted = work.error !== undefined || status === 'SETTLE_STATUS_NOT_FOUND';
      if (work.isLate || !work.isRepeated || !mayHaveCounted) {
        this.#lose(work);
      }
    }
    if (work.error === undefined) {
      if (status !== 'SETTLE_STATUS_LEASE_LOST') {
        this.#acked.delete(work.id);
      }
    } else if (this.#running.get(work.id) === work) {
      // Only now, so that a consumer whose handler fails does not get messages faster than the on_failure script of the
      // queue runs.
      this.#running.delete(work.id);
    }
  }

  // Streams

  /** Looks regularly for leases to extend, handlers to stop, settlements to repeat, and the end of a shutdown. */
  #look() {
    const now = performance.now();
    this.#prefetch.tick();
    this.#unfinished.forEach((work) => this.#watch(work, now));
    if (this.#isStopping && this.#endAt === Infinity && this.#unfinished.length === 0) {
      this.#endAt = now + END_MS;
    }
    this.#stalledMs = this.#unanswered.length + this.#failed.length > 0 ? this.#stalledMs + LOOK_MS : 0;
    if (this.#stalledMs >= Math.max(this.#timeoutMs, STALL_MS_MIN)) {
      this.#reconnect(`the broker has not responded to acks or lease extensions for ${this.#stalledMs} ms`);
    }
    this.#settled.push(...this.#failed.splice(0));
    this.#unwanted.push(...this.#unreleased.splice(0));
    this.#sendNow();
    if (this.#endAt <= now) {
      this.#stream?.cancel();
    }
  }

  #reconnect(why) {
    this.#warn(`reconnecting because ${why}`);
    this.#stream?.cancel();
    this.#leaveStream();
  }

  async #consume() {
    const backoff = new Backoff();
    let rejection;
    let isMissing = false;
    for (;;) {
      const { error, wasOpen } = await this.#subscribe();
      if (FINAL.includes(error.code) && !rejection) {
        rejection = error;
        this.#warn(`the worker stopped and will take no more jobs: ${error.message}`);
        this.shutDown();
      }
      if (this.#isOver) {
        break;
      }
      const delayMs = backoff.next();
      if (error.code === 'NOT_FOUND' && (wasOpen || !isMissing)) {
        this.#warn(`the queue does not exist. The worker will start once the queue is declared`);
      } else if (error.code !== 'NOT_FOUND' && !rejection && (backoff.justReachedMax || isMissing)) {
        this.#warn(`cannot receive messages, retrying: ${error.message}`);
      }
      isMissing = error.code === 'NOT_FOUND';
      await sleep(delayMs);
      if (this.#isOver) {
        break;
      }
    }
    if (this.#settled.length > 0) {
      const ids = this.#settled.map(({ label }) => label).join(', ');
      this.#warn(`the broker did not confirm the outcome of these jobs, so they may run again: ${ids}`);
    }
    if (rejection) {
      throw rejection;
    }
  }

  /** Whether a consumer without a stream needs no other one. */
  get #isOver() {
    const isIdle = this.#unfinished.length === 0 && this.#settled.length === 0;
    return this.#isStopping && (isIdle || this.#endAt <= performance.now());
  }

  /** Receives messages over one stream, until it ends. */
  async #subscribe() {
    const stream = this.#nodes.open('Subscribe');
    stream.send({ open: { queue: this.#queue, worker: this.#worker } });
    this.#stream = stream;
    this.#sendNow();
    this.#requestBytesMax = (await stream.bytesMax()) || this.#requestBytesMax;
    for (let response = await stream.receive(); response; response = await stream.receive()) {
      if (this.#stream !== stream) {
        continue; // The stream is cancelled.
      }
      const violation = this.#violation(response);
      if (violation) {
        this.#reconnect(invalidResponse(violation).message);
      } else {
        this.#receive(response);
      }
    }
    this.#leaveStream();
    const error = await stream.error;
    if (!this.#isOver && error.code !== 'NOT_FOUND') {
      this.#nodes.failOver(stream);
    }
    return { error, wasOpen: (await stream.headers) !== undefined };
  }

  /** Lets the next stream begin with what the broker must know to keep the messages of this consumer. */
  #leaveStream() {
    this.#stream = undefined;
    this.#credit = 0;
    this.#stalledMs = 0;
    this.#settled = this.#unconfirmed;
    this.#settled.forEach((work) => (work.isRepeated = true));
    this.#failed = [];
    this.#unanswered = [];
    // After a leader change, these would stay leased. This stream may not have reached the new leader.
    this.#unwanted.push(...this.#requests.splice(0).flatMap(({ unwanted }) => unwanted), ...this.#prefetch.remove());
    for (const work of this.#unfinished) {
      work.extendAt = 0;
      this.#started = work;
    }
  }
}

module.exports = { Consumer, handle, unlessCalledByJob };
