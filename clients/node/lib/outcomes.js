// Reports how attempts have ended: to the log, to telemetry, and to the application's hook.
'use strict';

const { describe } = require('./errors.js');
const { Permanent } = require('./verdicts.js');

// A worker starts no jobs while more reports than this are pending, because a hook is slow.
const BACKLOG_MAX = 1_000;

const LOGGED_CHARS = 4_000;

class Reporter {
  #queue;
  #options;
  #pending = 0;
  #onIdle;

  constructor(queue, options) {
    this.#queue = queue;
    this.#options = options;
  }

  get isBacklogged() {
    return this.#pending > BACKLOG_MAX;
  }

  outcome({ execution, rejection }, kind, isError) {
    const failure = rejection ? { error: new Permanent(rejection), text: rejection } : execution.failure;
    this.#pending++;
    execution.later(() => this.#report(execution, failure, { kind, error: failure?.error, isError }));
  }

  async #report(execution, failure, outcome) {
    const { warn, onOutcome } = this.#options;
    const { kind, error, isError } = outcome;
    const log = (text, details) =>
      warn(`Queue ${this.#queue}, message ${execution.label}: ${text}`, { ...details, fields: execution.logFields });
    const isLogged = failure && (isError || !failure.isExpected);
    const hasFailed = isLogged && (isError || failure.verdict?.verdict !== 'retry_after');
    execution.observation.end(outcome, hasFailed);
    if (isLogged) {
      const stack = hasFailed && failure.stack ? `\n${failure.stack}` : '';
      const dead = kind === 'dead' ? ' (it is now a dead letter)' : '';
      log(`the job failed: ${failure.text}${dead}${stack}`, { isError, thrown: error });
    }
    if (onOutcome) {
      execution.isInApplication = true;
      try {
        await onOutcome(execution.job, outcome);
      } catch (thrown) {
        log(`onOutcome failed: ${describe(thrown, LOGGED_CHARS, true)}`, { isError: true, thrown });
      }
      execution.isInApplication = false;
    }
    if (--this.#pending === 0) {
      this.#onIdle?.();
    }
  }

  /** Waits for the remaining reports, for at most the client's timeout. */
  async close() {
    if (this.#pending > 0) {
      let timer;
      await new Promise((resolve) => (timer = setTimeout((this.#onIdle = resolve), this.#options.timeoutMs)));
      clearTimeout(timer);
    }
    if (this.#pending > 0) {
      this.#options.warn('The worker has ended without waiting for onOutcome, which has not returned in time');
    }
  }
}

module.exports = { Reporter };
