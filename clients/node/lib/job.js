// The job that a handler receives.
'use strict';

const { awaitResult } = require('./handler-result.js');
const { addHeaders, encode, encodeFollowUp, messageOf, within } = require('./message.js');
const { decode } = require('./payload.js');
const { inject } = require('./telemetry.js');
const { LIMITS } = require('./type-limits.js');
const validate = require('./validate.js');
const { Permanent } = require('./verdicts.js');

const { show } = validate;

// Limits of the broker.
const MESSAGES_MAX = 1_024;
const PROGRESS_BYTES_MAX = 1_024;
const RESULT_BYTES_MAX = 65_536;

/** The reason of a job's stop signal. */
class Stopped extends Error {
  name = 'AbortError'; // As libraries expect from an AbortSignal.

  constructor(reason) {
    super(`the job was stopped (${reason})`);
    this.reason = reason;
  }
}

/**
 * Decodes a result or progress, with unsafe integers as bigints. Returns the bytes if they are not JSON, or if a number
 * would be rounded.
 */
const fromJson = (bytes) => {
  if (!(bytes?.length > 0)) {
    return undefined;
  }
  try {
    return decode(bytes, true);
  } catch {
    return bytes;
  }
};

/** Checks the arguments of `job.chain` or `job.batch`. A retry would only repeat the work, and then the mistake. */
const checked = (check) => {
  try {
    return check();
  } catch (mistake) {
    throw new Permanent(mistake);
  }
};

/** What a handler reports to the broker: its progress, and the messages to publish with its ack. */
class Effects {
  publish = []; // vez.v1.PublishRequest
  filling = new Set(); // The promises of `job.batch` that are pending.
  hasEnded = false;
  context; // An AsyncResource with the async context of the innermost middleware or handler that was called.
  #count = 0;
  #headers;

  constructor({ progress, keepsResult, batch }, headers, onProgress) {
    this.#headers = headers;
    this.progress = progress;
    this.onProgress = onProgress;
    this.keepsResult = keepsResult;
    this.batch = batch ?? undefined; // The batch that the job belongs to.
  }

  add(queue, message) {
    if (this.hasEnded) {
      throw new Error('The message was not published because the handler has ended. Is an await missing?');
    }
    if (++this.#count > MESSAGES_MAX) {
      throw new Permanent(
        `A job can publish at most ${MESSAGES_MAX} messages. Split the work into pages: let each job publish one ` +
          'page, and chain the job for the next page',
      );
    }
    addHeaders(message, this.#headers);
    inject(message);
    if (this.publish.at(-1)?.queue !== queue) {
      this.publish.push({ queue, messages: [] });
    }
    this.publish.at(-1).messages.push({ ...message, tenant: '' }); // The broker copies the tenant from the job.
  }

  /** Removes the follow-up of a batch and its members. */
  discard(batch) {
    const isPart = (message) => message.batch === batch || message.opens === batch;
    this.publish = this.publish
      .map(({ queue, messages }) => ({ queue, messages: messages.filter((message) => !isPart(message)) }))
      .filter(({ messages }) => messages.length > 0);
    this.#count = this.publish.reduce((sum, { messages }) => sum + messages.length, 0);
  }

  /**
   * Returns the messages and the result for the ack, if any. Throws Permanent for a result that cannot be stored,
   * because a retry would only repeat the work.
   */
  done(result) {
    const { publish } = this;
    if (!this.keepsResult || result === undefined) {
      return publish.length > 0 ? { publish } : undefined;
    }
    try {
      return { publish, result: validate.json('result', result, RESULT_BYTES_MAX) };
    } catch (cause) {
      throw new Permanent(`cannot store the handler's result: ${cause.message}`, { cause });
    }
  }
}

const STATE = Symbol('state');

/**
 * The private part of a job. V8 would allocate an object literal in the old generation (pretenuring), where it would
 * keep its finished job alive until the next full collection. That costs a third of the throughput of empty jobs.
 */
class JobState {
  constructor(controller, effects) {
    this.controller = controller;
    this.effects = effects;
  }
}

/**
 * Own properties of each job, so that `{ ...job }` copies them. All jobs share these functions: with closures as
 * accessors, V8 would give each job a hidden class of its own, which costs more than the rest of an empty job.
 */
const ACCESSORS = {
  progress: {
    enumerable: true,
    get() {
      return fromJson(this[STATE].effects.progress);
    },
    set() {
      throw new TypeError('Use job.setProgress(value)');
    },
  },
  stop: {
    enumerable: true,
    get() {
      return this[STATE].controller.signal; // Node.js creates it on first use.
    },
  },
  stopReason: {
    enumerable: true,
    get() {
      return this[STATE].controller.signal.reason?.reason;
    },
  },
};

/** What a handler receives. The constructor adds every field, because `Object.assign` would make V8 use a hash table. */
class Job {
  constructor(delivery, limits, state, { json, chain, batch, setProgress, checkStop }) {
    const { id, type, tenant, headers, payload, metadata, timestamps } = delivery.message;
    this.id = id;
    this.queue = metadata.queue;
    this.tenant = tenant || metadata.tenant;
    this.type = type || undefined;
    this.uniqueKey = delivery.uniqueKey || undefined;
    this.lane = metadata.lane || undefined;
    this.counts = delivery.counts ?? undefined;
    this.payload = payload;
    this.headers = headers;
    this.attempts = metadata.attempts;
    this.isLastAttempt = delivery.lastAttempt;
    this.schedule = delivery.run?.schedule;
    this.plannedAt = delivery.run ? new Date(delivery.run.plannedMs) : undefined;
    this.publishedAt = new Date(timestamps.publishedAt.seconds * 1_000 + timestamps.publishedAt.nanos / 1e6);
    this.used = {};
    this.json = json;
    this.chain = chain;
    this.batch = batch;
    this.setProgress = setProgress;
    this.checkStop = checkStop;
    this[LIMITS] = limits;
    Object.defineProperty(this, STATE, { value: state });
    Object.defineProperty(this, 'progress', ACCESSORS.progress);
    Object.defineProperty(this, 'stop', ACCESSORS.stop);
    Object.defineProperty(this, 'stopReason', ACCESSORS.stopReason);
  }

