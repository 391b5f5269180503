// Described in testing.d.ts.
'use strict';

const { spawn } = require('node:child_process');
const { randomUUID } = require('node:crypto');
const { once } = require('node:events');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { usesAttempt } = require('./attempt.js');
const { Client } = require('./client.js');
const { NO_PREFETCH } = require('./consumer.js');
const { warnerOf } = require('./errors.js');
const { handle } = require('./execution.js');
const { awaitResult } = require('./handler-result.js');
const { Effects, Stopped, jobOf } = require('./job.js');
const { ON_CONFLICT, encode } = require('./message.js');
const { TypeLimits } = require('./type-limits.js');
const validate = require('./validate.js');
const { Permanent, encodeVerdict, verdictOf } = require('./verdicts.js');

const START_MS = 60_000;
const DRAIN_MS = 60_000;

// Fake timers that advance by themselves do so every 20 ms.
const FAKE_TIMERS_MS = 500;

const STATE = { attempts: 0, isLastAttempt: false, stopReason: undefined, counts: undefined, progress: undefined };

/** Returns the job for a vez.v1.NewMessage, with its effects. `onLimit` gets the limits of its type. */
const deliver = (queue, sent, { attempts, isLastAttempt, stopReason, counts, progress }, onLimit = () => {}) => {
  const metadata = { queue, tenant: 'default', lane: sent.lane, attempts };
  const timestamps = { publishedAt: { seconds: Date.now() / 1_000, nanos: 0 } };
  const message = { ...sent, id: randomUUID(), payload: Buffer.from(sent.payload), metadata, timestamps };
  const { uniqueKey } = sent;
  const delivery = { message, uniqueKey, keepsResult: sent.keepMs > 0, lastAttempt: isLastAttempt, counts };
  delivery.run = sent.repeat && { schedule: uniqueKey, plannedMs: Date.now() };
  const controller = new AbortController();
  if (stopReason) {
    controller.abort(new Stopped(stopReason));
  }
  const effects = new Effects(delivery);
  const job = jobOf(delivery, controller, effects, new TypeLimits(delivery, warnerOf(console), onLimit));
  if (progress !== undefined) {
    job.setProgress(progress);
  }
  return { job, effects };
};

const prepare = (message, state = {}, onLimit = undefined) =>
  deliver(message?.queue, encode(message), validate.options('the state of the job', state, STATE), onLimit);

const createJob = (message, state) => prepare(message, state).job;

/** Throws Permanent if the broker would reject an ack because its messages conflict with each other. */
const checkConflicts = (requests) => {
  const kinds = new Map();
  const skipped = new Set();
  for (const { queue, messages } of requests) {
    for (const { uniqueKey, type = '', onConflict = 0, repeat, opens, batch } of messages) {
      if (!uniqueKey || skipped.has(batch)) {
        continue;
      }
      const key = `unique key ${uniqueKey} in queue ${queue}`;
      const kind = repeat ? 'schedule' : `${opens ? 'batch' : 'job'} ${type}`;
      if (!kinds.has(key)) {
        kinds.set(key, kind);
      } else if (kinds.get(key) !== kind || (!repeat && ON_CONFLICT[onConflict] === 'fail')) {
        throw new Permanent(`cannot publish the job's messages: two of them have the ${key}`);
      } else if (opens) {
        skipped.add(opens);
      }
    }
  }
};

const declined = (cause) => new Error(`The handler declined the job: ${cause.message}`, { cause });

const run = async (handler, message, state) => {
  validate.handler(handler);
  let isLastOfType = false;
  const { job, effects } = prepare(message, state, (_, isLast) => (isLastOfType ||= isLast));
  const { tenant, lane } = job;
  let ending;
  try {
    const { result } = await handle(handler, job, effects);
    checkConflicts(effects.publish);
    const published = effects.publish.flatMap(({ queue, messages }) =>
      messages.map((sent) => deliver(queue, { ...sent, tenant, lane: sent.lane ?? lane }, STATE).job),
    );
    ending = { verdict: 'ack', result, published };
  } catch (error) {
    const verdict = verdictOf(error);
    if (verdict?.verdict === 'decline') {
      throw declined(error);
    }
    const isFinal = isLastOfType && usesAttempt(encodeVerdict(verdict));
    ending = { verdict: 'retry', ...(isFinal ? { verdict: 'permanent' } : verdict), error, published: [] };
  }
  return { ...ending, used: job.used, progress: job.progress };
};

