// What a handler gets, and how it says what a failure means.
'use strict';

const { inspect, types } = require('node:util');
const validate = require('./validate.js');

// Unlike instanceof, this also recognizes a verdict from another copy of the package.
const VERDICT = Symbol.for('vez-client.verdict');

/** A wrong type fails the job like any other error of its handler, with a text that names the mistake. */
const duration = (field, value) => {
  const ms = types.isDate(value) ? value.getTime() - Date.now() : value;
  if (!Number.isFinite(ms)) {
    validate.fail(field, 'a number of milliseconds or a Date', value);
  }
  return Math.max(0, Math.ceil(ms));
};

class RetryAfter extends Error {
  name = 'RetryAfter';

  constructor(delay, options) {
    const durationMs = duration('the delay of RetryAfter', delay);
    super(`retry after ${durationMs} ms`, options);
    this[VERDICT] = { verdict: 'retry_after', durationMs };
  }

  static fromHeader(header) {
    if (/^\d{1,9}$/.test(header)) {
      return new RetryAfter(header * 1_000);
    }
    const date = new Date(/ GMT$/.test(header) ? header : NaN); // Date would accept almost any text.
    return Number.isNaN(date.getTime())
      ? new Error(`Expected the header Retry-After to be seconds or a date, but got ${inspect(header)}`)
      : new RetryAfter(date);
  }
}

class Snooze extends Error {
  name = 'Snooze';

  constructor(delay, options) {
    const durationMs = duration('the delay of Snooze', delay);
    super(`snooze for ${durationMs} ms`, options);
    this[VERDICT] = { verdict: 'snooze', durationMs };
  }
}

class Permanent extends Error {
  name = 'Permanent';

  constructor(error = 'permanent failure', options) {
    super(String(error), options ?? (typeof error === 'string' ? undefined : { cause: error }));
    this[VERDICT] = { verdict: 'permanent' };
  }
}

class Pause extends Error {
  name = 'Pause';

  constructor(time, limit, options) {
    const durationMs = duration('the duration of Pause', time);
    const named = limit === undefined ? {} : { limit: validate.identifier('the limit of Pause', limit, 1_024) };
    super(`pause ${limit ?? 'the tenant'} for ${durationMs} ms`, options);
    this[VERDICT] = { verdict: 'pause', durationMs, ...named };
  }
}

/** Returns `{ verdict, durationMs, limit }` for a verdict, and undefined for any other thrown value. */
const verdictOf = (thrown) => (types.isNativeError(thrown) ? thrown[VERDICT] : undefined);

/** The reason of a job's stop signal. */
class Stopped extends Error {
  name = 'AbortError'; // As libraries expect from an AbortSignal.

  constructor(reason) {
    super(`the job was told to stop (${reason})`);
    this.reason = reason;
  }
}

/** With `data` undefined, a handler that was written for BullMQ could succeed without its payload. */
const JOB = Object.defineProperty({}, 'data', {
  get() {
    throw new TypeError('A job has no property data. Use job.json(), or job.payload');
  },
});

/** Returns a job with these fields. Its methods also work if the handler destructures it. */
const jobOf = (fields, controller) => ({
  __proto__: JOB,
  ...fields,
  used: {},
  json() {
    try {
      return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(fields.payload));
    } catch (cause) {
      throw new Permanent(`cannot decode the payload as JSON: ${cause.message}`, { cause });
    }
  },
  get stop() {
    return controller.signal; // Node.js creates it on first use.
  },
  get stopReason() {
    return controller.signal.reason?.reason;
  },
  checkStop: () => controller.signal.throwIfAborted(),
});

module.exports = { Pause, Permanent, RetryAfter, Snooze, Stopped, jobOf, verdictOf };
