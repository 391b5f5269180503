// The job that a handler receives, and the verdicts it can throw.
'use strict';

const { types } = require('node:util');
const { ATTEMPT, PERMANENT } = require('./attempt.js');
const { awaitResult } = require('./handler-result.js');
const { addHeaders, encode, encodeFollowUp, messageOf, within } = require('./message.js');
const { inject } = require('./telemetry.js');
const validate = require('./validate.js');

const { show } = validate;

// Limits of the broker.
const MESSAGES_MAX = 1_024;
const PROGRESS_BYTES_MAX = 1_024;
const RESULT_BYTES_MAX = 65_536;

// Unlike instanceof, this also recognizes a verdict from another copy of the package.
const VERDICT = Symbol.for('vez-client.verdict');

const UTF8 = new TextDecoder('utf-8', { fatal: true });

const UNIT_MS = { days: 86_400_000, hours: 3_600_000, minutes: 60_000, seconds: 1_000, milliseconds: 1 };

// The three date formats of RFC 9110. Date would accept almost any text.
const HTTP_DATE = /^[a-z]+(, \d\d?[ -][a-z]{3}[ -]\d{2,4} [\d:]{8} GMT| [a-z]{3} [ \d]\d [\d:]{8} \d{4})$/i;

/** Returns the milliseconds of the HTTP header Retry-After. A number with more than 8 digits is a Unix timestamp. */
const parseHeader = (header) => {
  const text = header.trim();
  const date = HTTP_DATE.test(text) ? Date.parse(text.replace(/( GMT)?$/, ' GMT')) : NaN;
  const ms = /^\d{1,8}(\.\d+)?$/.test(text) ? Math.round(text * 1_000) : date - Date.now();
  if (Number.isNaN(ms)) {
    throw new TypeError(`The Retry-After header must be a number of seconds or an HTTP date, not ${show(header)}`);
  }
  return ms;
};

const sumUnits = (name, value) => {
  if (!validate.isObject(value) || Object.keys(value).length === 0) {
    throw new TypeError(
      `${name} takes a duration with a unit, such as { seconds: 60 }, a Date, or the text of a Retry-After header, ` +
        `not ${show(value)}`,
    );
  }
  validate.options(`the duration of ${name}`, value, UNIT_MS);
  const msOf = (unit) => (Number.isFinite(value[unit]) ? value[unit] * UNIT_MS[unit] : NaN);
  return Object.keys(value).reduce((sum, unit) => sum + msOf(unit), 0);
};

/** An invalid duration throws, so the job fails like after any other error, with a text that names the mistake. */
const durationOf = (name, value) => {
  const isHeader = typeof value === 'string';
  const ms = isHeader ? parseHeader(value) : types.isDate(value) ? value - Date.now() : sumUnits(name, value);
  if (!Number.isFinite(ms)) {
    throw new TypeError(`The duration of ${name} must be finite, not ${show(value)}`);
  }
  return { durationMs: Math.max(0, Math.ceil(ms)), ...(isHeader && { isMinimum: true }) };
};

class TimedVerdict extends Error {
  static fromHeader(header, ...rest) {
    try {
      return new this(String(header), ...rest);
    } catch (invalid) {
      return invalid;
    }
  }
}

class RetryAfter extends TimedVerdict {
  name = 'RetryAfter';

  constructor(delay, options) {
    const duration = durationOf('RetryAfter', delay);
    super(`retry after ${duration.durationMs} ms`, options);
    this[VERDICT] = { verdict: 'retry_after', ...duration };
  }
}

class Snooze extends TimedVerdict {
  name = 'Snooze';

  constructor(delay, options) {
    const { durationMs } = durationOf('Snooze', delay);
    super(`snooze for ${durationMs} ms`, options);
    this[VERDICT] = { verdict: 'snooze', durationMs };
  }
}

class Permanent extends Error {
  name = 'Permanent';

  constructor(error = 'permanent failure', options) {
    super(String(error), options ?? (typeof error === 'string' ? undefined : { cause: error }));
    this[VERDICT] = PERMANENT;
  }
}

class Pause extends TimedVerdict {
  name = 'Pause';

  constructor(time, limit = '', options = undefined) {
    const duration = durationOf('Pause', time);
    const named = limit === '' ? {} : { limit: validate.identifier('the limit of Pause', limit, 1_024) };
    super(`pause ${limit || 'the tenant'} for ${duration.durationMs} ms`, options);
    this[VERDICT] = { verdict: 'pause', ...duration, ...named };
  }
}

