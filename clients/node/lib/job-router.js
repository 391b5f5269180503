// Chooses a handler by job type.
'use strict';

const validate = require('./validate.js');
const { Decline, UnknownType } = require('./verdicts.js');

// A routing handler has a list of `{ name, queue, handler }` under this key. The fallback has no name and no queue.
const ENTRIES = Symbol.for('vez-client.route');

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
  const dispatch = (job) => {
    const handler = handlers.get(job.type) ?? fallback;
    if (!handler) {
      throw job.type
        ? new UnknownType(`unknown job type ${job.type}`)
        : new Decline('the message has no job type. Publish it with one, or add a fallback to the route');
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
