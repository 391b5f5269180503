// The shell of the worker state machine: it owns the stream and the timer, and calls the handlers.
'use strict';

const { AsyncResource } = require('node:async_hooks');
const { status } = require('@grpc/grpc-js');
const { MILLISECOND, State } = require('./attempt.js');
const { VezError } = require('./errors.js');
const { Execution } = require('./execution.js');
const { labelOf, noticeOf } = require('./notices.js');
const { Reporter } = require('./outcomes.js');
const { TICK, WorkerStateMachine } = require('./state-machine.js');
const { singleAttemptTypes } = require('./type-limits.js');

/** The option of `consume` with which `drain` turns prefetching off. */
const NO_PREFETCH = Symbol('no prefetch');

const clock = () => ({ micros: Math.floor(performance.now() * MILLISECOND), wallMs: Date.now() });

/** A running consumer of one queue. Application code runs only after an event, in a microtask or an immediate. */
class Consumer {
  #nodes;
  #queue;
  #run; // Calls the middleware and the handler.
  #options;
  #machine;
  #reporter;
  #context = new AsyncResource('VezConsumer'); // That of `consume`.
  #stream;
  #streamError; // Why the last stream has ended.
  #failure;
  #ticker;
  #reconnectTimer;
  #isFlushScheduled = false;
  #delayed = []; // The attempts that wait for the outcome hook to catch up.
  #onEnd;

  constructor(nodes, queue, run, options) {
    this.#nodes = nodes;
    this.#queue = queue;
    this.#run = run;
    this.#options = options;
    this.#reporter = new Reporter(queue, options);
    const { worker, prefetch, timeoutMs, shutdownTimeoutMs } = options;
    const timeouts = { timeout: timeoutMs * MILLISECOND, shutdownTimeout: shutdownTimeoutMs * MILLISECOND };
    const settings = { concurrency: worker.concurrency, prefetch, ...timeouts };
    this.#machine = new WorkerStateMachine(this.#actions(), settings, clock());
    this.#ticker = setInterval(() => this.#tick(), TICK / MILLISECOND);
    this.ended = new Promise((resolve) => (this.#onEnd = resolve)).then(async () => {
      await this.#reporter.close();
      this.checkHealth();
    });
    this.#subscribe();
  }

  /** Begins to stop. Resolves when the consumer has ended, also with an error. */
  shutDown() {
    this.#machine.shutdown(this.#options.shutdownTimeoutMs * MILLISECOND, clock());
    this.#flushSoon();
    return this.ended.catch(() => {});
  }

  checkHealth() {
    if (!this.#machine.isHealthy(clock())) {
      const text = `Queue ${this.#queue}: the worker has been blocked for 30 seconds. Restart this process`;
      throw this.#failure ?? new VezError('ABORTED', text, 'WORKER_STALLED');
    }
  }

  get hasAbandonedHandlers() {
    return this.#machine.abandoned > 0;
  }

  /** Logs the jobs that still run, because the process is about to exit. */
  logExit() {
    const { running } = this.#machine;
    if (running.length > 0) {
      this.#options.warn(noticeOf('exiting', this.#queue, undefined, running.map(labelOf).join(', ')));
    }
  }

  #actions() {
    return {
      allowsOneAttempt: (type) => singleAttemptTypes.has(type),
      connect: (delay) => {
        if (this.#streamError.code !== 'NOT_FOUND') {
          this.#nodes.failOver(this.#stream);
        }
        this.#reconnectTimer = setTimeout(() => this.#subscribe(), (delay * (1 + Math.random())) / 2 / MILLISECOND);
      },
      disconnect: () => this.#stream.cancel(),
      halfClose: () => this.#stream.end(),
      // In an immediate, so that the request that reports the start is on the wire before the handler can crash.
      start: (attempt) => this.#later(() => this.#execute(attempt)),
      signal: (attempt, reason) => attempt.execution.signal(reason),
      abandon: (attempt) => attempt.execution.abandon(),
      outcome: (attempt, kind, isError) => attempt.execution && this.#reporter.outcome(attempt, kind, isError),
      log: (notice, attempt, detail) => {
        const text = noticeOf(notice, this.#queue, attempt, detail);
        const isFatal = notice === 'rejected' || notice === 'too_many_abandoned';
        if (isFatal) {
          this.#failure = notice === 'rejected' ? this.#streamError : new VezError('ABORTED', text, 'HANDLERS_HUNG');
        }
        const fields = isFatal ? { vez_queue: this.#queue } : attempt?.execution?.logFields;
        this.#context.runInAsyncScope(queueMicrotask, null, () =>
          this.#options.warn(text, fields && { isError: isFatal, fields }),
        );
      },
      end: () => {
        clearInterval(this.#ticker);
        clearTimeout(this.#reconnectTimer);
        this.#stream.cancel();
        this.#onEnd();
      },
    };
  }

  /**
   * Lets I/O and timers take their turn, and then runs a callback in a copy of the context of `consume`. The immediate
   * holds that copy, so even `enterWith` cannot change the original.
   */
  #later(callback) {
    this.#context.runInAsyncScope(setImmediate, null, callback);
  }

  /** Receives messages over one stream, until it ends. */
  async #subscribe() {
    const stream = (this.#stream = this.#nodes.open('Subscribe'));
    stream.send({ open: { queue: this.#queue, worker: this.#options.worker } });
    const bytesMax = await stream.bytesMax();
    if (bytesMax > 0) {
      this.#machine.opened(bytesMax);
      this.#flush();
    }
    for (let response = await stream.receive(); response; response = await stream.receive()) {
      this.#machine.response(response, clock());
      this.#flush();
    }
    this.#streamError = await stream.error;
    this.#machine.closed(status[this.#streamError.code], this.#streamError.message, clock());
  }

  #flush() {
    for (let request; (request = this.#machine.writable(clock()));) {
      this.#stream.send(request);
    }
  }

  /** What happens in the same turn of the event loop goes out together. */
  #flushSoon() {
    if (!this.#isFlushScheduled) {
      this.#isFlushScheduled = true;
      this.#later(() => {
        this.#isFlushScheduled = false;
        this.#flush();
      });
    }
  }

  #tick() {
    this.#machine.tick(clock());
    this.#flush();
    this.#delayed.splice(0).forEach((attempt) => this.#later(() => this.#execute(attempt)));
  }

  async #execute(attempt) {
    if (attempt.state !== State.STARTING) {
      return;
    }
    if (this.#reporter.isBacklogged) {
      this.#delayed.push(attempt);
      return;
    }
    const machine = this.#machine;
    // It starts the span, which must not count towards the timeout, or delay the handler after the check of the lease.
    const execution = new Execution(this, attempt.delivery, this.#options, {
      limit: (timeoutMs, isLastAttempt, backoffMs) => machine.limit(attempt, timeoutMs, isLastAttempt, backoffMs),
      progress: (value) => machine.progress(attempt, value),
    });
    if (machine.begin(attempt, clock())) {
      attempt.execution = execution;
      const settlement = await execution.run(this.#run);
      const isPlainAck = settlement.ack && settlement.size === 0;
      if (isPlainAck && !this.#options.onOutcome && !execution.observation.isRecording) {
        attempt.execution = undefined; // Nobody needs its outcome, and keeping the job until then burdens the GC.
      }
      machine.returned(attempt, settlement, clock());
    }
    this.#flushSoon();
  }
}

module.exports = { Consumer, NO_PREFETCH };
