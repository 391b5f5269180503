// Awaits the return value of an application callback.
'use strict';

const { ChildProcess } = require('node:child_process');
const { Stream } = require('node:stream');
const { types } = require('node:util');

/** Whether a value is work that continues in the background, as `spawn`, `pipe` and `setTimeout` return it. */
const isRunning = (value) =>
  (value instanceof ChildProcess && value.exitCode === null && value.signalCode === null) ||
  (value instanceof Stream && value.writableFinished === false && !value.destroyed) ||
  ['Timeout', 'Immediate'].includes(value?.constructor?.name);

/** Resolves to what a handler has returned. Throws if that shows that the job has failed, or has not run. */
const awaitResult = async (returned) => {
  const result = await returned;
  if (typeof result === 'function' || types.isGeneratorObject(result)) {
    throw new TypeError('The handler returned a function or a generator instead of running the job');
  }
  if (isRunning(result)) {
    throw new TypeError(
      `The handler returned a ${result.constructor.name} without waiting for it to finish. ` +
        'Use promises, such as pipeline() from node:stream/promises',
    );
  }
  if (types.isNativeError(result)) {
    throw result;
  }
  if (Array.isArray(result)) {
    const parts = result.flat(2); // As from `items.map(async ...)`, also nested.
    await Promise.allSettled(parts); // The job ends with the last one.
    await Promise.all(parts);
    return Promise.all(result);
  }
  return result;
};

module.exports = { awaitResult };
