// Publishes messages, several per request.
'use strict';

const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { Backoff } = require('./backoff.js');
const { OUTCOME_UNKNOWN, VezError, invalidResponse, isTransient, ofFailure } = require('./errors.js');
const { root } = require('./protocol.js');
const { FATAL_CODES, SAFE_REQUEST_BYTES, takeBatch } = require('./stream.js');

// Small enough that the broker can process a batch while the next one is collected.
const BATCH_BYTES = 256 * 1024;

// After this time without messages for a queue, its stream ends, and no longer keeps the process alive. The next
// message waits until the broker has opened a new stream, so it is never written to a connection that died meanwhile.
const IDLE_MS = 100;

// The broker remembers a retry key for at most this time.
const RETRY_WINDOW_MS_MAX = 3_600_000;

// If the broker keeps rejecting a message for this time, the client logs why, and again after the interval.
const STALL_MS = 1_000;
const STALL_INTERVAL_MS = 10_000;

// The first delay of a batch member that meets a full backlog. It doubles up to the broker's advice.
const BACKLOG_DELAY_MS = 50;
const BACKLOG_FULL = 'TENANT_BACKLOG_FULL';

const STATUSES = {
  PUBLISH_STATUS_CREATED: 'created',
  PUBLISH_STATUS_DUPLICATE: 'duplicate',
  PUBLISH_STATUS_SKIPPED: 'skipped',
  PUBLISH_STATUS_REPLACED: 'replaced',
};

const NewMessage = root.lookupType('vez.v1.NewMessage');

const tooLarge = (bytes, bytesMax) =>
  new VezError(
    'INVALID_ARGUMENT',
    `The message must be at most ${bytesMax} bytes including headers, but is ${bytes} (server.max_message_bytes)`,
    'INVALID_ARGUMENT',
  );

const closed = () => new Error('The client is closed');

const unknown = (why) =>
  new VezError('UNAVAILABLE', `outcome unknown; the request may have been executed: ${why}`, OUTCOME_UNKNOWN);

/** A message awaiting its result. */
class Outgoing {
  isDone = false;
  isSent = false; // in the current attempt
  isUnknown = false; // whether an earlier attempt may have succeeded
  first; // The request in which it was first sent, with its retry key and the wall-clock time when that expires.
  position = 0; // in that request
  createdAt = performance.now();

  constructor(message, timeoutMs, onTimeout) {
    this.message = message;
    this.bytes = NewMessage.encode(message).len;
    this.timer = setTimeout(onTimeout, timeoutMs, this);
    this.result = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
  }

  /** Takes the handle, or the reason why the message was not accepted. Only the first call counts. */
  complete(result) {
    this.isDone = true;
    clearTimeout(this.timer);
    if (!(result instanceof VezError)) {
      this.resolve(result);
    } else if ((this.isSent || this.isUnknown) && result.reason !== OUTCOME_UNKNOWN) {
      this.reject(unknown(result.message));
    } else {
      this.reject(result);
    }
  }

  /** Takes the result of an attempt. Returns whether sending the message again may help, and creates no duplicate. */
  attempted(result) {
    this.isSent = false;
    const isUnknown = result.reason === OUTCOME_UNKNOWN;
    this.isUnknown ||= isUnknown;
    if (!(isUnknown ? this.first || this.message.idempotencyKey : result.isRetryable)) {
      this.complete(result);
    }
    return !this.isDone;
  }

  /** Like `attempted`, for a batch member that waits for room in the backlog. The wait may outlast its retry key. */
  deferred() {
    this.isSent = this.isUnknown = false;
    if (Date.now() > this.first?.renewAt) {
      this.first = undefined;
    }
    return !this.isDone;
  }
}

/**
 * Sends the messages of one queue over a dedicated stream.
 *
 * Only one request is in flight at a time, which preserves order even across retries. Messages that
 * arrive in the meantime are sent together in the next request.
 *
 * The members of a batch of jobs have their own sender, so that their wait for a full backlog delays no other message.
 */
