'use strict';

const { hostname } = require('node:os');
const { Writable } = require('node:stream');
const { setTimeout: sleep } = require('node:timers/promises');
const { version } = require('../package.json');
const { adminOf } = require('./admin.js');
const { runBatch } = require('./batch.js');
const { Consumer, NO_PREFETCH } = require('./consumer.js');
const { invalidResponse, isTransient, warnerOf } = require('./errors.js');
const { handle, unlessCalledByJob } = require('./execution.js');
const heartbeat = require('./heartbeat.js');
const { fromJson } = require('./job.js');
const { foreignTypes } = require('./job-router.js');
const { addHeaders, encode, encodeFollowUp, messageOf, outboxRow } = require('./message.js');
const { checkMiddleware, withMiddleware } = require('./middleware.js');
const { Nodes } = require('./nodes.js');
const { Publisher } = require('./publisher.js');
const { HeldSchedules } = require('./schedules.js');
const settingsOf = require('./settings.js');
const { traceSend } = require('./telemetry.js');
const validate = require('./validate.js');

// Node.js fires longer timers at once.
const TIMER_MS_MAX = 2 ** 31 - 1;

const CONCURRENCY_MAX = 10_000;

// How long the program may clean up after `run` while abandoned handlers keep the process alive.
const EXIT_MS = 5_000;

const SIGNALS = ['SIGTERM', 'SIGINT'];

// A signal to a process group arrives twice within this time if the parent, such as npm, also forwards it.
const ECHO_MS = 500;

// The broker waits at most this long for a job to end.
const WAIT_MS_MAX = 20_000;

// Keeps a lookup from spinning if the broker does not wait.
const LOOKUP_PAUSE_MS = 20;

// Waiting cannot change these states.
const FINAL = ['SUCCEEDED', 'DEAD', 'CANCELLED', 'EXPIRED', 'REPLACED', 'UNKNOWN', 'RECURRING'];

// The properties of a handle, including an open batch. A job is no handle: its tenant may not be the requested one.
const HANDLE = { queue: undefined, tenant: '', uniqueKey: '', id: '', status: '', hasHandle: true, publish: undefined };

/** Returns the queue, tenant, ID or key, and options for `(handle, options)` or `(queue, uniqueKey, options)`. */
const targetOf = (method, [first, ...args], defaults) => {
  if (!validate.isObject(first)) {
    const [key, options = {}, ...rest] = args;
    validate.noMore(`${method}(queue, uniqueKey, options)`, rest);
    const given = validate.options('options', options, { tenant: undefined, ...defaults });
    const tenant = validate.optional('tenant', given.tenant);
    return { ...given, queue: validate.queue(first), tenant, uniqueKey: validate.identifier('uniqueKey', key) };
  }
  const [options = {}, ...rest] = args;
  validate.noMore(`${method}(handle, options)`, Object.keys(defaults).length > 0 ? rest : args);
  const { queue, tenant, uniqueKey, id, hasHandle } = validate.options('the handle', first, HANDLE);
  if (!validate.boolean('hasHandle', hasHandle)) {
    throw new TypeError(`${method} cannot find a message without a handle. Publish it with handle: true`);
  }
  if (!id && !uniqueKey) {
    throw new TypeError(`${method} needs a handle with an id or a uniqueKey`);
  }
  const given = { ...validate.options('options', options, defaults), queue: validate.queue(queue) };
  const job = id
    ? { messageId: validate.identifier('id', id) }
    : { uniqueKey: validate.identifier('uniqueKey', uniqueKey) };
  return { ...given, ...job, tenant: validate.optional('tenant', tenant || undefined) };
};

/** Returns the name of an enum's value without its prefix. protobuf.js leaves an unknown value a number. */
const nameOf = (value, prefix) => {
  if (typeof value !== 'string' || value.endsWith('_UNSPECIFIED')) {
    throw invalidResponse(`unknown result ${value}`);
  }
  return value.replace(prefix, '');
};

const statusOf = (response) => ({
  state: nameOf(response.state, 'JOB_STATE_'),
  id: response.messageId,
  attempts: response.attempts,
  dueInMs: response.dueInMs,
  progress: fromJson(response.progress),
  result: fromJson(response.result),
  error: response.error,
  counts: response.counts ?? undefined,
  isClosed: response.closed,
  everyMs: response.repeat?.everyMs || undefined,
  cron: response.repeat?.cron || undefined,
  zone: response.repeat?.zone || undefined,
  jitterMs: response.repeat?.jitterMs || undefined,
  catchUpMs: response.repeat?.catchUpMs || undefined,
  nextRun: response.nextRunMs ? new Date(response.nextRunMs) : undefined,
  lastRun: response.lastRunMs ? new Date(response.lastRunMs) : undefined,
  skippedRuns: response.skippedRuns,
  isPaused: response.paused,
});

