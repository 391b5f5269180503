'use strict';

const { inspect, types } = require('node:util');
const grpc = require('@grpc/grpc-js');
const { root } = require('./protocol.js');

const OUTCOME_UNKNOWN = 'OUTCOME_UNKNOWN';

// Reasons for which a retry may succeed. The broker has certainly not executed the request.
const RETRYABLE = new Set(['NOT_LEADER', 'DRAINING', 'WRONG_GROUP', 'LIMIT_REACHED']);

class VezError extends Error {
  constructor(code, message, reason = '', retryAfterMs = undefined) {
    super(message);
    this.name = 'VezError';
    this.code = code;
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
  }

  get isRetryable() {
    return RETRYABLE.has(this.reason) || (this.code === 'UNAVAILABLE' && this.reason === '');
  }
}

/** Whether a call that may safely be executed twice should be repeated. */
const isTransient = (error) => error.isRetryable || error.reason === OUTCOME_UNKNOWN;

const noAnswer = () => new VezError('UNAVAILABLE', 'the node is not responding');

/** Returns the error for a response that breaks the protocol. */
const invalidResponse = (what) =>
  new VezError('INTERNAL', `the broker sent an invalid response (${what}). Check its version`);

/** Converts the failure of one message. */
const ofFailure = ({ code, message, reason, retryAfterMs }) =>
  new VezError(grpc.status[code] ?? 'UNKNOWN', message, reason, retryAfterMs || undefined);

/** Converts the status with which a call has ended. */
const ofStatus = ({ code, details, metadata }) => {
  let reason;
  let retryAfterMs;
  const read = (type, bytes) => root.lookupType(`vez.client.${type}`).decode(bytes);
  try {
    for (const detail of metadata.get('grpc-status-details-bin').flatMap((value) => read('Status', value).details)) {
      if (detail.type_url.endsWith('/google.rpc.ErrorInfo')) {
        reason = read('ErrorInfo', detail.value).reason;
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
  // gRPC appends this label even if it has no note.
  return new VezError(grpc.status[code], details.replace(/ Resolution note: $/, ''), reason, retryAfterMs);
};

/** Describes any value that can be thrown, as valid Unicode of at most `charsMax` characters. Never throws. */
const describe = (thrown, charsMax, withStack = false) => {
  try {
    const isText =
      typeof thrown === 'string' || (!withStack && (thrown instanceof Error || types.isNativeError(thrown)));
    // Buffer replaces unpaired surrogates, including one that slice has left.
    return Buffer.from((isText ? String(thrown) : inspect(thrown)).slice(0, charsMax)).toString();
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
    } else {
      // The console treats the text as a format string.
      logger[level](`vez: ${logger === console ? text.replaceAll('%', '%%') : text}`, failure.fields);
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
