// The errors with which a handler decides what becomes of its job.
'use strict';

const { types } = require('node:util');
const validate = require('./validate.js');

const { show } = validate;

// Unlike instanceof, this also recognizes a verdict from another copy of the package.
const VERDICT = Symbol.for('vez-client.verdict');

const VERDICT_MS_MAX = 7 * 86_400_000;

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

/** Takes a text, or an error that becomes its cause. */
class ReasonedVerdict extends Error {
  constructor(error, options) {
    super(String(error), options ?? (typeof error === 'string' ? undefined : { cause: error }));
  }
}

class Permanent extends ReasonedVerdict {
  name = 'Permanent';
  [VERDICT] = { verdict: 'permanent' };

  constructor(error = 'permanent failure', options = undefined) {
    super(error, options);
  }
}

class Decline extends ReasonedVerdict {
  name = 'Decline';
  [VERDICT] = { verdict: 'decline', unknownType: false };

  constructor(error = 'this worker cannot run the job', options = undefined) {
    super(error, options);
  }
}

class UnknownType extends Decline {
  [VERDICT] = { verdict: 'decline', unknownType: true };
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

/** Returns `{ verdict, durationMs, isMinimum, limit, unknownType }` for a verdict, and undefined for any other thrown value. */
const verdictOf = (thrown) => (types.isNativeError(thrown) ? thrown[VERDICT] : undefined);

/** Returns the field of a vez.v1.Nack for the result of `verdictOf`, or undefined. */
const encodeVerdict = ({ verdict, durationMs = 0, isMinimum: minimum, limit, unknownType } = {}) => {
  const ms = Math.min(durationMs, VERDICT_MS_MAX);
  return {
    retry_after: { retryAfter: { delayMs: ms, minimum } },
    snooze: { snooze: { delayMs: ms } },
    permanent: { permanent: {} },
    pause: { pause: { durationMs: ms, limit, minimum } },
    decline: { decline: { unknownType } },
  }[verdict];
};

module.exports = {
  Decline,
  Pause,
  Permanent,
  RetryAfter,
  Snooze,
  UnknownType,
  VERDICT_MS_MAX,
  encodeVerdict,
  verdictOf,
};
