'use strict';

const { Writable } = require('node:stream');
const { Nodes } = require('./connection.js');
const { Consumer, unlessCalledByJob } = require('./consumer.js');
const { warn } = require('./errors.js');
const { Publisher } = require('./publisher.js');
const validate = require('./validate.js');

// Node.js fires longer timers at once.
const TIMER_MS_MAX = 2 ** 31 - 1;

const CONCURRENCY_MAX = 10_000;

// Less than the 10 seconds after which the broker redelivers abandoned jobs.
const EXIT_MS = 5_000;

const SIGNALS = ['SIGTERM', 'SIGINT'];

// A signal to a process group arrives twice within this time if the parent, such as npm, also forwards it.
const ECHO_MS = 500;

/**
 * Publishes each message as soon as it is written, so that the caller may reuse its buffers. What the stream buffers
 * are the promises of the results.
 */
class MessageStream extends Writable {
  #publish;

  constructor(publish) {
    super({ objectMode: true, highWaterMark: 1_024 });
    this.#publish = publish;
  }

  write(message, ...rest) {
    const result = this.writable ? this.#publish(message) : Promise.resolve(); // Else Writable reports the mistake.
    result.catch(() => {}); // _writev reports the first failure.
    return super.write(result, ...rest);
  }

  end(...args) {
    if (args[0] !== undefined && args[0] !== null && typeof args[0] !== 'function') {
      this.write(args.shift());
    }
    return super.end(args.find((each) => typeof each === 'function'));
  }

  _writev(chunks, callback) {
    Promise.all(chunks.map(({ chunk }) => chunk)).then(() => callback(), callback);
  }
}

class Client {
  #nodes;
  #publisher;
  #shutdownTimeoutMs;
  #consumers = new Set();
  #failure; // Why the broker has rejected a consumer.
  #hasAbandonedJobs = false;
  #endRun = () => {};
  #running;
  #closed;

  constructor(options = {}, ...rest) {
    validate.noMore('new Client(options)', rest);
    const { address, apiKey, tls, timeoutMs, shutdownTimeoutMs, idempotent } = validate.options('options', options, {
      address: process.env.VEZ_ADDR || 'http://localhost:5555',
      apiKey: process.env.VEZ_API_KEY ?? '',
      tls: {},
      timeoutMs: 30_000,
      shutdownTimeoutMs: 20_000,
      idempotent: false,
    });
    if (typeof idempotent !== 'boolean') {
      validate.fail('idempotent', 'true or false', idempotent);
    }
    this.#shutdownTimeoutMs = validate.number('shutdownTimeoutMs', shutdownTimeoutMs, 0, TIMER_MS_MAX);
    this.#nodes = new Nodes(address, apiKey, tls);
    this.#publisher = new Publisher(this.#nodes, validate.number('timeoutMs', timeoutMs, 1, TIMER_MS_MAX), idempotent);
  }

  async publish(queue, message, ...rest) {
    validate.noMore('publish(queue, { payload, ...options })', rest);
    return this.#publisher.publish(validate.queue(queue), validate.message(message));
  }

  async publishAll(queue, messages, ...rest) {
    validate.noMore('publishAll(queue, messages)', rest);
    validate.queue(queue);
    if (!Array.isArray(messages)) {
      validate.fail('messages', 'an array', messages);
    }
    const valid = Array.from(messages, validate.message);
    return Promise.all(valid.map((message) => this.#publisher.publish(queue, message)));
  }

  async cancel(queue, name, ...rest) {
    validate.noMore('cancel(queue, name)', rest);
    return this.#publisher.cancel(validate.queue(queue), validate.identifier('name', name));
  }

  writable(queue, ...rest) {
    validate.noMore('writable(queue)', rest);
    validate.queue(queue);
    return new MessageStream((message) => this.publish(queue, message));
  }

  consume(queue, handler, options = {}, ...rest) {
    validate.noMore('consume(queue, handler, options)', rest);
    validate.queue(queue);
    validate.handler(handler);
    const { concurrency } = validate.options('options', options, { concurrency: 1 });
    if (validate.number('concurrency', concurrency, 1, CONCURRENCY_MAX) !== concurrency) {
      validate.fail('concurrency', 'an integer', concurrency, RangeError);
    }
    if (this.#closed) {
      throw new Error('The client is closed');
    }
    const consumer = new Consumer(this.#nodes, queue, handler, concurrency, this.#shutdownTimeoutMs);
    this.#consumers.add(consumer);
    this.#watch(consumer);
    return consumer;
  }

  async #watch(consumer) {
    try {
      await consumer.ended;
    } catch (error) {
      this.#failure ??= error;
    }
    this.#hasAbandonedJobs ||= consumer.hasAbandonedJobs;
    this.#consumers.delete(consumer);
    if (this.#failure || this.#consumers.size === 0) {
      this.#endRun();
    }
  }

  async run(...rest) {
    validate.noMore('run(), whose shutdownTimeoutMs is an option of the client', rest);
    return (this.#running ??= this.#run());
  }

  async #run() {
    let signal;
    let signalledAt;
    const onSignal = (name) => {
      signal ??= name;
      signalledAt ??= performance.now();
      this.#endRun();
      if (name === 'SIGINT' && performance.now() - signalledAt > ECHO_MS) {
        this.#consumers.forEach((consumer) => consumer.abandon());
        process.exit(130);
      }
    };
    SIGNALS.forEach((each) => process.on(each, onSignal));
    await new Promise((resolve) => {
      this.#endRun = resolve;
      if (this.#closed || this.#failure) {
        resolve();
      }
    });
    await this.close();
    SIGNALS.forEach((each) => process.off(each, onSignal));
    if (signal && this.#hasAbandonedJobs) {
      setTimeout(() => {
        warn(`Ending the process after ${signal}, so that abandoned jobs do not run twice at the same time`);
        process.exit(1);
      }, EXIT_MS).unref();
    }
    if (this.#failure) {
      throw this.#failure;
    }
  }

  async close(...rest) {
    validate.noMore('close()', rest);
    this.#closed ??= this.#close();
    this.#endRun();
    return unlessCalledByJob([...this.#consumers], this.#closed);
  }

  async #close() {
    await Promise.allSettled([...this.#consumers].map((consumer) => consumer.shutDown()));
    await this.#publisher.close(); // Only now, because handlers may publish.
    this.#nodes.close();
  }
}

module.exports = { Client };