/** Returns the lines `address` and `console` that a temporary broker prints. */
const addressesOf = async (child, command) => {
  await once(child, 'spawn').catch((cause) => {
    throw new Error(
      `Cannot start a broker: ${cause.message}. Install Vez with the package vez-server, ` +
        'or set VEZ to the path of the program vez',
      { cause },
    );
  });
  const timer = setTimeout(() => child.kill(), START_MS);
  const printed = {};
  for await (const line of createInterface(child.stdout)) {
    const [name, value] = line.split(': ');
    printed[name] = value;
    if (printed.console) {
      break;
    }
  }
  clearTimeout(timer);
  if (!printed.console) {
    throw new Error(`${command} did not start a broker; see its standard error`);
  }
  return printed;
};

/** Whether a job is running or could start. It avoids the JSON API, because tests often mock `fetch` and `node:http`. */
const hasWork = async (client, queue) => {
  const { workersWanted } = await client.admin.explain({ queue }).catch((cause) => {
    throw new Error(`Cannot drain queue ${queue}: ${cause.message}`, { cause });
  });
  return workersWanted > 0;
};

/** Throws if a test has stopped the timers, because gRPC would then hang without a word. */
const checkTimers = async () => {
  let hasFired = false;
  setImmediate(() => process.nextTick(() => (hasFired = true)));
  for (let waitedMs = 0; !hasFired; waitedMs++) {
    if (waitedMs === FAKE_TIMERS_MS) {
      throw new Error(
        'A broker cannot be used while fake timers stand still. Fake only Date, or let them advance: ' +
          'vi.useFakeTimers({ shouldAdvanceTime: true }) or jest.useFakeTimers({ advanceTimers: true })',
      );
    }
    await sleep(1);
  }
};

/** The program of the package vez-server, if the application has installed it. */
const packagedCommand = () => {
  let path;
  try {
    path = require.resolve('vez-server', { paths: [process.cwd(), __dirname] });
  } catch {
    return undefined;
  }
  return require(path).command();
};

const broker = async (test, args = []) => {
  const afterTest = test?.after ?? test?.onTestFinished;
  if (test && !afterTest) {
    throw new TypeError(
      'broker(t) takes the context of a test of node:test or Vitest. Elsewhere, as in Jest, call broker() without ' +
        'it, and close() after the tests',
    );
  }
  await checkTimers();
  const command = process.env.VEZ || packagedCommand() || 'vez';
  const child = spawn(command, ['server', '--temporary', ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = new Promise((resolve) => child.once('exit', resolve));
  const printed = await addressesOf(child, command);
  // A broker that is never closed must not keep the tests from ending. It ends with them.
  child.unref();
  child.stdout.unref();
  const client = new Client({ address: printed.address });

  const drain = async (queue, handler) => {
    validate.handler(handler);
    await checkTimers();
    let jobs = 0;
    let failure;
    const count = async (job) => {
      jobs++;
      try {
        return await awaitResult(handler(job));
      } catch (error) {
        const isAssertion = error?.name === 'AssertionError' || error?.matcherResult; // Jest has the latter.
        failure ??= verdictOf(error)?.verdict === 'decline' ? declined(error) : isAssertion ? error : undefined;
        throw error;
      }
    };
    const consumer = client.consume(queue, count, { [NO_PREFETCH]: true }); // The order must not depend on timing.
    try {
      const deadline = performance.now() + DRAIN_MS;
      for (; !failure && (await hasWork(client, queue)); await sleep(10)) {
        if (performance.now() > deadline) {
          throw new Error(`Queue ${queue} still has work after ${DRAIN_MS} ms and ${jobs} jobs`);
        }
      }
    } finally {
      await consumer.stop();
    }
    if (failure) {
      throw failure;
    }
    return jobs;
  };

  const close = async () => {
    await client.close();
    child.ref();
    child.kill();
    await exited;
  };

  afterTest?.call(test, close);
  return { address: printed.address, console: printed.console, client, drain, close };
};

module.exports = { broker, createJob, run };
