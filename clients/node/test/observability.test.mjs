import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { SpanKind, SpanStatusCode, context, metrics, propagation, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemoryMetricExporter, MeterProvider, PeriodicExportingMetricReader } from '@opentelemetry/sdk-metrics';
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { Client, Decline, Message, Permanent, RetryAfter } from 'vez-client';
import { Reporter } from '../lib/outcomes.js';
import { root } from '../lib/protocol.js';
import { PACKAGE, clientOf, createQueue, depth, logOf, messagesOf, node, take, until } from './support/index.mjs';

const outcomeOf = async (client, queue, payload, options) =>
  client.lookup(await client.publish(queue, payload, { keepMs: 60_000, ...options }), { waitMs: 30_000 });

const fail = () => {
  throw new RangeError('broken');
};

for (const [name, middleware, succeeds, error] of [
  ['cannot skip the handler', () => {}, true, /without calling next/],
  ['cannot change the result', (job, next) => next().then(() => 'other'), true],
  ['cannot swallow an error', (job, next) => next().catch(() => {}), false, /broken/],
  ['need not await a success', (job, next) => void next(), true],
  ['need not await a failure', (job, next) => void next(), false, /broken/],
  ['cannot repeat the handler', (job, next) => next().then(next), true, /only once/],
  [
    'can throw a verdict',
    (job, next) => next().catch(() => Promise.reject(new Permanent('no'))),
    false,
    /Permanent: no/,
  ],
]) {
  test(`middleware ${name}`, async (t) => {
    logOf(t);
    const queue = await createQueue({ maxAttempts: 1 });
    const outer = t.mock.fn((job, next) => next());
    const client = clientOf(t, { middleware: [outer, middleware] });
    client.consume(queue, () => sleep(20).then(succeeds ? () => 'result' : fail));
    const status = await outcomeOf(client, queue, '');
    assert.deepEqual([status.state, status.result], error ? ['DEAD', undefined] : ['SUCCEEDED', 'result']);
    assert.match(status.error, error ?? /^$/);
    assert.equal(outer.mock.callCount(), 1);
  });
}

test('rejects invalid middleware, hooks and headers', async (t) => {
  assert.throws(() => new Client({ middleware: fail }), /middleware/);
  assert.throws(() => new Client({ headers: {} }), /headers/);
  assert.throws(() => new Client({ onOutcome: [] }), /onOutcome/);
  await assert.rejects(clientOf(t, { headers: async () => ({}) }).publish('q', ''), /headers\(\)/);
});

test('adds headers to every kind of message', async (t) => {
  const [queue, first] = [await createQueue(), await createQueue()];
  const client = clientOf(t, { headers: () => ({ a: 'added', b: 'added', c: undefined }) });
  const message = new Message(queue, 'x', { headers: { b: 'own' } });
  await client.publishAll([message, new Message(first, '')]);
  await client.publish(message);
  await client.batch(message, (batch) => batch.publish(message));
  client.consume(first, (job) => job.chain(message));
  const { options, ...row } = client.outboxRow(message);
  assert.deepEqual(row, { queue, tenant: '', type: '', payload: Buffer.from('x') });
  for (const { headers } of [...(await take(queue, 5)), root.lookupType('vez.v1.NewMessage').decode(options)]) {
    assert.deepEqual({ ...headers }, { a: 'added', b: 'own' });
  }
});

test('adds no headers to a schedule', (t) => {
  const schedule = new Message('q', 'x', { headers: { b: 'own' }, uniqueKey: 'k', everyMs: 60_000 });
  const { options } = clientOf(t, { headers: () => ({ a: 'added' }) }).outboxRow(schedule);
  assert.deepEqual({ ...root.lookupType('vez.v1.NewMessage').decode(options).headers }, { b: 'own' });
});

