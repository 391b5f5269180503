// Batches of jobs that a producer opens.
'use strict';

const { randomUUID } = require('node:crypto');
const { VezError, isHarmless } = require('./errors.js');
const { finished } = require('./finished.js');
const validate = require('./validate.js');

// With more unanswered members than this, a producer that awaits `publish` waits.
const UNANSWERED_MAX = 2_048;

/** Publishes the follow-up, lets `fill` publish the members, and closes or cancels the batch. */
const runBatch = async (client, cell, queue, followUp, fill) => {
  const { publisher, warn } = cell;
  const { name, tenant } = followUp;
  const idempotencyKey = randomUUID({ disableEntropyCache: true });
  const published = await publisher.publish(queue, { ...followUp, idempotencyKey });
  const reference = { queue, name, messageId: published.id };
  const unanswered = new Set();
  const keys = new Set();
  const failures = []; // Anything can be thrown, also undefined.
  let isOpen = true;

  // Not async: without an await, its errors would be unhandled rejections, and the batch would close.
  const publish = (memberQueue, payload, options, ...rest) => {
    validate.noMore('publish(queue, payload, options)', rest);
    if (!isOpen) {
      throw new Error('The batch is not open. Its function must await all work that publishes members');
    }
    if (failures.length > 0) {
      throw failures[0];
    }
    const member = validate.within(tenant, validate.encode(payload, options), reference);
    const key = member.idempotencyKey && JSON.stringify([memberQueue, member.idempotencyKey]);
    validate.queue(memberQueue);
    if (!tenant) {
      cell.checkStays(memberQueue, member);
    }
    const result = publisher.publish(memberQueue, member);
    const isRepeated = key !== '' && keys.has(key);
    keys.add(key);
    const answered = result
      .then(({ duplicate }) => {
        if (duplicate && !isRepeated) {
          throw new VezError(
            'ALREADY_EXISTS',
            `The member with the idempotency key "${member.idempotencyKey}" was published before this batch, so the ` +
              'follow-up would not wait for it. Use keys that are unique to the batch',
          );
        }
      })
      .catch((error) => void failures.push(error))
      .finally(() => unanswered.delete(answered));
    return unanswered.add(answered).size > UNANSWERED_MAX ? answered : Promise.resolve();
  };

  try {
    await finished(fill({ name, publish }));
  } catch (error) {
    failures.unshift(error);
  }
  isOpen = false;
  await Promise.all(unanswered);
  if (failures.length === 0) {
    await publisher.call('VezService/CloseBatch', { batch: reference, tenant }, isHarmless);
    return published;
  }
  try {
    const options = { tenant: tenant || undefined };
    // A newer batch may have taken the name.
    if ((await client.lookup(queue, name, options)).id === published.id) {
      await client.cancel(queue, name, options);
    }
  } catch (error) {
    warn(`Queue ${queue}: cannot cancel batch ${name}, so it will time out: ${error.message}`);
  }
  throw failures[0];
};

module.exports = { runBatch };