class QueueSender {
  #nodes;
  #queue;
  #timeoutMs;
  #isIdempotent;
  #onStall;
  #jobBatch; // The batch of jobs whose members this sender sends, if any.
  #progressAt = -Infinity; // When a member was last accepted, which starts the timeout of the next one.
  #backlogDelayMs = BACKLOG_DELAY_MS;
  #waiting = [];
  #batch = [];
  #stream;
  #answeredAt = 0; // By the wall clock, which also advances while the process is suspended.
  #batchBytes = SAFE_REQUEST_BYTES; // A larger message is in a batch of its own.
  #backoff = new Backoff();
  #lastError;
  #wake = () => {};

  /** onEnd: called when there have been no messages for a while. No more can be added then. */
  constructor(nodes, queue, { timeoutMs, isIdempotent, jobBatch, onStall, onEnd }) {
    this.#jobBatch = jobBatch;
    this.#isIdempotent = isIdempotent;
    this.#onStall = onStall;
    this.#nodes = nodes;
    this.#queue = queue;
    this.#timeoutMs = timeoutMs;
    this.#run(onEnd);
  }

  add(message) {
    const outgoing = new Outgoing(message, this.#timeoutMs, this.#timeOut);
    if (this.#waiting.push(outgoing) === 1) {
      this.#wake();
    }
    return outgoing.result;
  }

  /** Ends the stream of a sender whose messages all have their results. */
  close() {
    this.#stream?.end();
    this.#wake();
  }

  #timeOut = (outgoing) => {
    const leftMs = this.#progressAt + this.#timeoutMs - performance.now();
    if (leftMs > 0) {
      outgoing.timer = setTimeout(this.#timeOut, Math.ceil(leftMs), outgoing);
      return;
    }
    const why = this.#lastError?.message ?? 'the broker is not responding';
    const error = new VezError('DEADLINE_EXCEEDED', `not accepted within ${this.#timeoutMs} ms: ${why}`);
    if (this.#jobBatch) {
      this.#failMembers(this.#lastError?.reason === BACKLOG_FULL ? this.#lastError : error);
    } else {
      outgoing.complete(error);
    }
    if (this.#batch.at(-1)?.isDone) {
      this.#stream?.cancel(); // Messages time out in order, so nobody waits for this batch any more.
    }
  };

  /** Fails all remaining members, so that none runs after a gap. Their batch is cancelled, whatever their outcome. */
  #failMembers(error) {
    for (const outgoing of [...this.#batch, ...this.#waiting.splice(0)]) {
      outgoing.isSent = false;
      outgoing.complete(error);
    }
  }

  /** Takes the result of an attempt for a member. Returns whether to send the member again. */
  #memberAttempted(outgoing, result) {
    if (result.reason === BACKLOG_FULL && !this.#jobBatch.hasFailed()) {
      return outgoing.deferred();
    }
    const isRetried = outgoing.attempted(result);
    if (!(result instanceof VezError)) {
      this.#progressAt = performance.now();
      this.#backlogDelayMs = BACKLOG_DELAY_MS;
    } else if (!isRetried) {
      this.#failMembers(result);
    }
    return isRetried;
  }

