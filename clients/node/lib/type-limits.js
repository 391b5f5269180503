// Applies the limits of a job type, which the broker does not know.
'use strict';

const { Permanent } = require('./verdicts.js');

/** The key under which a job has its TypeLimits. Copies of the job keep it, so a wrapped typed handler still finds it. */
const LIMITS = Symbol.for('vez-client.limits');

/** The names of all types with one attempt. A worker must know them in advance, however their handlers are wrapped. */
const singleAttemptTypes = new Set();

/** The limits of one delivery: those of the queue, until a typed handler lowers them. */
class TypeLimits {
  #delivery;
  #warn;
  #onLimit;

  /** `onLimit` takes the type's timeout, 0 for none, whether this is its last attempt, and its retry delay, if any. */
  constructor(delivery, warn, onLimit) {
    this.#delivery = delivery;
    this.#warn = warn;
    this.#onLimit = onLimit;
  }

  /** Returns whether this is the type's last attempt. Throws Permanent if the job must not start. */
  restrict(type) {
    const { message, losses } = this.#delivery;
    const timeoutMs = this.#applies(type, 'timeoutMs') ? type.timeoutMs : 0;
    const isDeadLetter = message.headers['vez-attempts'] !== undefined;
    const maxAttempts = !isDeadLetter && this.#applies(type, 'maxAttempts') ? type.maxAttempts : Infinity;
    const remaining = maxAttempts - message.metadata.attempts;
    this.#onLimit(
      timeoutMs,
      remaining <= 1,
      type.retryDelaysMs[message.metadata.attempts] ?? type.retryDelaysMs.at(-1),
    );
    if (remaining <= 0) {
      throw new Permanent(`the job has used all ${maxAttempts} attempts of its type`);
    }
    if (maxAttempts === 1 && losses > 0) {
      throw new Permanent('its worker was lost while this job was running, and its type allows only one attempt');
    }
    return remaining === 1;
  }

  /** Warns once about each limit that exceeds the queue's. */
  #applies(type, setting) {
    const allowed = this.#delivery[setting] || Infinity;
    if (type[setting] > allowed && !type.warned.has(setting)) {
      type.warned.add(setting);
      this.#warn(
        `job type ${type.name} cannot raise ${setting} from ${allowed} to ${type[setting]}. Raise the queue's setting`,
      );
    }
    return type[setting] !== undefined && type[setting] <= allowed;
  }
}

module.exports = { LIMITS, singleAttemptTypes, TypeLimits };