/** Returns `{ verdict, durationMs, isMinimum, limit }` for a verdict, and undefined for any other thrown value. */
const verdictOf = (thrown) => (types.isNativeError(thrown) ? thrown[VERDICT] : undefined);

/** The reason of a job's stop signal. */
class Stopped extends Error {
  name = 'AbortError'; // As libraries expect from an AbortSignal.

  constructor(reason) {
    super(`the job was stopped (${reason})`);
    this.reason = reason;
  }
}

/** Decodes a result or progress. A worker without this client may have sent other bytes, which are returned. */
const fromJson = (bytes) => {
  try {
    return JSON.parse(bytes);
  } catch {
    return bytes?.length > 0 ? bytes : undefined;
  }
};

/** What a handler reports to the broker: its progress, and the messages to publish with its ack. */
class Effects {
  publish = []; // vez.v1.PublishRequest
  filling = new Set(); // The promises of `job.batch` that are pending.
  hasEnded = false;
  #count = 0;
  #headers;

  constructor({ progress, keepsResult, batch }, headers) {
    this.#headers = headers;
    this.progress = progress;
    this.keepsResult = keepsResult;
    this.batch = batch ?? undefined; // The batch that the job belongs to.
  }

  add(queue, message) {
    if (this.hasEnded) {
      throw new Error('The message was not published because the handler has ended. Is an await missing?');
    }
    if (++this.#count > MESSAGES_MAX) {
      throw new RangeError(`A job can publish at most ${MESSAGES_MAX} messages. Publish the rest from a follow-on job`);
    }
    addHeaders(message, this.#headers);
    inject(message);
    if (this.publish.at(-1)?.queue !== queue) {
      this.publish.push({ queue, messages: [] });
    }
    this.publish.at(-1).messages.push({ ...message, tenant: '' }); // The broker copies the tenant from the job.
  }

  /** Removes the follow-up of a batch and its members. */
  discard(batch) {
    const isPart = (message) => message.batch === batch || message.opens === batch;
    this.publish = this.publish
      .map(({ queue, messages }) => ({ queue, messages: messages.filter((message) => !isPart(message)) }))
      .filter(({ messages }) => messages.length > 0);
    this.#count = this.publish.reduce((sum, { messages }) => sum + messages.length, 0);
  }

  /**
   * Returns the messages and the result for the ack, if any. Throws Permanent for a result that cannot be stored,
   * because a retry would only repeat the work.
   */
  done(result) {
    const { publish } = this;
    if (!this.keepsResult || result === undefined) {
      return publish.length > 0 ? { publish } : undefined;
    }
    try {
      return { publish, result: validate.json('result', result, RESULT_BYTES_MAX) };
    } catch (cause) {
      throw new Permanent(`cannot store the handler's result: ${cause.message}`, { cause });
    }
  }
}

const STATE = Symbol('state');

/**
 * Own properties of each job, so that `{ ...job }` copies them. All jobs share these functions: with closures as
 * accessors, V8 would give each job a hidden class of its own, which costs more than the rest of an empty job.
 */
const ACCESSORS = {
  progress: {
    enumerable: true,
    get() {
      return fromJson(this[STATE].effects.progress);
    },
    set() {
      throw new TypeError('Use job.setProgress(value)');
    },
  },
  stop: {
    enumerable: true,
    get() {
      return this[STATE].controller.signal; // Node.js creates it on first use.
    },
  },
  stopReason: {
    enumerable: true,
    get() {
      return this[STATE].controller.signal.reason?.reason;
    },
  },
};

/** What a handler receives. The constructor adds every field, because `Object.assign` would make V8 use a hash table. */
class Job {
  constructor(delivery, attempt, state, { json, batch, setProgress, checkStop }) {
    const { id, type, tenant, headers, payload, metadata, timestamps } = delivery.message;
    this.id = id;
    this.queue = metadata.queue;
    this.tenant = tenant || metadata.tenant;
    this.type = type || undefined;
    this.uniqueKey = delivery.uniqueKey || undefined;
    this.lane = metadata.lane || undefined;
    this.counts = delivery.counts ?? undefined;
    this.payload = payload;
    this.headers = headers;
    this.attempts = metadata.attempts;
    this.isLastAttempt = delivery.lastAttempt;
    this.schedule = delivery.run?.schedule;
    this.plannedAt = delivery.run ? new Date(delivery.run.plannedMs) : undefined;
    this.publishedAt = new Date(timestamps.publishedAt.seconds * 1_000 + timestamps.publishedAt.nanos / 1e6);
    this.used = {};
    this.json = json;
    this.batch = batch;
    this.setProgress = setProgress;
    this.checkStop = checkStop;
    this[ATTEMPT] = attempt;
    Object.defineProperty(this, STATE, { value: state });
    Object.defineProperty(this, 'progress', ACCESSORS.progress);
    Object.defineProperty(this, 'stop', ACCESSORS.stop);
    Object.defineProperty(this, 'stopReason', ACCESSORS.stopReason);
  }