  async #run(onEnd) {
    await null; // Messages that are published together go out together.
    while (this.#waiting.length > 0) {
      await this.#attempt();
      if (this.#waiting.length === 0) {
        await this.#idle();
      }
    }
    onEnd();
    this.#stream?.end();
  }

  async #idle() {
    await new Promise((resolve) => {
      const timer = setTimeout(resolve, IDLE_MS);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Sends a batch. If some of its messages must be sent again, waits before the next attempt. */
  async #attempt() {
    const expired = this.#waiting.findIndex(({ isDone }) => !isDone);
    this.#waiting.splice(0, expired < 0 ? Infinity : expired);
    if (this.#waiting.length === 0) {
      return;
    }
    this.#batch = takeBatch(this.#waiting, this.#batchBytes);
    const other = this.#batch.findIndex(({ first }) => first !== this.#batch[0].first);
    this.#waiting.unshift(...(other < 0 ? [] : this.#batch.splice(other))); // A request has only one retry key.
    const results = (await this.#open()) ?? (await this.#send());
    const resultAt = (index) => (Array.isArray(results) ? results[index] : results);
    const batch = this.#batch.splice(0);
    const again = batch.filter((outgoing, index) =>
      this.#jobBatch ? this.#memberAttempted(outgoing, resultAt(index)) : outgoing.attempted(resultAt(index)),
    );
    this.#lastError = again.length > 0 ? resultAt(batch.indexOf(again[0])) : undefined;
    if (this.#lastError) {
      this.#waiting.unshift(...again);
      if (this.#stream && ['NOT_LEADER', 'DRAINING', 'WRONG_GROUP'].includes(this.#lastError.reason)) {
        this.#failOver();
      }
      let delay = Math.min(this.#nodes.delayAfter(this.#lastError, this.#backoff), this.#timeoutMs);
      if (this.#lastError.reason === BACKLOG_FULL) {
        delay = Math.min(delay, this.#backlogDelayMs);
        this.#backlogDelayMs *= 2;
      }
      const stalledMs = performance.now() - Math.max(again[0].createdAt, this.#progressAt);
      if (this.#lastError.reason && stalledMs + delay >= STALL_MS) {
        this.#onStall(this.#lastError);
      }
      // The timers of the messages keep the process alive as long as necessary.
      await sleep(delay, undefined, { ref: false });
    }
  }

  /** Opens a stream, unless the broker has just answered on one. Returns an error if that fails. */
  async #open() {
    // The event loop may have been blocked, so that the idle timer has not fired.
    if (this.#stream && !this.#stream.hasEnded && Date.now() - this.#answeredAt <= IDLE_MS) {
      return undefined;
    }
    this.#stream?.end();
    const stream = (this.#stream = this.#nodes.open('Publish'));
    stream.messageBytesMax = await stream.bytesMax();
    if (stream.messageBytesMax > 0) {
      this.#batchBytes = Math.min(BATCH_BYTES, stream.messageBytesMax);
      return undefined;
    }
    this.#failOver();
    const error = await stream.error;
    return FATAL_CODES.includes(error.code) || error.isRetryable ? error : new VezError('UNAVAILABLE', error.message);
  }

  /** Returns a result for each message of the batch, or one error for all of them. */
  async #send() {
    const stream = this.#stream;
    this.#batch = this.#batch.filter(({ isDone }) => !isDone); // Their callers were told that they were not sent.
    if (this.#batch.length === 0) {
      return [];
    }
    if (this.#batch[0].bytes > stream.messageBytesMax) {
      return tooLarge(this.#batch[0].bytes, stream.messageBytesMax); // The broker would end the stream.
    }
    if (Date.now() > this.#batch[0].first?.endsAt && this.#batch.some(({ isUnknown }) => isUnknown)) {
      return new VezError('DEADLINE_EXCEEDED', 'too late for a safe retry'); // The broker may have forgotten the key.
    }
    const retry = this.#isIdempotent ? this.#retryKey() : undefined;
    this.#batch.forEach((outgoing) => (outgoing.isSent = true));
    stream.send({ queue: this.#queue, messages: this.#batch.map(({ message }) => message), retry });
    const response = await stream.receive();
    if (!response) {
      this.#failOver();
      const error = await stream.error;
      const isCertain = FATAL_CODES.includes(error.code) || (error.reason && error.isRetryable);
      return isCertain ? error : unknown(error.message);
    }
    const { failure, results } = response;
    const isValid = (each) => each.failure || (each.messageId && STATUSES[each.status]);
    if (!failure && (results.length !== this.#batch.length || !results.every(isValid))) {
      stream.cancel();
      this.#failOver();
      return unknown(invalidResponse('missing or unknown results').message);
    }
    this.#answeredAt = Date.now();
    return failure
      ? ofFailure(failure)
      : results.map((each, index) => this.#resultOf(each, this.#batch[index].message));
  }

  #resultOf({ failure, messageId: id, status, uniqueKey, hasHandle }, { tenant }) {
    return failure
      ? ofFailure(failure)
      : {
          id,
          status: STATUSES[status],
          queue: this.#queue,
          tenant: tenant || undefined,
          uniqueKey: uniqueKey || undefined,
          hasHandle: Boolean(hasHandle),
        };
  }

  /** Returns the retry key of the batch. Gives new messages their first attempt. */
  #retryKey() {
    const windowMs = Math.min(Math.ceil(this.#timeoutMs), RETRY_WINDOW_MS_MAX);
    if (this.#batch[0].first) {
      return { key: this.#batch[0].first.key, windowMs, positions: this.#batch.map(({ position }) => position) };
    }
    // Processes that are restored from one snapshot would share the cache.
    const first = {
      key: randomUUID({ disableEntropyCache: true }),
      renewAt: Date.now() + windowMs / 2,
      endsAt: Date.now() + windowMs,
    };
    this.#batch.forEach((outgoing, position) => {
      outgoing.first = first;
      outgoing.position = position;
    });
    return { key: first.key, windowMs };
  }

  #failOver() {
    this.#nodes.failOver(this.#stream);
    this.#stream = undefined;
  }
}

/** Publishes messages to any number of queues and makes unary calls, so that `close` can wait for both. */
class Publisher {
  #nodes;
  #timeoutMs;
  #isIdempotent;
  #warn;
  #senders = new Map();
  #pending = new Set();
  #queries = new Set(); // Their AbortControllers.
  #isClosed = false;
  #nextStallWarningAt = 0;

  constructor(nodes, timeoutMs, isIdempotent, warn) {
    this.#warn = warn;
    this.#nodes = nodes;
    this.#timeoutMs = timeoutMs;
    this.#isIdempotent = isIdempotent;
  }

  /** jobBatch: for a member, `{ id, hasFailed() }` of its batch. */
  publish(queue, message, jobBatch) {
    const key = jobBatch ? `${jobBatch.id} ${queue}` : queue;
    return this.#track(() => {
      if (!this.#senders.has(key)) {
        const sender = new QueueSender(this.#nodes, queue, {
          timeoutMs: this.#timeoutMs,
          isIdempotent: this.#isIdempotent,
          jobBatch,
          onStall: (error) => this.#warnOfStall(queue, error),
          onEnd: () => this.#senders.delete(key),
        });
        this.#senders.set(key, sender);
      }
      return this.#senders.get(key).add(message);
    });
  }

  call(method, request, shouldRepeat) {
    return this.#track(() => this.#nodes.call(method, request, this.#timeoutMs, shouldRepeat));
  }

  /** Makes a call that changes nothing, so `close` aborts it instead of waiting. The broker may wait for `waitMs`. */
  async query(method, request, waitMs = 0, signal = undefined) {
    signal?.throwIfAborted();
    if (this.#isClosed) {
      throw closed();
    }
    const controller = new AbortController();
    const abort = () => controller.abort(signal.reason);
    signal?.addEventListener('abort', abort);
    this.#queries.add(controller);
    try {
      return await this.#nodes.call(method, request, this.#timeoutMs + waitMs, isTransient, controller.signal);
    } finally {
      this.#queries.delete(controller);
      signal?.removeEventListener('abort', abort);
    }
  }

  async #track(start) {
    if (this.#isClosed) {
      throw closed();
    }
    const call = start();
    if (this.#pending.add(call).size === 1) {
      process.on('exit', this.#warnAtExit);
    }
    try {
      return await call;
    } finally {
      this.#pending.delete(call);
      if (this.#pending.size === 0) {
        process.off('exit', this.#warnAtExit);
      }
    }
  }

  #warnOfStall(queue, error) {
    if (performance.now() >= this.#nextStallWarningAt) {
      this.#nextStallWarningAt = performance.now() + STALL_INTERVAL_MS;
      this.#warn(`Queue ${queue}: publishing is stalled, retrying: ${error.message}`);
    }
  }

  #warnAtExit = () =>
    this.#warn(
      `The process is exiting before the broker confirmed ${this.#pending.size} published messages or other calls, ` +
        'which may be lost. Await client.close() before process.exit()',
    );

  async close() {
    this.#isClosed = true;
    this.#queries.forEach((each) => each.abort(closed()));
    await Promise.allSettled(this.#pending);
    this.#senders.forEach((sender) => sender.close());
  }
}

module.exports = { Publisher };
