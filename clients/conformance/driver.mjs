// Runs the client for the conformance suite (see README.md).

import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../node/lib/index.js';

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
  no_text: () =>
    Object.defineProperty(new Error(), 'message', {
      get() {
        throw new Error('no text');
      },
    }),
  fatal: () => undefined,
};

const handle = async ({ payload, headers, attempts }) => {
  started++;
  const name = payload.toString();
  const trace = {};
  propagation.inject(context.active(), trace);
  say({ started: name, attempts, tenant: headers.tenant ?? '', trace: trace.traceparent ?? '' });
  while (started < Number(headers.together ?? 0)) {
    await sleep(10);
  }
  await sleep(Number(headers.takes_ms ?? headers.blocks_ms ?? 0));
  if (headers.fails_with) {
    throw FAILURES[headers.fails_with]();
  }
  if (headers.fails) {
    throw new Error(headers.fails);
  }
  say({ finished: name });
};

/** Writes all messages from one buffer and one object. */
const reuse = async (stream, payloads, options) => {
  const buffer = Buffer.alloc(payloads.reduce((max, payload) => Math.max(max, Buffer.byteLength(payload)), 0));
  const message = { ...options };
  for (const [index, payload] of payloads.entries()) {
    message.payload = buffer.subarray(0, buffer.write(payload));
    message.headers.index = String(index);
    stream.write(message);
    buffer.fill('?');
    message.headers.index = '?';
  }
  await finished(stream.end());
};

const publish = async ({ queue, how, headers, payloads }) => {
  const options = { headers, delayMs: Number(headers.delay_ms ?? 0), name: headers.name, idempotencyKey: headers.key };
  const messages = payloads.map((payload) => ({ payload, ...options }));
  if (how === 'stream') {
    await pipeline(Readable.from(messages), client.writable(queue));
    return [];
  }
  if (how === 'reuse') {
    await reuse(client.writable(queue), payloads, options);
    return [];
  }
  return how === 'batch' ? client.publishAll(queue, messages) : [await client.publish(queue, messages[0])];
};

const obey = async (command) => {
  if (command.do === 'consume') {
    client.consume(command.queue, handle, { concurrency: Number(command.concurrency) });
    return;
  }
  if (command.do === 'cancel') {
    say({ cancelled: await client.cancel(command.queue, command.name) });
    return;
  }
  try {
    const trace = propagation.extract(ROOT_CONTEXT, { traceparent: command.headers.trace });
    const results = await context.with(trace, () => publish(command));
    say({ published: results.map(({ id }) => id), duplicates: results.map(({ duplicate }) => duplicate) });
  } catch (error) {
    say({ rejected: error.reason || error.code || 'INVALID_ARGUMENT' });
  }
};

const input = createInterface(process.stdin);
input.on('line', (line) => obey(JSON.parse(line)));
input.on('close', () => process.exit(1)); // The test has ended.

try {
  await client.run();
} catch (error) {
  say({ ended: error.reason || error.code });
}
process.exit(0);