  get then() {
    return this[STATE].isResolving ? undefined : this[STATE].next;
  }

  /** With `data` undefined, a handler that was written for BullMQ could succeed without its payload. */
  get data() {
    throw new TypeError('A job has no property data. Use job.json(), or the second argument of a typed handler');
  }

  get name() {
    throw new TypeError('A job has no property name. Use job.type, or job.uniqueKey');
  }

  set result(value) {
    throw new TypeError(`Cannot assign ${show(value)} to job.result: the result must be returned by the handler`);
  }
}

/** Returns the job of a vez.v1.Delivery. Its methods also work if the handler destructures it. */
const jobOf = (delivery, controller, effects, attempt) => {
  const { payload, metadata } = delivery.message;
  const tenant = delivery.message.tenant || metadata.tenant;
  const add = (queue, message, batch) => effects.add(queue, within(tenant, message, batch));

  // This is job.then.
  const next = (message, options = {}, ...rest) => {
    if (typeof message === 'function') {
      if (typeof options !== 'function') {
        throw new TypeError('job.then takes a message, not a callback. Consume its queue to run the step');
      }
      // `await job` and `return job` treat the job as a thenable. Hide `then` while resolving, to avoid an endless loop.
      state.isResolving = true;
      try {
        return void message(job);
      } finally {
        state.isResolving = false;
      }
    }
    const encoded = encode(message);
    validate.noMore('then(message, { outsideBatch })', rest);
    const { outsideBatch } = validate.options('the options of then', options, { outsideBatch: false });
    const isOutside = validate.boolean('outsideBatch', outsideBatch) || encoded.repeat;
    add(message.queue, encoded, isOutside ? undefined : effects.batch);
  };

  const state = { controller, effects, next, isResolving: false };

  const fillBatch = async (reference, fill) => {
    const handle = { ...reference, tenant: delivery.message.tenant || undefined };
    let isOpen = true;
    const publish = (...args) => {
      if (!isOpen) {
        throw new Error('The batch is not open. Its function must await all work that publishes members');
      }
      const member = messageOf(...args);
      add(member.queue, encode(member), reference);
    };
    try {
      await awaitResult(fill({ ...handle, publish }));
      return handle;
    } catch (error) {
      effects.discard(reference); // The handler may catch the error, and the batch is incomplete.
      throw error;
    } finally {
      isOpen = false;
    }
  };

  const job = new Job(delivery, attempt, state, {
    json() {
      try {
        return JSON.parse(UTF8.decode(payload));
      } catch {
        throw new Permanent('invalid payload: cannot decode the payload as JSON'); // The parser's error quotes it.
      }
    },
    batch(message, fill, options, ...rest) {
      const followUp = encodeFollowUp(message, options);
      validate.noMore('job.batch(followUp, fill, options)', rest);
      validate.fill(fill);
      const reference = { queue: message.queue, uniqueKey: followUp.uniqueKey };
      add(message.queue, { ...followUp, opens: reference }, effects.batch);
      const filled = fillBatch(reference, fill).finally(() => effects.filling.delete(filled));
      effects.filling.add(filled);
      return filled;
    },
    setProgress(value) {
      effects.progress = validate.json('progress', value, PROGRESS_BYTES_MAX);
    },
    checkStop: () => controller.signal.throwIfAborted(),
  });
  return job;
};

module.exports = { Effects, Pause, Permanent, RetryAfter, Snooze, Stopped, fromJson, jobOf, verdictOf };
