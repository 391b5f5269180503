// Runs the client for the conformance suite (see README.md).

import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Message, Pause, Permanent, RetryAfter, Snooze } from '../node/lib/index.js';

const { DRIVER_IDEMPOTENT, DRIVER_SHUTDOWN_MS, DRIVER_TIMEOUT_MS } = process.env;
const client = new Client({
  idempotent: DRIVER_IDEMPOTENT !== 'false',
  timeoutMs: DRIVER_TIMEOUT_MS ? Number(DRIVER_TIMEOUT_MS) : undefined,
  shutdownTimeoutMs: DRIVER_SHUTDOWN_MS ? Number(DRIVER_SHUTDOWN_MS) : undefined,
});
let started = 0;

// The client finds OpenTelemetry in its own folder.
const load = createRequire(new URL('../node/', import.meta.url));
const { ROOT_CONTEXT, context, propagation } = load('@opentelemetry/api');
const { AsyncLocalStorageContextManager } = load('@opentelemetry/context-async-hooks');
const { W3CTraceContextPropagator } = load('@opentelemetry/core');
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());

const say = (event) => process.stdout.write(`${JSON.stringify(event)}\n`);

const FAILURES = {
  invalid_text: () => new Error('Ann \ud83d'),
  huge_text: () => new Error('€'.repeat(3_500_000)),
  stack_trace: () => new Error('a defect'),
  no_text: () =>
    Object.defineProperty(new Error(), 'message', {
      get() {
        throw new Error('no text');
      },
    }),
  fatal: () => undefined,
};

const VERDICTS = {
  retry_after: (duration) => new RetryAfter(duration),
  snooze: (duration) => new Snooze(duration),
  pause: (duration, limit) => new Pause(duration, limit),
  permanent: () => new Permanent('bad request'),
};

const textOf = (counts) =>
  counts ? `${counts.unfinished} ${counts.succeeded} ${counts.failed} ${counts.dropped}` : '';

const addEffects = (job, name) => {
  const { headers, queue } = job;
  if (headers.progress) {
    job.setProgress(headers.progress);
  }
  if (headers.then) {
    job.then(headers.then, `${name} next${' '.repeat(headers.then_bytes ?? 0)}`, { headers: { takes_ms: '300' } });
  }
  if (headers.fan_out) {
    job.batch(queue, `${name} done`, {}, (batch) => {
      for (let index = 0; index < Number(headers.fan_out); index++) {
        batch.publish(queue, `${name} member`);
      }
    });
  }
};

const handle = async (job) => {
  const { headers, attempts, tenant } = job;
  const name = headers.json ? job.json().text : job.payload.toString();
  started++;
  const trace = {};
  propagation.inject(context.active(), trace);
  const known = {
    name: job.name ?? '',
    lane: job.lane ?? '',
    progress: job.progress ?? '',
    counts: textOf(job.counts),
  };
  say({ started: name, attempts, last_attempt: job.isLastAttempt, tenant, trace: trace.traceparent ?? '', ...known });
  addEffects(job, name);
  while (started < Number(headers.together ?? 0)) {
    await sleep(10);
  }
  if (headers.takes_ms) {
    await sleep(Number(headers.takes_ms), undefined, { signal: job.stop });
  }
  if (headers.blocks_ms) {
    await sleep(Number(headers.blocks_ms));
  }
  if (headers.awaits_stop) {
    await (job.stop.aborted || once(job.stop, 'abort'));
    say({ stopped: name, reason: job.stopReason });
    if (headers.awaits_stop !== 'return') {
      job.checkStop();
    }
  }
  if (headers.verdict) {
    throw VERDICTS[headers.verdict](headers.retry_after ?? { milliseconds: Number(headers.verdict_ms) }, headers.limit);
  }
  if (headers.fails_with) {
    throw FAILURES[headers.fails_with]();
  }
  if (headers.fails) {
    throw new Error(headers.fails);
  }
  say({ finished: name });
  return { invalid: new Set(), huge: 'x'.repeat(70_000) }[headers.returns] ?? headers.returns;
};