/** Publishes each message as soon as it is written. The stream buffers only the result promises. */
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
  #schedules;
  #admin;
  #middleware;
  #onOutcome;
  #headers;
  #timeoutMs;
  #shutdownTimeoutMs;
  #warn;
  #worker;
  #hasConsumed = false;
  #consumers = new Set();
  #failure; // Why a consumer has ended by itself.
  #hasAbandonedHandlers = false;
  #endRun = () => {};
  #running;
  #closed;

  constructor(options = {}, ...rest) {
    validate.noMore('new Client(options)', rest);
    const given = validate.options('options', options, {
      address: process.env.VEZ_ADDR || 'http://localhost:5555',
      apiKey: process.env.VEZ_API_KEY ?? '',
      tls: {},
      timeoutMs: 30_000,
      shutdownTimeoutMs: 20_000,
      idempotent: true,
      logger: console,
      middleware: [],
      onOutcome: undefined,
      headers: undefined,
      workerName: `${hostname().slice(0, 100)}:${process.pid}`,
    });
    const { address, apiKey, tls, timeoutMs, shutdownTimeoutMs, idempotent, logger, workerName, headers } = given;
    if (headers !== undefined && typeof headers !== 'function') {
      validate.fail('headers', 'a function that returns an object', headers);
    }
    this.#headers = headers;
    this.#middleware = checkMiddleware(given.middleware);
    if (given.onOutcome !== undefined && typeof given.onOutcome !== 'function') {
      validate.fail('onOutcome', 'a function that takes (job, outcome)', given.onOutcome);
    }
    this.#onOutcome = given.onOutcome;
    validate.boolean('idempotent', idempotent);
    if (typeof logger?.warn !== 'function') {
      validate.fail('logger', 'an object with a warn method', logger);
    }
    this.#warn = warnerOf(logger);
    this.#worker = { name: validate.identifier('workerName', workerName), client: `vez-node/${version}` };
    this.#shutdownTimeoutMs = validate.number('shutdownTimeoutMs', shutdownTimeoutMs, 0, TIMER_MS_MAX);
    this.#timeoutMs = validate.number('timeoutMs', timeoutMs, 1, TIMER_MS_MAX);
    this.#nodes = new Nodes(address, apiKey, tls, this.#warn);
    this.#publisher = new Publisher(this.#nodes, this.#timeoutMs, idempotent, this.#warn);
    this.#schedules = new HeldSchedules(this.#publisher, this.#nodes, this.#timeoutMs, this.#warn);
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

  async declareSchedules(queue, schedules, options = {}, ...rest) {
    validate.noMore('declareSchedules(queue, schedules, options)', rest);
    validate.queue(queue);
    if (!Array.isArray(schedules)) {
      validate.fail('schedules', 'an array of Messages', schedules);
    }
    const { force } = validate.options('options', options, { force: false });
    const request = { queue, schedules: [], force: validate.boolean('force', force) };
    for (const [index, message] of schedules.entries()) {
      const encoded = encode(message);
      if (message.queue !== queue || !encoded.repeat) {
        throw new TypeError(`schedules[${index}] must be a message for queue ${queue} with cron or everyMs`);
      }
      request.schedules.push(encoded);
    }
    await this.#schedules.declare(request);
  }

  async #declare(subject, target, settings) {
    const { hidden } = await this.#publisher.call('VezAdmin/Declare', { target, settings }, isTransient);
    if (settings && hidden.length > 0) {
      this.#warn(`${subject}: an operator has overridden ${hidden.join(', ')}, so the declared value does not apply`);
    }
  }

  #publish(queue, message) {
    return this.#send([[queue, message]])[0];
  }

  /** Takes pairs of a queue and a vez.v1.NewMessage, and returns a promise for each. */
  #send(pairs) {
    pairs.forEach(([, message]) => addHeaders(message, this.#headers));
    return traceSend(pairs, (queue, message) => this.#publisher.publish(queue, message));
  }

  async publish(...args) {
    const message = messageOf(...args);
    return this.#publish(message.queue, encode(message));
  }

  async publishAll(messages, ...rest) {
    if (!Array.isArray(messages)) {
      validate.fail('messages', 'an array of Messages', messages);
    }
    validate.noMore('publishAll(messages)', rest);
    return Promise.all(this.#send(Array.from(messages, (message) => [message?.queue, encode(message)])));
  }

  outboxRow(message) {
    return outboxRow(message, this.#headers);
  }

  writable(...rest) {
    validate.noMore('writable(); each message contains its queue and options', rest);
    return new MessageStream(async (message) => this.#publish(message?.queue, encode(message)));
  }

  async batch(message, fill, options, ...rest) {
    const followUp = encodeFollowUp(message, options);
    validate.noMore('batch(followUp, fill, options)', rest);
    validate.fill(fill);
    const published = await this.#publish(message.queue, followUp);
    const client = { publisher: this.#publisher, headers: this.#headers, warn: this.#warn };
    return runBatch(client, message.queue, followUp.tenant, published, fill);
  }

  async lookup(...args) {
    const request = targetOf('lookup', args, { waitMs: 0, signal: undefined });
    if (request.signal !== undefined && typeof request.signal?.throwIfAborted !== 'function') {
      validate.fail('signal', 'an AbortSignal', request.signal);
    }
    let leftMs = validate.number('waitMs', request.waitMs, 0, validate.DURATION_MS_MAX);
    for (const deadline = performance.now() + leftMs; ;) {
      const waitMs = Math.min(Math.ceil(leftMs), WAIT_MS_MAX);
      const status = statusOf(
        await this.#publisher.query('VezService/Lookup', { ...request, waitMs }, waitMs, request.signal),
      );
      leftMs = deadline - performance.now();
      if (FINAL.includes(status.state) || leftMs <= 0) {
        return status;
      }
      await sleep(LOOKUP_PAUSE_MS);
      leftMs = Math.max(0, deadline - performance.now());
    }
  }

  async cancel(...args) {
    const { queue, tenant, uniqueKey, messageId } = targetOf('cancel', args, {});
    const request = { queue, tenant, ...(messageId ? { messageIds: [messageId] } : { uniqueKeys: [uniqueKey] }) };
    const { results } = await this.#publisher.call('VezService/Cancel', request, isTransient);
    return nameOf(results[0], 'CANCEL_RESULT_');
  }

  async cancelAll(queue, tenant, ...rest) {
    validate.noMore('cancelAll(queue, tenant)', rest);
    const request = { queue: validate.queue(queue), tenant: validate.identifier('tenant', tenant, 1_024) };
    const shouldRepeat = (error) => isTransient(error) || error.reason === 'ALREADY_RUNNING';
    return (await this.#publisher.call('VezService/CancelAll', request, shouldRepeat)).cancelled;
  }

  get admin() {
    return (this.#admin ??= adminOf(this.#publisher));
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
    // Not an error, because any queue can be the dead-letter queue of another.
    for (const type of foreignTypes(handler, queue)) {
      this.#warn(
        `Queue ${queue}: job type ${type.name} belongs to queue ${type.queue}. Consume that queue to run its jobs`,
      );
    }
    const run = withMiddleware(this.#middleware, (job, effects) => handle(handler, job, effects));
    heartbeat.watch(this);
    const consumer = new Consumer(this.#nodes, queue, run, {
      worker: { ...this.#worker, concurrency },
      timeoutMs: this.#timeoutMs,
      shutdownTimeoutMs: this.#shutdownTimeoutMs,
      prefetch: options[NO_PREFETCH] ? 0 : undefined,
      onOutcome: this.#onOutcome,
      headers: this.#headers,
      warn: this.#warn,
    });
    this.#consumers.add(consumer);
    this.#watch(consumer);
    this.#hasConsumed = true;
    return {
      ended: consumer.ended,
      async stop(...rest) {
        validate.noMore('stop(); shutdownTimeoutMs is a client option', rest);
        await unlessCalledByJob([consumer], consumer.shutDown());
      },
    };
  }

  async #watch(consumer) {
    try {
      await consumer.ended;
    } catch (error) {
      this.#failure ??= error;
    }
    this.#hasAbandonedHandlers ||= consumer.hasAbandonedHandlers;
    this.#consumers.delete(consumer);
    if (this.#failure || this.#consumers.size === 0) {
      this.#endRun();
    }
    if (!this.#failure && this.#consumers.size === 0) {
      heartbeat.forget(this);
    }
  }

  health() {
    if (this.#failure) {
      throw this.#failure;
    }
    this.#consumers.forEach((consumer) => consumer.checkHealth());
  }

  async run(...rest) {
    validate.noMore('run(); shutdownTimeoutMs is a client option', rest);
    return (this.#running ??= this.#run());
  }

  async #run() {
    if (!this.#hasConsumed && !this.#closed) {
      this.#warn('run() was called before consume(), so this worker has no queue to consume yet');
    }
    let signalledAt;
    const onSignal = (name) => {
      signalledAt ??= performance.now();
      this.#endRun();
      if (name === 'SIGINT' && performance.now() - signalledAt > ECHO_MS) {
        this.#consumers.forEach((consumer) => consumer.logExit());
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
    const isHung = this.#failure?.reason === 'HANDLERS_HUNG';
    if (isHung) {
      process.exitCode ||= 1; // Also if the program only logs the error, or its supervisor might not restart it.
    }
    if (isHung || (signalledAt !== undefined && this.#hasAbandonedHandlers)) {
      setTimeout(() => {
        this.#warn('Exiting because handlers ignored the stop signal');
        // Node.js would wait for a call that hangs in libuv's thread pool, such as a read from a dead mount.
        if (process.getActiveResourcesInfo().some((each) => /^(FSReq|Get\w+InfoReq)/.test(each))) {
          process.on('exit', () => process.kill(process.pid, 'SIGKILL'));
        }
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
    this.#schedules.close();
    await Promise.allSettled([...this.#consumers].map((consumer) => consumer.shutDown()));
    heartbeat.forget(this);
    // Only now, because handlers may publish.
    await this.#publisher.close();
    this.#nodes.close();
  }
}

module.exports = { Client };