  /** With `data` undefined, a handler that was written for BullMQ could succeed without its payload. */
  get data() {
    throw new TypeError('A job has no property data. Use job.json(), or the second argument of a typed handler');
  }

  get name() {
    throw new TypeError('A job has no property name. Use job.type, or job.uniqueKey');
  }

  set result(value) {
    throw new TypeError(`Cannot assign ${show(value)} to job.result: the result must be returned by the handler`);
  }
}

/** Returns the job of a vez.v1.Delivery. Its methods also work if the handler destructures it. */
const jobOf = (delivery, controller, effects, limits) => {
  const { payload, metadata } = delivery.message;
  const tenant = delivery.message.tenant || metadata.tenant;

  const chain = (message, options = {}, ...rest) => {
    const step = checked(() => {
      if (typeof message === 'function') {
        throw new TypeError('job.chain takes a message, not a callback. Consume its queue to run the step');
      }
      const encoded = encode(message);
      validate.noMore('chain(message, { outsideBatch })', rest);
      const { outsideBatch } = validate.options('the options of chain', options, { outsideBatch: false });
      const isOutside = validate.boolean('outsideBatch', outsideBatch) || encoded.repeat;
      return within(tenant, encoded, isOutside ? undefined : effects.batch);
    });
    effects.add(message.queue, step);
  };

  const state = new JobState(controller, effects);

  const fillBatch = async (reference, fill) => {
    const handle = { ...reference, tenant: delivery.message.tenant || undefined };
    let isOpen = true;
    const publish = (...args) => {
      if (!isOpen) {
        throw new Error('The batch is not open. Its function must await all work that publishes members');
      }
      const message = checked(() => messageOf(...args));
      const member = checked(() => within(tenant, encode(message), reference));
      effects.add(message.queue, member);
    };
    try {
      await awaitResult(fill({ ...handle, publish }));
      return handle;
    } catch (error) {
      effects.discard(reference); // The handler may catch the error, and the batch is incomplete.
      throw error;
    } finally {
      isOpen = false;
    }
  };

  const job = new Job(delivery, limits, state, {
    json: () => decode(payload),
    chain,
    batch(message, fill, options, ...rest) {
      const followUp = checked(() => {
        const encoded = encodeFollowUp(message, options);
        validate.noMore('job.batch(followUp, fill, options)', rest);
        validate.fill(fill);
        return within(tenant, encoded, effects.batch);
      });
      const reference = { queue: message.queue, uniqueKey: followUp.uniqueKey };
      effects.add(message.queue, { ...followUp, opens: reference });
      const filled = fillBatch(reference, fill).finally(() => effects.filling.delete(filled));
      effects.filling.add(filled);
      return filled;
    },
    setProgress(value) {
      effects.progress = validate.json('progress', value, PROGRESS_BYTES_MAX);
      effects.onProgress?.(effects.progress);
    },
    checkStop: () => controller.signal.throwIfAborted(),
  });
  return job;
};

module.exports = { Effects, Stopped, fromJson, jobOf };