test('logs the first failure and the dead letter as errors, with fields', async (t) => {
  const lines = [];
  const child = ({ err, ...fields }) => ({
    warn: () => lines.push(['warn', err.message, fields]),
    error: () => lines.push(['error', err.message, fields]),
  });
  const queue = await createQueue({ maxAttempts: 3, retryDelaysMs: [0] });
  const client = clientOf(t, { logger: { warn() {}, error() {}, child } });
  client.consume(queue, fail);
  const { id } = await outcomeOf(client, queue, '', { type: 'mail', tenant: 'acme' });
  await client.close();
  const fields = { vez_queue: queue, vez_type: 'mail', vez_tenant: 'acme', vez_id: id };
  assert.deepEqual(
    lines,
    ['error', 'warn', 'error'].map((level, index) => [level, 'broken', { ...fields, vez_attempt: index + 1 }]),
  );
});

test("reports the broker's decision to the hook, and awaits it", async (t) => {
  const [log, queue, outcomes] = [logOf(t), await createQueue(), {}];
  const handlers = {
    returns: () => {},
    throws: fail,
    delays: () => Promise.reject(new RetryAfter({ hours: 1 })),
    declines: () => Promise.reject(new Decline('too new')),
    chains: (job) => job.chain(new Message('missing-queue', '')),
  };
  const onOutcome = async (job, { kind, error, isError }) => {
    await (job.type === 'chains' && client.close());
    outcomes[job.type] ??= [kind, error?.name, isError];
    throw new Error('in the hook');
  };
  const client = clientOf(t, { onOutcome });
  await client.publishAll(Object.keys(handlers).map((type) => new Message(queue, '', { type })));
  await client.consume(queue, (job) => handlers[job.type](job)).ended;
  assert.deepEqual(outcomes, {
    returns: ['succeeded', undefined, false],
    throws: ['retrying', 'RangeError', true],
    delays: ['retrying', 'RetryAfter', false],
    declines: ['postponed', 'Decline', false],
    chains: ['dead', 'Permanent', true],
  });
  assert.match(log(), /declined message.*: too new[^]*missing-queue.*now a dead letter[^]*onOutcome failed/);
});

test('starts no jobs while too many calls of the hook are pending', async (t) => {
  let resume;
  const resumed = new Promise((resolve) => (resume = resolve));
  const [onOutcome, queue] = [t.mock.fn(() => resumed), await createQueue()];
  const client = clientOf(t, { onOutcome });
  await client.publishAll(messagesOf(queue, Array(2_500).fill('')));
  const backlog = t.mock.getter(Reporter.prototype, 'isBacklogged');
  client.consume(queue, () => {});
  await until(() => backlog.mock.calls.filter(({ result }) => result).length > 1);
  assert.ok((await depth(queue)) > 0);
  resume();
  await until(() => onOutcome.mock.callCount() === 2_500);
});

test('the documented recipe reports to Sentry, with nothing from another job', async (t) => {
  const queue = await createQueue({ maxAttempts: 4, retryDelaysMs: [0] });
  const [, documented] = /```js\n(import \* as Sentry.*?)```/s.exec(await readFile(`${PACKAGE}/README.md`, 'utf8'));
  const source = `${documented}
    const events = [];
    const send = async ([, [[{ type }, event]]]) => (type === 'event' && events.push(event), {});
    Sentry.init({ dsn: 'http://key@127.0.0.1:1/1', transport: () => ({ send, flush: async () => true }) });
    client.consume('${queue}', async (job) => {
      await Promise.resolve();
      if (job.tenant === 'acme') Sentry.setUser({ id: 'ann' });
      Sentry.addBreadcrumb({ message: job.tenant });
      throw new RangeError(job.id + job.attempts);
    });
    for (const tenant of ['acme', 'zenith']) {
      const published = await client.publish('${queue}', '', { type: 'mail', tenant, keepMs: 60000 });
      await client.lookup(published, { waitMs: 30000 });
    }
    await client.close();
    await Sentry.flush();
    console.log(JSON.stringify(events));`;
  const child = node(t, ['--input-type=module', '--eval', source]);
  assert.equal(await child.status, 0, child.log);
  const summary = ({ exception, transaction, tags, user, breadcrumbs }) => {
    assert.deepEqual([exception.values[0].type, transaction, tags.vez_queue], ['RangeError', 'mail', queue]);
    const own = breadcrumbs.filter(({ message }) => !message.includes(tags.vez_id)); // Without the job's log line.
    return [tags.vez_tenant, user?.id, ...own.map(({ message }) => message)].join();
  };
  const expected = ['acme,ann,acme', 'acme,ann,acme', 'zenith,,zenith', 'zenith,,zenith'];
  assert.deepEqual(JSON.parse(child.out).map(summary), expected);
});

