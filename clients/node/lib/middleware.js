// Runs middleware around a handler. Middleware can turn a success into a failure, but never the reverse.
'use strict';

const { AsyncResource } = require('node:async_hooks');
const { awaitResult } = require('./handler-result.js');
const validate = require('./validate.js');

/** Returns a copy of the client's option. */
const checkMiddleware = (middleware) =>
  Array.isArray(middleware) && middleware.every((each) => typeof each === 'function' && each.length <= 2)
    ? [...middleware]
    : validate.fail('middleware', 'an array of functions that take (job, next)', middleware);

const around = (inner, middleware) => async (job, effects) => {
  let handled;
  let hasReturned = false;
  const next = () => {
    if (handled || hasReturned) {
      throw new Error('A middleware can call next() only once, and only before it returns');
    }
    handled = inner(job, effects);
    const result = handled.then((each) => each.result);
    result.catch(() => {}); // The middleware may not await it.
    return result;
  };
  effects.context = new AsyncResource('VezJob');
  try {
    await awaitResult(middleware(job, next));
  } finally {
    hasReturned = true;
    await handled?.catch(() => {});
  }
  if (!handled) {
    throw new Error('A middleware returned without calling next(). To postpone or reject a job, throw a verdict');
  }
  return handled;
};

/** Wraps `run(job, effects)`, which resolves to `{ result, done }`. The first middleware is the outermost. */
const withMiddleware = (middleware, run) => middleware.reduceRight(around, run);

module.exports = { checkMiddleware, withMiddleware };
