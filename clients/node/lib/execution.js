// One call of a handler.
'use strict';

const { AsyncLocalStorage, AsyncResource } = require('node:async_hooks');
const { setTimeout: sleep } = require('node:timers/promises');
const { types } = require('node:util');
const { describe } = require('./errors.js');
const { awaitResult } = require('./handler-result.js');
const { Effects, Stopped, jobOf } = require('./job.js');
const { labelOf } = require('./notices.js');
const { root } = require('./protocol.js');
const { observe } = require('./telemetry.js');
const { TypeLimits } = require('./type-limits.js');
const validate = require('./validate.js');
const { VERDICT_MS_MAX, encodeVerdict, verdictOf } = require('./verdicts.js');

const ERROR_CHARS = 1_000;
const STACK_CHARS = 4_000;

// For the other fields of a request that contains only one large ack.
const REQUEST_OVERHEAD_BYTES = 64;

// A handler or hook that still runs this long after it has stopped its own consumer is taken to be waiting for that.
const OWN_STOP_MS = 500;

const Done = root.lookupType('vez.v1.Done');
const Nack = root.lookupType('vez.v1.Nack');

/** The execution whose handler or outcome hook has made the current call, if any. */
const caller = new AsyncLocalStorage();

/** Waits until consumers have stopped, unless one of their handlers is waiting, which would be a deadlock. */
const unlessCalledByJob = (consumers, stopped) => {
  const execution = caller.getStore();
  if (!consumers.includes(execution?.consumer)) {
    return stopped;
  }
  const later = sleep(OWN_STOP_MS, undefined, { ref: false });
  return Promise.race([stopped, later.then(() => (execution.isInApplication ? undefined : stopped))]);
};

/** Calls a handler. Resolves to its return value, and to the messages and the encoded result for its ack. */
const handle = async (handler, job, effects) => {
  try {
    let returned;
    try {
      returned = handler(job);
    } finally {
      effects.context = new AsyncResource('VezJob'); // Only now, because the handler may have called `enterWith`.
    }
    const result = await awaitResult(returned);
    while (effects.filling.size > 0) {
      await Promise.all(effects.filling); // The handler has not awaited job.batch.
    }
    return { result, done: effects.done(result) };
  } finally {
    effects.hasEnded = true;
    effects.filling.forEach((filled) => filled.catch(() => {})); // The attempt has already failed.
  }
};

/** Connects a job with its attempt in the state machine, which the handler reaches only through `events`. */
class Execution {
  isInApplication = true; // Whether its handler or its outcome hook is running.
  failure; // `{ error, text, stack, verdict, isExpected }`, if the handler has failed or was abandoned.
  #isAbandoned = false;
  #stop = new AbortController();
  #stopReason;
  #effects;
  #warn;

  constructor(consumer, delivery, { headers, warn }, events) {
    this.consumer = consumer;
    this.label = labelOf({ delivery });
    this.#effects = new Effects(delivery, headers, events.progress);
    this.#warn = (text) => warn(`Queue ${delivery.message.metadata.queue}: ${text}`);
    this.job = jobOf(delivery, this.#stop, this.#effects, new TypeLimits(delivery, this.#warn, events.limit));
    const { queue, type = '', tenant, id, attempts } = this.job; // The handler may change the job.
    this.logFields = { vez_queue: queue, vez_type: type, vez_tenant: tenant, vez_id: id, vez_attempt: attempts + 1 };
    this.observation = observe(this.job, (error) =>
      this.#warn(`cannot trace message ${this.label}: ${describe(error, ERROR_CHARS)}`),
    );
  }

  /** Calls the middleware and the handler. Resolves to `{ ack, size }` or `{ nack, size }`, and never rejects. */
  async run(handler) {
    let done;
    let failure;
    try {
      ({ done } = await this.observation.within(() => caller.run(this, handler, this.job, this.#effects)));
    } catch (error) {
      failure = this.#failureOf(error);
    }
    this.observation.returned();
    if (this.#isAbandoned) {
      return {};
    }
    this.isInApplication = false;
    this.failure = failure;
    const used = this.#used();
    if (!failure) {
      const ack = { publish: done?.publish, result: done?.result, used, workedMs: undefined };
      return { ack, size: done || used ? Done.encode(ack).len + REQUEST_OVERHEAD_BYTES : 0 };
    }
    const nack = { error: failure.text, stackTrace: failure.stack, used, verdict: encodeVerdict(failure.verdict) };
    return { nack, size: Nack.encode({ ...nack, ...nack.verdict }).len };
  }

  #failureOf(error) {
    const verdict = verdictOf(error);
    if (verdict?.durationMs > VERDICT_MS_MAX) {
      this.#warn(
        `the verdict for message ${this.label} was shortened from ${verdict.durationMs} ms to the maximum of 7 days`,
      );
    }
    const described = describe(error, ERROR_CHARS);
    const stopped = this.#stopReason ? `stopped (${this.#stopReason}): ` : '';
    const text = stopped + (verdict?.verdict === 'decline' ? described.replace(/^Decline: /, '') : described);
    const isCancelled = this.#stopReason === 'cancelled' && described.startsWith('AbortError');
    const isExpected = isCancelled || ['snooze', 'pause', 'decline'].includes(verdict?.verdict);
    const stack = !isExpected && types.isNativeError(error) ? describe(error, STACK_CHARS, true) : undefined;
    return { error, text, stack, verdict, isExpected };
  }

  #used() {
    try {
      const used = validate.used(this.job.used);
      return Object.keys(used).length > 0 ? used : undefined;
    } catch (error) {
      this.#warn(`the usage of message ${this.label} was not reported: ${describe(error, ERROR_CHARS)}`);
      return undefined;
    }
  }

  /** Runs a callback in the job's async context, once the state machine has handled the current event. */
  later(callback) {
    queueMicrotask(() => (this.#effects.context ? this.#effects.context.runInAsyncScope(callback) : callback()));
  }

  signal(reason) {
    this.#stopReason = reason;
    this.later(() => this.#stop.abort(new Stopped(reason)));
  }

  abandon() {
    const text = `the handler ignored the stop signal (${this.#stopReason}), and was abandoned`;
    this.#isAbandoned = true;
    this.failure = { error: new DOMException(text, 'TimeoutError'), text };
  }
}

module.exports = { Execution, handle, unlessCalledByJob };
