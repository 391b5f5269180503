// Chooses a handler by job type.
'use strict';

const { ATTEMPT } = require('./attempt.js');
const { Snooze } = require('./job.js');
const validate = require('./validate.js');

// A routing handler has a list of `{ name, queue, handler }` under this key. The fallback has no name and no queue.
const ENTRIES = Symbol.for('vez-client.route');

// How long jobs of an unknown type are snoozed, so that a rolling deployment costs no attempts.
const GRACE_MS = 15 * 60_000;
const SNOOZE = { seconds: 10 };
const WARNING_INTERVAL_MS = 60_000;
const UNKNOWN_TYPES_MAX = 1_000;

/** Tracks the grace period of each job type without a handler. Forgetting a type only extends its grace. */
class UnknownTypes {
  #seen = new Map();
  #nextWarningAt = 0;

  /** Returns the error or verdict for a job that has no handler. */
  reject(job) {
    const { type } = job;
    if (!type) {
      return new Error('the message has no job type. Publish it with a type, or add an untyped handler to the route');
    }
    const now = performance.now();
    let seen = this.#seen.get(type);
    // After a long gap, the type belongs to another deployment.
    if (!seen || now - seen.lastAt > GRACE_MS) {
      seen = { firstAt: now, lastAt: now, warnAt: now };
      if (this.#seen.set(type, seen).size > UNKNOWN_TYPES_MAX) {
        this.#seen.delete(this.#seen.keys().next().value);
        seen.warnAt = this.#nextWarningAt; // A flood of types must not flood the log.
      }
    }
    seen.lastAt = now;
    if (now - seen.firstAt >= GRACE_MS) {
      return new Error(`unknown job type ${type}. Add its handler to every worker of the queue`);
    }
    if (now >= seen.warnAt) {
      seen.warnAt = this.#nextWarningAt = now + WARNING_INTERVAL_MS;
      job[ATTEMPT].warn(
        `unknown job type ${type}: its jobs are snoozed for 15 minutes and then fail. Deploy its handler`,
      );
    }
    return new Snooze(SNOOZE);
  }
}

const entriesOf = (handler) => handler[ENTRIES] ?? [{ handler }];

/** Returns a handler that dispatches each job to one of the entries. */
const dispatcher = (entries) => {
  const handlers = new Map();
  for (const { name, handler } of entries) {
    if (handlers.has(name)) {
      throw new TypeError(`A route can have only one ${name ? `handler for job type ${name}` : 'untyped handler'}`);
    }
    handlers.set(name, handler);
  }
  const fallback = handlers.get(undefined);
  const unknown = new UnknownTypes();
  const dispatch = (job) => {
    const handler = handlers.get(job.type) ?? fallback;
    if (!handler) {
      throw unknown.reject(job);
    }
    return handler(job);
  };
  return Object.assign(dispatch, { [ENTRIES]: entries });
};

const route = (...handlers) => {
  if (handlers.length === 0) {
    throw new TypeError('A route needs at least one handler');
  }
  return dispatcher(handlers.flatMap((handler) => entriesOf(validate.handler(handler))));
};

/** Returns the entries of a handler whose jobs are not expected in a queue. */
const foreignTypes = (handler, consumed) =>
  entriesOf(handler).filter(({ queue }) => queue && consumed !== queue && consumed !== `${queue}.dlq`);

module.exports = { dispatcher, foreignTypes, route };
