'use strict';

const { Writable } = require('node:stream');
const { Nodes } = require('./connection.js');
const { Consumer, unlessCalledByJob } = require('./consumer.js');
const { isHarmless, warnerOf } = require('./errors.js');
const { Publisher } = require('./publisher.js');
const settingsOf = require('./settings.js');
const validate = require('./validate.js');

// Node.js fires longer timers at once.
const TIMER_MS_MAX = 2 ** 31 - 1;

const CONCURRENCY_MAX = 10_000;

// How long the program may clean up after a signal while handlers ignore their stop signal.
const EXIT_MS = 5_000;

const SIGNALS = ['SIGTERM', 'SIGINT'];

// A signal to a process group arrives twice within this time if the parent, such as npm, also forwards it.
const ECHO_MS = 500;

/** A payload with options of its own, for batches and streams. */
class Message {
  constructor(payload, options = {}) {
    this.payload = payload;
    this.options = options;
  }
}

/** Returns a vez.v1.NewMessage for a payload or a Message. The options of a Message take precedence. */
const encode = (value, options) => {
  if (!(value instanceof Message)) {
    return validate.message(value, options);
  }
  validate.message('', options); // Spreading would hide a wrong type.
  validate.message('', value.options);
  return validate.message(value.payload, { ...options, ...value.options });
};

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
  #warn;
  #consumers = new Set();
  #failure; // Why the broker has rejected a consumer.
  #hasStrayHandlers = false;
  #endRun = () => {};
  #running;
  #closed;

  constructor(options = {}, ...rest) {
    validate.noMore('new Client(options)', rest);
    const { address, apiKey, tls, timeoutMs, shutdownTimeoutMs, idempotent, logger } = validate.options(
      'options',
      options,
      {
        address: process.env.VEZ_ADDR || 'http://localhost:5555',
        apiKey: process.env.VEZ_API_KEY ?? '',
        tls: {},
        timeoutMs: 30_000,
        shutdownTimeoutMs: 20_000,
        idempotent: false,
        logger: console,
      },
    );
    validate.boolean('idempotent', idempotent);
    if (typeof logger?.warn !== 'function') {
      validate.fail('logger', 'an object with the method warn', logger);
    }
    this.#warn = warnerOf(logger);
    this.#shutdownTimeoutMs = validate.number('shutdownTimeoutMs', shutdownTimeoutMs, 0, TIMER_MS_MAX);
    this.#nodes = new Nodes(address, apiKey, tls, this.#warn);
    this.#publisher = new Publisher(
      this.#nodes,
      validate.number('timeoutMs', timeoutMs, 1, TIMER_MS_MAX),
      idempotent,
      this.#warn,
    );
  }

  async declareQueue(queue, settings = {}, ...rest) {
    validate.noMore('declareQueue(queue, settings)', rest);
    await this.#declare(`Queue ${validate.queue(queue)}`, { queue }, settingsOf.queue(settings));
  }

  async declareTenant(queue, tenant, settings, ...rest) {
    validate.noMore('declareTenant(queue, tenant, settings)', rest);
    const subject = `Queue ${validate.queue(queue)}, tenant ${validate.identifier('tenant', tenant, 1_024)}`;
    await this.#declare(subject, { queue, tenant }, settingsOf.tenant(settings));
  }

  async declareLimit(limit, settings, ...rest) {
    validate.noMore('declareLimit(name, settings)', rest);
    const subject = `Shared limit ${validate.identifier('name', limit, 1_024)}`;
    await this.#declare(subject, { limit }, settingsOf.limit(settings));
  }

  async #declare(subject, target, settings) {
    const { hidden } = await this.#publisher.call('VezAdmin/Declare', { target, settings }, isHarmless);
    if (settings && hidden.length > 0) {
      this.#warn(`${subject}: an operator has overridden ${hidden.join(', ')}, so the declared value does not apply`);
    }
  }

  async publish(queue, payload, options, ...rest) {
    validate.noMore('publish(queue, payload, options)', rest);
    return this.#publisher.publish(validate.queue(queue), encode(payload, options));
  }

  async publishAll(queue, messages, options, ...rest) {
    validate.noMore('publishAll(queue, messages, options)', rest);
    validate.queue(queue);
    if (!Array.isArray(messages)) {
      validate.fail('messages', 'an array', messages);
    }
    const valid = Array.from(messages, (message) => encode(message, options));
    return Promise.all(valid.map((message) => this.#publisher.publish(queue, message)));
  }

  writable(queue, options, ...rest) {
    validate.noMore('writable(queue, options)', rest);
    validate.queue(queue);
    validate.message('', options);
    return new MessageStream((message) => this.publish(queue, message, options));
  }

  async cancel(queue, name, options = {}, ...rest) {
    validate.noMore('cancel(queue, name, { tenant })', rest);
    const tenant = validate.optional('tenant', validate.options('options', options, { tenant: undefined }).tenant);
    const request = { queue: validate.queue(queue), names: [validate.identifier('name', name)], tenant };
    const { results } = await this.#publisher.call('VezService/Cancel', request, isHarmless);
    return results[0].replace('CANCEL_RESULT_', '');
  }

  async cancelAll(queue, tenant, ...rest) {
    validate.noMore('cancelAll(queue, tenant)', rest);
    const request = { queue: validate.queue(queue), tenant: validate.identifier('tenant', tenant, 1_024) };
    const shouldRepeat = (error) => isHarmless(error) || error.reason === 'ALREADY_RUNNING';
    return (await this.#publisher.call('VezService/CancelAll', request, shouldRepeat)).cancelled;
  }

  async stopJob(queue, id, options = {}, ...rest) {
    validate.noMore('stopJob(queue, id, { drop })', rest);
    const drop = validate.boolean('drop', validate.options('options', options, { drop: false }).drop);
    const request = { queue: validate.queue(queue), messageId: validate.identifier('id', id), drop };
    await this.#publisher.call('VezService/StopJob', request, (error) => error.isRetryable);
  }

  consume(queue, handler, options = {}, ...rest) {
    validate.noMore('consume(queue, handler, options)', rest);
    validate.queue(queue);
    validate.handler(handler);
    const { concurrency } = validate.options('options', options, { concurrency: 1 });
    validate.integer('concurrency', concurrency, 1, CONCURRENCY_MAX);
    if (this.#closed) {
      throw new Error('The client is closed');
    }
    const consumer = new Consumer(this.#nodes, queue, handler, concurrency, this.#shutdownTimeoutMs, this.#warn);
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
    this.#hasStrayHandlers ||= consumer.hasStrayHandlers;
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
    if (signal && this.#hasStrayHandlers) {
      setTimeout(() => {
        this.#warn(`Ending the process after ${signal}, because handlers have ignored their stop signal`);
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

module.exports = { Client, Message };
