// Batches of jobs that a producer opens.
'use strict';

const { isTransient } = require('./errors.js');
const { awaitResult } = require('./handler-result.js');
const { addHeaders, encode, messageOf, within } = require('./message.js');
const { inject } = require('./telemetry.js');

// With more unanswered members than this, a producer that awaits `publish` waits.
const UNANSWERED_MAX = 2_048;

/** Lets `fill` publish the members for a published follow-up, and closes or cancels the batch. */
const runBatch = async ({ publisher, headers, warn }, queue, tenant, published, fill) => {
  const isSkipped = published.status === 'skipped'; // The ID is then that of another producer's batch.
  const reference = { queue, uniqueKey: published.uniqueKey, messageId: published.id };
  const unanswered = new Set();
  const failures = []; // Anything can be thrown, also undefined.
  const jobBatch = { id: published.id, hasFailed: () => failures.length > 0 };
  let isOpen = true;

  // Not async: without an await, its errors would be unhandled rejections, and the batch would close.
  const publish = (...args) => {
    if (!isOpen) {
      throw new Error('The batch is not open. Its function must await all work that publishes members');
    }
    if (failures.length > 0) {
      throw failures[0];
    }
    const message = messageOf(...args);
    const member = within(tenant, encode(message), reference);
    if (isSkipped) {
      return Promise.resolve();
    }
    addHeaders(member, headers);
    inject(member);
    const answered = publisher
      .publish(message.queue, member, jobBatch)
      .then(
        () => {},
        (error) => void failures.push(error),
      )
      .finally(() => unanswered.delete(answered));
    return unanswered.add(answered).size > UNANSWERED_MAX ? answered : Promise.resolve();
  };

  try {
    await awaitResult(fill({ ...published, publish }));
  } catch (error) {
    failures.unshift(error);
  }
  isOpen = false;
  await Promise.all(unanswered);
  const close = async (cancel) =>
    isSkipped || publisher.call('VezService/CloseBatch', { batch: reference, tenant, cancel }, isTransient);
  if (failures.length === 0) {
    await close(false);
    return published;
  }
  await close(true).catch((error) =>
    warn(`Queue ${queue}: cannot cancel batch ${reference.uniqueKey}, so it will time out: ${error.message}`),
  );
  throw failures[0];
};

module.exports = { runBatch };
