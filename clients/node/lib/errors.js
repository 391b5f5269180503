'use strict';

const { inspect, types } = require('node:util');
const grpc = require('@grpc/grpc-js');
const { root } = require('./protocol.js');

const OUTCOME_UNKNOWN = 'OUTCOME_UNKNOWN';

// Of one error, in its text.
const CAUSES_MAX = 8;

class VezError extends Error {
  #isRetryable;

  constructor(code, message, reason = '', retryAfterMs = undefined, isRetryable = false) {
    super(message);
    this.name = 'VezError';
    this.code = code;
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
    this.#isRetryable = isRetryable;
  }

  get isRetryable() {
    return this.#isRetryable || (this.code === 'UNAVAILABLE' && this.reason === '');
  }
}

/** Whether a call that may safely be executed twice should be repeated. */
const isTransient = (error) => error.isRetryable || error.reason === OUTCOME_UNKNOWN;

const noAnswer = () => new VezError('UNAVAILABLE', 'the node is not responding');

/** Returns the error for a response that breaks the protocol. */
const invalidResponse = (what) =>
  new VezError('INTERNAL', `the broker sent an invalid response (${what}). Check its version`);

/** Converts the failure of one message. */
const ofFailure = ({ code, message, reason, retryAfterMs, retryable }) =>
  new VezError(grpc.status[code] ?? 'UNKNOWN', message, reason, retryAfterMs || undefined, retryable);

/** Converts the status with which a call has ended. */
const ofStatus = ({ code, details, metadata }) => {
  let info;
  let retryAfterMs;
  const read = (type, bytes) => root.lookupType(`vez.client.${type}`).decode(bytes);
  try {
    for (const detail of metadata.get('grpc-status-details-bin').flatMap((value) => read('Status', value).details)) {
      if (detail.type_url.endsWith('/google.rpc.ErrorInfo')) {
        info = read('ErrorInfo', detail.value);
      } else if (detail.type_url.endsWith('/google.rpc.RetryInfo')) {
        const { seconds, nanos } = read('RetryInfo', detail.value).retryDelay;
        retryAfterMs = Math.max(0, Number(seconds) * 1_000 + nanos / 1e6) || undefined;
      }
    }
  } catch {
    // The details are malformed. The code and the text are still usable.
  }
  if (code === grpc.status.CANCELLED) {
    return noAnswer(); // So this client has cancelled the call.
  }
  if (code === grpc.status.OK) {
    return new VezError('UNAVAILABLE', 'the node closed the stream');
  }
  const text = details.replace(/ Resolution note: $/, ''); // gRPC appends this label even if it has no note.
  return new VezError(grpc.status[code], text, info?.reason, retryAfterMs, info?.metadata.retryable === 'true');
};

const isError = (value) => value instanceof Error || types.isNativeError(value);

/** Returns the text of a thrown value, followed by its causes and by the members of an AggregateError. */
const withCauses = (thrown, charsMax) => {
  const values = new Set([thrown]);
  const texts = [];
  for (const value of values) {
    const text = typeof value === 'string' || isError(value) ? String(value) : inspect(value);
    // `new Permanent(error)` already quotes its cause.
    if (!texts.at(-1)?.endsWith(`: ${text}`)) {
      texts.push(text);
    }
    const members =
      (value instanceof AggregateError || value?.name === 'AggregateError') && Array.isArray(value.errors)
        ? value.errors
        : [];
    for (const cause of isError(value) ? [...members.slice(0, CAUSES_MAX), value.cause] : []) {
      if (cause !== undefined && cause !== null && values.size <= CAUSES_MAX) {
        values.add(cause);
      }
    }
  }
  const share = charsMax / Math.min(texts.length, 4); // A long text must not hide its cause.
  return texts.map((text, index) => text.slice(0, index < texts.length - 1 ? share : charsMax)).join('; caused by ');
};

/** Describes any value that can be thrown, as valid Unicode of at most `charsMax` characters. Never throws. */
const describe = (thrown, charsMax, withStack = false) => {
  try {
    const text = withStack && typeof thrown !== 'string' ? inspect(thrown) : withCauses(thrown, charsMax);
    return Buffer.from(text.slice(0, charsMax)).toString(); // Buffer replaces unpaired surrogates.
  } catch {
    return 'an error that cannot be converted to text';
  }
};

/**
 * Returns a function that logs a warning, or with `{ isError, fields, thrown }` a job's failure. A logger that throws
 * must not end a consumer.
 */
const warnerOf = (logger) => (text, failure) => {
  try {
    const level = failure?.isError && logger.error ? 'error' : 'warn';
    if (!failure) {
      logger.warn(`vez: ${text}`);
    } else if (logger.child) {
      // pino and winston disagree on the position of fields, but both have child loggers.
      logger.child({ ...failure.fields, err: failure.thrown })[level](`vez: ${text}`);
    } else if (logger === console) {
      // The console treats the text as a format string, and would spread the fields over several lines.
      console[level](`vez: ${text.replaceAll('%', '%%')}`, inspect(failure.fields, { breakLength: Infinity }));
    } else {
      logger[level](`vez: ${text}`, failure.fields);
    }
  } catch {
    console.warn(`vez: ${text}`);
  }
};

module.exports = {
  OUTCOME_UNKNOWN,
  VezError,
  describe,
  invalidResponse,
  isTransient,
  noAnswer,
  ofFailure,
  ofStatus,
  warnerOf,
};
