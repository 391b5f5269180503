// Runs the client for the conformance suite (see README.md).

import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Message, Pause, Permanent, RetryAfter, Snooze, jobType, route } from '../node/lib/index.js';
import { createJob, run } from '../node/lib/testing.js';

const { DRIVER_IDEMPOTENT, DRIVER_SHUTDOWN_MS, DRIVER_TIMEOUT_MS } = process.env;
const client = new Client({
  idempotent: DRIVER_IDEMPOTENT !== 'false',
  timeoutMs: DRIVER_TIMEOUT_MS ? Number(DRIVER_TIMEOUT_MS) : undefined,
  shutdownTimeoutMs: DRIVER_SHUTDOWN_MS ? Number(DRIVER_SHUTDOWN_MS) : undefined,
  onOutcome: (job, { kind, error, isError }) =>
    say({ outcome: job.id, kind, error: String(error ?? '').slice(0, 200), is_error: isError }),
});
let started = 0;
let lastHandle;
const leaked = [];

// The client finds OpenTelemetry in its own folder.
const load = createRequire(new URL('../node/', import.meta.url));
const { ROOT_CONTEXT, context, propagation } = load('@opentelemetry/api');
const { AsyncLocalStorageContextManager } = load('@opentelemetry/context-async-hooks');
const { W3CTraceContextPropagator } = load('@opentelemetry/core');
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());

const { z } = load('zod');
const decimal = z.union([z.string().regex(/^-?\d+(\.\d+)?(E[+-]\d+)?$/), z.number()]).transform(String);
const invoice = jobType('invoice-v2', {
  queue: 'typed',
  maxAttempts: 2,
  timeoutMs: 2_000,
  schema: z.object({
    text: z.string(),
    at: z.coerce.date(),
    id: z.uuid(),
    amount: decimal,
    currency: z.enum(['EUR']),
  }),
});
const payment = jobType('payment', { queue: 'typed', maxAttempts: 1, schema: z.object({}) });
const reminder = jobType('reminder', { queue: 'typed', retryDelaysMs: [0, 3_600_000] });
const INVOICE = {
  at: new Date('2026-01-02T03:04:05Z'),
  id: '123e4567-e89b-12d3-a456-426614174000',
  amount: '19.99',
  currency: 'EUR',
};

const sample = jobType('sample', {
  queue: 'typed',
  schema: z.object({
    title: z.string(),
    count: z.int(),
    serial: z.coerce.bigint(),
    weight: z.number(),
    urgent: z.boolean(),
    amount: decimal,
    due: z.coerce.date(),
    tags: z.array(z.string()),
    scores: z.record(z.string(), z.int()),
    address: z.object({ zip: z.int() }),
    remark: z.string().nullish(),
  }),
});

const relay = async (payload) => {
  try {
    const handler = sample.handler((job, value) => value);
    const { result } = await run(handler, new Message('typed', payload, { type: 'sample' }));
    return createJob(sample.message(result)).payload.toString();
  } catch (error) {
    return `rejected: ${error.message}`;
  }
};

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
  retry_after: (duration, limit, options) => new RetryAfter(duration, options),
  snooze: (duration) => new Snooze(duration),
  pause: (duration, limit) => new Pause(duration, limit),
  permanent: () => new Permanent('bad request'),
};

const textOf = (counts) =>
  counts ? `${counts.unfinished} ${counts.succeeded} ${counts.failed} ${counts.dropped} ${counts.allSucceeded}` : '';

const addEffects = (job, name) => {
  const { headers, queue } = job;
  if (headers.progress) {
    job.setProgress(headers.progress);
  }
  if (headers.then) {
    const lane = headers.then_lane === 'none' ? '' : headers.then_lane;
    const options = { headers: { takes_ms: '300' }, uniqueKey: headers.then_key, onConflict: headers.then_on_conflict, lane };
    job.chain(new Message(headers.then, `${name} next${' '.repeat(headers.then_bytes ?? 0)}`, options));
  }
  if (headers.fan_out) {
    job.batch(new Message(queue, `${name} done`), (batch) => {
      for (let index = 0; index < Number(headers.fan_out); index++) {
        batch.publish(queue, `${name} member`);
      }
    });
  }
};

const work = async (job, name, details) => {
  const { headers, attempts, tenant } = job;
  started++;
  const trace = {};
  propagation.inject(context.active(), trace);
  const known = {
    ...details,
    type: job.type ?? '',
    unique_key: job.uniqueKey ?? '',
    lane: job.lane ?? '',
    progress: job.progress ?? '',
    counts: textOf(job.counts),
    run: job.schedule ? `${job.schedule} ${Math.floor(job.plannedAt / 1_000)}` : '',
  };
  say({ started: name, attempts, last_attempt: job.isLastAttempt, tenant, trace: trace.traceparent ?? '', ...known });
  addEffects(job, name);
  if (headers.leaks_mb) {
    leaked.push(Buffer.alloc(headers.leaks_mb << 20, 'x'));
  }
  if (headers.kills) {
    process.kill(process.pid, 'SIGKILL');
  }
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
  const options = headers.cause && { cause: new Error(headers.cause) };
  if (headers.verdict) {
    const duration = headers.retry_after ?? { milliseconds: Number(headers.verdict_ms) };
    throw VERDICTS[headers.verdict](duration, headers.limit, options);
  }
  if (headers.fails_with) {
    throw FAILURES[headers.fails_with]();
  }
  if (headers.fails) {
    throw new Error(headers.fails, options);
  }
  say({ finished: name });
  return { invalid: new Set(), huge: 'x'.repeat(70_000) }[headers.returns] ?? headers.returns;
};

const handle = (job) => work(job, job.headers.json ? job.json().text : job.payload.toString());

