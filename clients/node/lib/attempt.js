'use strict';

/** The key under which a job has its Attempt. Copies of the job keep it, so a wrapped typed handler still finds it. */
const ATTEMPT = Symbol.for('vez-client.attempt');

const PERMANENT = { verdict: 'permanent' };

/** The limits of one delivery: those of the queue, until a typed handler lowers them. */
class Attempt {
  #delivery;
  #warn;
  #timeoutMs;
  #remaining = Infinity;

  constructor(delivery, warn) {
    this.#delivery = delivery;
    this.#warn = warn;
    this.#timeoutMs = delivery.timeoutMs || Infinity;
  }

  get timeoutMs() {
    return this.#timeoutMs;
  }

  /** How many attempts the job type still allows, including this one. */
  get remaining() {
    return this.#remaining;
  }

  warn(text) {
    this.#warn(text);
  }

  /** Applies the limits of a job type. Warns once about each limit that exceeds the queue's. */
  restrict(type) {
    const { headers, metadata } = this.#delivery.message;
    if (this.#applies(type, 'timeoutMs')) {
      this.#timeoutMs = type.timeoutMs;
    }
    const isDeadLetter = headers['vez-attempts'] !== undefined;
    if (!isDeadLetter && this.#applies(type, 'maxAttempts')) {
      this.#remaining = type.maxAttempts - metadata.attempts;
    }
  }

  #applies(type, setting) {
    const allowed = this.#delivery[setting] || Infinity;
    if (type[setting] > allowed && !type.warned.has(setting)) {
      type.warned.add(setting);
      this.warn(
        `job type ${type.name} cannot raise ${setting} from ${allowed} to ${type[setting]}. Raise the queue's setting`,
      );
    }
    return type[setting] !== undefined && type[setting] <= allowed;
  }

  /** Returns the verdict for a failure: the handler's, unless the failure uses up the job type's last attempt. */
  verdict(thrown) {
    const isCounted = thrown?.verdict !== 'snooze' && !thrown?.limit;
    return isCounted && this.#remaining <= 1 ? PERMANENT : thrown;
  }
}

module.exports = { ATTEMPT, Attempt, PERMANENT };