test('one trace leads from a request through a chain', async (t) => {
  logOf(t);
  const exporter = new InMemorySpanExporter();
  const reader = new PeriodicExportingMetricReader({ exporter: new InMemoryMetricExporter() });
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }));
  metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }));
  t.after(() => [context, propagation, trace, metrics].forEach((each) => each.disable()));

  const queue = await createQueue({ maxAttempts: 1 });
  const client = clientOf(t);
  const { id } = await trace.getTracer('web').startActiveSpan('request', (span) => {
    assert.ok(new Message(queue, '').outboxRow().options.includes('traceparent'));
    assert.ok(!new Message(queue, '', { everyMs: 9_000, uniqueKey: 'k' }).outboxRow().options.includes('traceparent'));
    span.end();
    return client.publish(queue, '', { type: 'first', tenant: 'acme' });
  });
  client.consume(queue, (job) =>
    job.type === 'first' ? job.chain(new Message(queue, '', { type: 'second' })) : fail(),
  );
  await until(() => exporter.getFinishedSpans().length === 4);

  const spans = exporter.getFinishedSpans();
  spans
    .slice(1)
    .forEach((span, index) => assert.equal(span.parentSpanContext.spanId, spans[index].spanContext().spanId));
  const [, send, first, second] = spans;
  assert.deepEqual([send.name, send.kind], [`send ${queue}`, SpanKind.PRODUCER]);
  assert.deepEqual([first.name, first.kind], [`process ${queue}`, SpanKind.CONSUMER]);
  for (const { attributes } of [send, first]) {
    const values = ['message.id', 'vez.job.type', 'vez.tenant'].map((name) => attributes[`messaging.${name}`]);
    assert.deepEqual(values, [id, 'first', 'acme']);
  }
  assert.deepEqual([first.status.code, second.status.code], [SpanStatusCode.UNSET, SpanStatusCode.ERROR]);
  assert.deepEqual(
    [first, second].map(({ attributes }) => attributes['messaging.vez.outcome']),
    ['succeeded', 'dead'],
  );

  const [{ descriptor, dataPoints }] = (await reader.collect()).resourceMetrics.scopeMetrics[0].metrics;
  assert.deepEqual([descriptor.name, descriptor.unit], ['messaging.process.duration', 's']);
  const errors = dataPoints.map(({ attributes }) => [attributes['messaging.vez.job.type'], attributes['error.type']]);
  assert.deepEqual(Object.fromEntries(errors), { first: undefined, second: 'RangeError' });
});

test('starts the timeout of a job after its span', async (t) => {
  logOf(t);
  const queue = await createQueue({ maxAttempts: 1, timeoutMs: 500 });
  const client = clientOf(t);
  await client.publish(queue, '');
  let readyAt;
  const onStart = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500); // A slow span processor.
    readyAt = performance.now();
  };
  trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [{ onStart, onEnd() {} }] }));
  t.after(() => trace.disable());
  const stoppedAt = await new Promise((resolve) =>
    client.consume(queue, (job) => once(job.stop, 'abort').then(() => resolve(performance.now()))),
  );
  assert.ok(stoppedAt - readyAt >= 500);
});