const handleInvoice = invoice.handler((job, { text, at, id, amount }) =>
  work(job, text, { invoice: `${at.getTime() / 1_000} ${id} ${amount}` }),
);

const plainHandlers = [payment, reminder].map((type) => type.handler((job) => work(job, type.name)));

/** Writes all messages from one buffer and one object. */
const reuse = async (messageOf, payloads, headers) => {
  const stream = client.writable();
  const buffer = Buffer.alloc(payloads.reduce((max, payload) => Math.max(max, Buffer.byteLength(payload)), 0));
  for (const [index, payload] of payloads.entries()) {
    headers.index = String(index);
    stream.write(messageOf(buffer.subarray(0, buffer.write(payload))));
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
  type: headers.type,
  uniqueKey: headers.unique_key,
  onConflict: headers.on_conflict,
  idempotencyKey: headers.key,
  lane: headers.lane,
  handle: headers.handle === 'true',
  keepMs: headers.keep_ms && Number(headers.keep_ms),
  everyMs: headers.every_ms && Number(headers.every_ms),
  cron: headers.cron,
  zone: headers.zone,
});

const publish = async ({ queue, how, headers, payloads }) => {
  const options = optionsOf(headers);
  const messageOf = (payload) => new Message(queue, payload, options);
  if (how === 'one_invalid') {
    return client.publishAll(payloads.map((uniqueKey) => new Message(queue, uniqueKey, { uniqueKey })));
  }
  if (how === 'typed') {
    return Promise.all(payloads.map((text) => client.publish(invoice.message({ text, ...INVOICE }, options))));
  }
  if (how === 'stream') {
    await pipeline(Readable.from(payloads).map(messageOf), client.writable());
    return [];
  }
  if (how === 'reuse') {
    await reuse(messageOf, payloads, headers);
    return [];
  }
  if (how === 'single') {
    return [await client.publish(queue, payloads[0], options)];
  }
  return client.publishAll(payloads.map((text) => messageOf(how === 'json' ? { text } : text)));
};

const camelCase = (settings = {}) =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [name.replace(/_(.)/g, (_, next) => next.toUpperCase()), value]),
  );

/** Returns the arguments of `lookup` or `cancel`. */
const targetOf = ({ handle, queue, tenant, id, unique_key: key }, options) =>
  handle || id ? [handle ? lastHandle : { queue, tenant, id }, options] : [queue, key, { ...options, tenant: tenant || undefined }];

/** Each returns its event, if it has one. */
const COMMANDS = {
  consume: ({ queue, concurrency, typed }) =>
    void client.consume(queue, typed ? route(handleInvoice, ...plainHandlers) : handle, { concurrency }),
  relay: async ({ payloads }) => ({ relayed: await Promise.all(payloads.map(relay)) }),
  health: () => {
    client.health();
    return { health: 'OK' };
  },
  declare_queue: ({ queue, settings }) =>
    client.declareQueue(queue, camelCase(settings)).then(() => ({ declared: queue })),
  declare_tenant: ({ queue, tenant, settings }) =>
    client.declareTenant(queue, tenant, settings).then(() => ({ declared: tenant })),
  declare_limit: ({ limit, settings }) => client.declareLimit(limit, settings).then(() => ({ declared: limit })),
  batch: async ({ queue, payload, headers, members, fails, cancels }) => {
    const fill = async (batch) => {
      // Without await, which must make no difference.
      members.forEach((member) => batch.publish(member.queue, member.payload, optionsOf(member.headers)));
      if (fails) {
        throw new Error('the import has failed');
      }
      if (cancels) {
        await client.cancel(queue, headers.unique_key, { tenant: headers.tenant });
      }
    };
    const timeoutMs = headers.batch_timeout_ms && Number(headers.batch_timeout_ms);
    lastHandle = await client.batch(new Message(queue, payload, optionsOf(headers)), fill, { timeoutMs });
    return { batch: lastHandle.uniqueKey, status: lastHandle.status };
  },
  lookup: async (command) => {
    const status = await client.lookup(...targetOf(command, { waitMs: command.wait_ms }));
    const { state, error, result = '', progress = '', cron = '' } = status;
    return { state, error, result, progress, cron, counts: textOf(status.counts) };
  },
  cancel: async (command) => ({ cancelled: await client.cancel(...targetOf(command)) }),
  cancel_all: async ({ queue, tenant }) => ({ cancelled_all: await client.cancelAll(queue, tenant) }),
  stop_job: async ({ queue, id, drop }) => {
    await client.admin.stopJob({ queue, messageId: id, drop });
    return { stopping: id };
  },
  declare_schedules: async ({ queue, members, force }) => {
    const schedules = members.map((each) => new Message(each.queue, each.payload, optionsOf(each.headers)));
    await client.declareSchedules(queue, schedules, { force });
    return { declared: queue };
  },
  retry: ({ queue, tenant }) => client.admin.retryMessages({ queue, tenant }),
  list_schedules: async ({ queue, tenant }) => {
    const { messages } = await client.admin.peekMessages({ queue, tenant, state: 'MESSAGE_STATE_RECURRING' });
    return { schedules: messages.map(({ uniqueKey }) => uniqueKey) };
  },
  publish: async (command) => {
    const trace = propagation.extract(ROOT_CONTEXT, { traceparent: command.headers.trace });
    const results = await context.with(trace, () => publish(command));
    lastHandle = results.at(-1) ?? lastHandle;
    return {
      published: results.map(({ id }) => id),
      statuses: results.map(({ status }) => status),
      unique_keys: results.map(({ uniqueKey }) => uniqueKey ?? ''),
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
  throw error;
}
process.exit(0);