/** Writes all messages from one buffer and one object. */
const reuse = async (stream, payloads, headers) => {
  const buffer = Buffer.alloc(payloads.reduce((max, payload) => Math.max(max, Buffer.byteLength(payload)), 0));
  for (const [index, payload] of payloads.entries()) {
    headers.index = String(index);
    stream.write(buffer.subarray(0, buffer.write(payload)));
    buffer.fill('?');
    headers.index = '?';
  }
  await finished(stream.end());
};

const optionsOf = (headers) => ({
  headers,
  tenant: headers.tenant,
  limits: headers.limit && { [headers.limit]: 1 },
  delayMs: headers.delay_ms && Number(headers.delay_ms),
  name: headers.name,
  idempotencyKey: headers.key,
  lane: headers.lane,
  keepMs: headers.keep_ms && Number(headers.keep_ms),
  everyMs: headers.every_ms && Number(headers.every_ms),
  cron: headers.cron,
  zone: headers.zone,
});

const publish = async ({ queue, how, headers, payloads }) => {
  const options = optionsOf(headers);
  if (how === 'one_invalid') {
    return client.publishAll(
      queue,
      payloads.map((name) => new Message(name, { name })),
    );
  }
  if (how === 'stream') {
    await pipeline(Readable.from(payloads), client.writable(queue, options));
    return [];
  }
  if (how === 'reuse') {
    await reuse(client.writable(queue, options), payloads, headers);
    return [];
  }
  if (how === 'single') {
    return [await client.publish(queue, payloads[0], options)];
  }
  return client.publishAll(queue, how === 'json' ? payloads.map((text) => ({ text })) : payloads, options);
};

const camelCase = (settings = {}) =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [name.replace(/_(.)/g, (_, next) => next.toUpperCase()), value]),
  );

/** Each returns its event, if it has one. */
const COMMANDS = {
  consume: ({ queue, concurrency }) => void client.consume(queue, handle, { concurrency: Number(concurrency) }),
  declare_queue: ({ queue, settings }) =>
    client.declareQueue(queue, camelCase(settings)).then(() => ({ declared: queue })),
  declare_tenant: ({ queue, tenant, settings }) =>
    client.declareTenant(queue, tenant, settings).then(() => ({ declared: tenant })),
  declare_limit: ({ limit, settings }) => client.declareLimit(limit, settings).then(() => ({ declared: limit })),
  batch: async ({ queue, payload, headers, members, fails }) => {
    const { name } = await client.batch(queue, payload, optionsOf(headers), (batch) => {
      // Without await, which must make no difference.
      members.forEach((member) => batch.publish(member.queue, member.payload, optionsOf(member.headers)));
      if (fails) {
        throw new Error('the import has failed');
      }
    });
    return { batch: name };
  },
  lookup: async ({ queue, name, tenant, wait_ms: waitMs }) => {
    const status = await client.lookup(queue, name, { tenant: tenant || undefined, waitMs });
    const { state, error, result = '', progress = '', cron = '' } = status;
    return { state, error, result, progress, cron, counts: textOf(status.counts) };
  },
  cancel: async ({ queue, name, tenant }) => ({
    cancelled: await client.cancel(queue, name, { tenant: tenant || undefined }),
  }),
  cancel_all: async ({ queue, tenant }) => ({ cancelled_all: await client.cancelAll(queue, tenant) }),
  stop_job: ({ queue, id, drop }) => client.stopJob(queue, id, { drop }).then(() => ({ stopping: id })),
  publish: async (command) => {
    const trace = propagation.extract(ROOT_CONTEXT, { traceparent: command.headers.trace });
    const results = await context.with(trace, () => publish(command));
    return {
      published: results.map(({ id }) => id),
      duplicates: results.map(({ duplicate }) => duplicate),
      names: results.map(({ name }) => name ?? ''),
    };
  },
};

const obey = async (command) => {
  try {
    const event = await COMMANDS[command.do](command);
    if (event) {
      say(event);
    }
  } catch (error) {
    say({ rejected: error.reason || error.code || 'INVALID_ARGUMENT' });
  }
};

const input = createInterface(process.stdin);
let previous = Promise.resolve();
input.on('line', (line) => (previous = previous.then(() => obey(JSON.parse(line)))));
input.on('close', () => process.exit(1)); // The test has ended.

try {
  await client.run();
} catch (error) {
  say({ ended: error.reason || error.code });
}
process.exit(0);
