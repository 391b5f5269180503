// Holds declarations of schedules, so that the broker knows which ones a live process still wants.
'use strict';

const { isTransient } = require('./errors.js');

const METHOD = 'VezAdmin/DeclareSchedules';
const RENEW_MS = 30_000;

const SUPERSEDED =
  'another process holds a newer declaration of its schedules. This one applies two minutes after that process has ' +
  "gone. If no deployment is in progress, let only one service declare the queue's schedules";

class HeldSchedules {
  #publisher;
  #nodes;
  #timeoutMs;
  #warn;
  #timers = new Map(); // By queue.
  #isClosed = false;

  constructor(publisher, nodes, timeoutMs, warn) {
    this.#publisher = publisher;
    this.#nodes = nodes;
    this.#timeoutMs = Math.min(timeoutMs, RENEW_MS);
    this.#warn = warn;
  }

  /** If the call fails, the previous declaration is still held. */
  async declare(request) {
    const { queue, force } = request;
    const { superseded } = await this.#publisher.call(METHOD, request, isTransient);
    if (superseded) {
      this.#warn(`Queue ${queue}: ${SUPERSEDED}`);
    }
    clearInterval(this.#timers.get(queue));
    this.#timers.delete(queue);
    if (!force && !this.#isClosed) {
      this.#hold(request, superseded);
    }
  }

  #hold(request, wasSuperseded) {
    const { queue } = request;
    const warn = (text) => this.#timers.get(queue) === timer && this.#warn(`Queue ${queue}: ${text}`);
    let hasFailed = false;
    const renew = async () => {
      try {
        // One attempt, for which `close` does not wait. Retries would keep the process alive during an outage.
        const { superseded } = await this.#nodes.call(METHOD, request, this.#timeoutMs, () => false);
        if (superseded && !wasSuperseded) {
          warn(SUPERSEDED);
        }
        [wasSuperseded, hasFailed] = [superseded, false];
      } catch (error) {
        if (!hasFailed) {
          warn(`cannot renew the declared schedules, retrying: ${error.message}`);
        }
        hasFailed = true;
      }
    };
    const timer = setInterval(renew, RENEW_MS).unref();
    this.#timers.set(queue, timer);
  }

  close() {
    this.#isClosed = true;
    this.#timers.forEach((timer) => clearInterval(timer));
    this.#timers.clear();
  }
}

module.exports = { HeldSchedules };
