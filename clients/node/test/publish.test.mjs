import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import { Client, Message, jobType } from 'vez-client';
import {
  assertResponseTime,
  CLOSED_PORT,
  call,
  clientOf,
  createQueue,
  depth,
  logOf,
  messagesOf,
  program,
  proxyOf,
  take,
  until,
} from './support/index.mjs';

const texts = (jobs) => jobs.map(({ payload }) => payload.toString());

test('rejects invalid messages, names the field, and sends nothing', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  const circular = {};
  circular.self = circular;
  const invalid = (field, values) => values.map((value) => ['x', field, { [field]: value }]);
  const cases = [
    ...[undefined, 1n, NaN, new Date(NaN), new Map(), new Set(), Promise.resolve('x'), () => {}].flatMap((value) => [
      [value, 'payload'],
      [{ nested: [value ?? Symbol()] }, 'payload'],
    ]),
    ['\ud83d', 'payload'],
    [circular, 'payload'],
    ...invalid('tenant', [7, '', null, '\ud83d', 'x'.repeat(129)]),
    ...invalid('limits', [['tokens'], { tokens: 0 }, { tokens: '1' }, { tokens: 2 ** 32 }]),
    ...invalid('at', [Date.now(), '2030-01-01', new Date(NaN)]),
    ...invalid('delay', [60_000]),
    ...invalid('headers', [
      null,
      'a',
      ['a'],
      new Map([['a', 'b']]),
      new URLSearchParams('a=b'),
      Object.create({ a: 'b' }),
    ]),
    ...invalid('headers', [
      { a: 1 },
      { a: undefined },
      { a: '\udc00' },
      { '\ud83d': 'a' },
      { ...Array(129).fill('a') },
    ]),
    ...invalid('delayMs', [null, '5', 5n, NaN, Infinity, -Infinity, new Date(), Date.now()]),
    ...invalid('ttlMs', [-1, -0.5, '5', 1e20]),
    ...invalid('maxDelayMs', [-1, NaN, 1_000]),
    [new Message(queue, 'x'), 'cannot be a payload'],
    ['x', 'job type.*uniqueKey', { name: 'send-email' }],
    ['x', 'Use uniqueKey', { jobId: '7' }],
    ['x', 'catchUpMs is only for a schedule', { catchUpMs: 1_000 }],
    ...invalid('type', [7, '', 'a b', 'a]', 'a\0', 'é'.repeat(65)]),
    ...invalid('onConflict', ['ignore', null, 'skip', 'replace']),
    ...invalid('handle', ['false']),
    ...invalid('uniqueKey', [7, '', '\ud83d', 'é'.repeat(65)]),
    ...invalid('idempotencyKey', [7, 0, null, '', '\ud83d', 'x'.repeat(129)]),
  ];
  for (const [payload, field, options] of cases) {
    const expected = { name: /^(Type|Range)Error$/, message: new RegExp(field) };
    await assert.rejects(client.publish(queue, payload, options), expected);
    assert.throws(() => new Message(queue, payload, options), expected);
  }
  await assert.rejects(client.publishAll([new Message(queue, 'valid'), { queue }]), /Message is required/);
  await assert.rejects(finished(client.writable().end('payload')), /Message is required/);
  await client.close();
  assert.equal(await depth(queue), 0);
});

test('rejects invalid arguments of every call', async (t) => {
  const client = clientOf(t);
  const handler = () => {};
  const cases = [
    [() => new Client('http://localhost:5555'), /options must be an object/],
    [() => new Client({ url: 'x' }), /'url'/],
    [() => new Client({ address: ['localhost'] }), /address/],
    [() => new Client({ address: 'localhost:70000' }), /address/],
    [() => new Client({ apiKey: 'secret\n' }), /^(?!.*secret).*apiKey/],
    [() => new Client({ idempotent: 'false' }), /idempotent/],
    [() => new Client({ timeoutMs: '5000' }), /timeoutMs/],
    [() => new Client({ timeoutMs: 2 ** 31 }), /timeoutMs/],
    [() => new Client({ shutdownTimeoutMs: -1 }), /shutdownTimeoutMs/],
    [() => new Client({ tls: true }), /tls/],
    [() => new Client({ tls: { rejectUnauthorized: false } }), /rejectUnauthorized/],
    [() => new Client({ tls: { ca: 'ca.pem' } }), /https/],
    [() => new Client({ address: 'https://a', tls: { ca: 'missing.pem' } }), /tls\.ca.*missing\.pem/],
    [() => new Client({ address: 'https://a', tls: { ca: 'package.json' } }), /tls\.ca must be a PEM file/],
    [() => client.publish(undefined, 'x'), /queue/],
    [() => client.publish('\ud83d', 'x'), /queue/],
    [() => client.publish('q', 'x', { delay: 5 }), /'delay'/],
    [() => client.publish('q', 'x', 'acme'), /options/],
    [() => client.publish(new Message('q', 'x'), { tenant: 'acme' }), /options/],
    [() => client.publish('q', 'job name', {}, {}), /extra argument/],
    [() => client.publishAll('q', 'abc'), /array/],
    [() => client.publishAll(Array(2)), /Message is required/],
    [() => client.publishAll([], { tenant: 'acme' }), /extra argument/],
    [() => client.cancel('q', 7), /uniqueKey/],
    [() => client.cancel({ queue: 'q', uniqueKey: 'k' }, { tenant: 'acme' }), /extra argument/],
    [() => client.lookup({ queue: 'q', uniqueKey: 'k', tennant: 'acme' }), /'tennant'/],
    [() => client.cancel('q', 'acme', 'name'), /options/],
    [() => client.cancelAll('q'), /tenant/],
    [() => client.admin.stopJob({ queue: 'q', drop: 'false' }), /drop/],
    [() => client.admin.purgeMessages({ queue: 'q', tennant: 'acme' }), /tennant/],
    [() => client.admin.purgeMessages({ queue: 'q', tenant: undefined }), /tenant/],
    [() => client.admin.peekMessages({ queue: 'q', state: 'dead' }), /MESSAGE_STATE_PENDING/],
    [() => client.declareQueue('q', { concurrency: 3 }), /'concurrency'/],
    [() => client.declareQueue('q', { perTenant: { concurency: 3 } }), /'concurency' in perTenant/],
    [() => client.declareQueue('q', { perTenant: { concurrency: -1 } }), /perTenant.concurrency/],
    [() => client.declareQueue('q', { maxAttempts: 2 ** 32 }), /maxAttempts/],
    [() => client.declareQueue('q', { sharedLimits: 'api' }), /sharedLimits/],
    [() => client.declareQueue('q', { keepOrder: 'false' }), /keepOrder/],
    [() => client.declareQueue('q', { fairBy: 'age' }), /fair_by/],
    [() => client.declareTenant('q', { weight: 5 }), /tenant/],
    [() => client.declareLimit('api', { rate: '10/s' }), /rate/],
    [() => new Client({ logger: console.warn }), /logger/],
    [() => client.writable('q'), /extra argument/],
    [() => client.consume('', handler), /queue/],
    [() => client.consume('q', { concurrency: 2 }, handler), /handler/],
    [() => client.consume('q', function* () {}), /generator/],
    [() => client.consume('q', async function* () {}), /generator/],
    [() => client.consume('q', (job, done) => done()), /callback/],
    [() => client.consume('q', handler, 10), /options/],
    [() => client.consume('q', handler, { prefetch: 1 }), /prefetch/],
    ...['2', 0, 1.5, Infinity].map((concurrency) => [
      () => client.consume('q', handler, { concurrency }),
      /concurrency/,
    ]),
    [() => client.run({ timeoutMs: 5 }), /shutdownTimeoutMs/],
    [() => client.close(true), /extra argument/],
  ];
  for (const [mistake, message] of cases) {
    await assert.rejects(async () => mistake(), { message }, String(mistake));
  }
});

test('publishes every kind of binary data, also from another context', async (t) => {
  const queue = await createQueue();
  const { buffer } = new TextEncoder().encode('abcdef');
  const foreign = new Message(queue, ...runInNewContext('[new Uint8Array([120]), { headers: { a: "b" } }]'));
  await clientOf(t).publishAll([
    ...messagesOf(queue, [buffer, new DataView(buffer, 1, 2), new Uint16Array(buffer, 2, 2)]),
    foreign,
    new Message(queue, ''),
  ]);
  const jobs = await take(queue, 5);
  assert.deepEqual(texts(jobs), ['abcdef', 'bc', 'cdef', 'x', '']);
  assert.ok(jobs.every(({ payload }) => Buffer.isBuffer(payload)));
});

test('encodes other payloads as JSON', async (t) => {
  const queue = await createQueue();
  const payloads = [{ a: [1], b: undefined, at: new Date(0) }, 42, null, '"text"'];
  await clientOf(t).publishAll(messagesOf(queue, payloads, { tenant: 'acme', at: new Date(0) }));
  assert.deepEqual(
    (await take(queue, 4)).map(({ json, headers }) => [json(), headers['content-type']]),
    [
      [{ a: [1], at: '1970-01-01T00:00:00.000Z' }, 'application/json'],
      [42, 'application/json'],
      [null, 'application/json'],
      ['text', undefined],
    ],
  );
});

test('declares every setting', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  const settings = {
    perTenant: { concurrency: 0, rate: 1.5, burst: 2, backlog: 3 },
    sharedLimits: ['api'],
    timeoutMs: 1,
    visibilityTimeoutMs: 2_000,
    maxAttempts: 0,
    retryDelaysMs: [0],
    delayMs: 3,
    ttlMs: 4,
    fairBy: 'time',
    keepOrder: true,
    idempotencyScope: 'queue',
    idempotencyWindowMs: 60_000,
    perLane: { concurrency: 1, rate: 5 },
    deadLetterQueue: 'dead',
    tags: { a: 'b' },
    attributes: { c: 'd' },
    onEnqueue: 'function on_enqueue(msg) end',
    onFailure: 'function on_failure(msg) end',
    paused: true,
  };
  await client.declareQueue(queue, settings);
  await client.declareQueue(queue); // Changes nothing.
  const { declared } = await call('vez.v1.VezAdmin/GetSettings', { queue });
  const withNumbers = JSON.parse(JSON.stringify(declared).replace(/"(\d+)"/g, '$1'));
  assert.deepEqual(withNumbers, { ...settings, requireTenant: true });
});

test('lets the caller reuse buffers and headers', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  const stream = client.writable();
  const [buffer, shared] = [Buffer.alloc(2), {}];
  const sends = [(each) => client.publish(each), (each) => client.publishAll([each])];
  sends.push(...Array(1_500).fill((each) => stream.write(each)), (each) => stream.end(each));
  for (const [index, send] of sends.entries()) {
    buffer.writeUInt16BE(index);
    shared.index = String(index);
    send(new Message(queue, buffer, { headers: shared }));
  }
  buffer.fill(255);
  await client.close();
  const jobs = await take(queue, sends.length);
  assert.deepEqual(
    jobs.map(({ payload, headers }) => [payload.readUInt16BE(), headers.index]),
    sends.map((_, index) => [index, String(index)]),
  );
});

test('fails a pipeline whose messages are rejected', async (t) => {
  await assert.rejects(pipeline(Readable.from([new Message('missing', 'a')]), clientOf(t).writable()), {
    reason: 'QUEUE_NOT_FOUND',
  });
});

test('treats a negative delay as due now', async (t) => {
  const queue = await createQueue();
  await clientOf(t).publishAll([-1, -0.5, -1e30].map((delayMs) => new Message(queue, 'x', { delayMs })));
  assert.equal((await take(queue, 3)).length, 3);
});

test('reports duplicates', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  const first = await client.publish(queue, 'x', { idempotencyKey: 'k' });
  assert.equal(first.status, 'created');
  assert.deepEqual(await client.publish(queue, 'x', { idempotencyKey: 'k' }), {
    ...first,
    status: 'duplicate',
  });
});

test('replaces or skips a job only on request', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue()];
  const publish = (onConflict) => client.publish(queue, `${onConflict}`, { uniqueKey: 'k', onConflict });
  const first = await publish();
  await assert.rejects(publish(), { reason: 'UNIQUE_KEY_CONFLICT' });
  assert.deepEqual(await publish('skip'), { ...first, status: 'skipped' });
  assert.equal((await publish('replace')).status, 'replaced');
  assert.deepEqual(texts(await take(queue, 1)), ['replace']);
});

test('returns a handle for each publish of a message that asks for one', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue()];
  const [plain, ...asking] = [{}, { handle: true }, { keepMs: 1_000 }].map(
    (options) => new Message(queue, 'x', { tenant: 'acme', ...options }),
  );
  const typed = jobType('t', { queue, handle: true }).message({});
  const single = [await client.publish(typed), await client.publish(typed)];
  const [keyless, ...bulk] = await client.publishAll([plain, ...asking]);
  for (const handle of [...single, ...bulk]) {
    assert.equal((await client.lookup(handle)).id, handle.id);
    assert.equal(await client.cancel(JSON.parse(JSON.stringify(handle))), 'CANCELLED');
  }
  await assert.rejects(client.cancel(keyless), /handle: true/);
  await assert.rejects(client.lookup(await client.publish(queue, 'x')), /handle: true/);
});

test('keeps the time of a message that is published later', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue()];
  const at = new Date(Date.now() + 3_600_000);
  const message = new Message(queue, 'x', { at, handle: true });
  t.mock.method(Date, 'now', () => at.getTime());
  assert.equal((await client.lookup(await client.publish(message))).state, 'PENDING');
});

test('rejects only the message that is too large', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  const [large, small] = [client.publish(queue, Buffer.alloc(40_000)), client.publish(queue, 'x')];
  await assert.rejects(large, /max_message_bytes/);
  await small;
});

for (const fault of ['reset', 'forget']) {
  test(`publishes over a new connection if a proxy decides to ${fault} an idle one`, async (t) => {
    const proxy = await proxyOf(t);
    const client = clientOf(t, { address: proxy.address });
    const queue = await createQueue();
    await client.publish(queue, 'first');
    await sleep(300); // The idle time.
    proxy[fault]();
    await client.publish(queue, 'second');
    assert.equal(await depth(queue), 2);
  });
}

test('publishes after the connection was reset while the event loop was blocked', async (t) => {
  const proxy = await proxyOf(t);
  const client = clientOf(t, { address: proxy.address });
  const queue = await createQueue();
  await client.publish(queue, 'first');
  proxy.reset();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  await client.publish(queue, 'second');
  assert.equal(await depth(queue), 2);
});

/** Publishes a message that the broker accepts, and breaks the connection before the answer arrives. */
const loseAnswer = async (t, queue, meanwhile) => {
  const proxy = await proxyOf(t);
  const client = clientOf(t, { address: proxy.address });
  await client.publish(queue, 'connects');
  const now = Date.now();
  const clock = t.mock.method(Date, 'now', () => now); // Otherwise, a delay could make the client open a new stream.
  await client.publish(queue, 'answered');
  proxy.dropsAnswers = true;
  const lost = client.publish(queue, 'lost');
  await until(async () => (await depth(queue)) === 3);
  const other = meanwhile(client, (ms) => clock.mock.mockImplementation(() => now + ms));
  proxy.reset();
  proxy.dropsAnswers = false;
  return Promise.all([lost, other]);
};

test('stores a message once if its answer was lost', async (t) => {
  const queue = await createQueue();
  const [lost, later] = await loseAnswer(t, queue, (client) => client.publish(queue, 'later'));
  assert.equal(lost.status, 'created');
  assert.notEqual(lost.id, later.id);
  assert.equal(await depth(queue), 4);
});

test('does not send a message again after its retry key may have expired', async (t) => {
  const suspended = loseAnswer(t, await createQueue(), (_, advanceClock) => advanceClock(60_000));
  await assert.rejects(suspended, { reason: 'OUTCOME_UNKNOWN', message: /too late/ });
});

test('gives up in time if the broker does not answer, and never sends the message later', async (t) => {
  const proxy = await proxyOf(t);
  const client = clientOf(t, { address: proxy.address, timeoutMs: 2_000 });
  const queue = await createQueue();
  const timesOut = async (promise, expected) => {
    const start = performance.now();
    await assert.rejects(promise, expected);
    assertResponseTime(start, 4_500);
  };
  // On a busy machine, these may time out too.
  const publish = (text) => until(() => client.publish(queue, text, { idempotencyKey: text }).catch(() => false));
  await publish('first');
  proxy.isSilent = true;
  await timesOut(client.publish(queue, 'written'), { reason: 'OUTCOME_UNKNOWN' });
  await timesOut(client.publish(queue, 'not written'), { code: 'DEADLINE_EXCEEDED', reason: '' });
  await timesOut(client.cancel(queue, 'name'), { code: 'DEADLINE_EXCEEDED' });
  proxy.isSilent = false;
  proxy.reset();
  await publish('last');
  assert.deepEqual(texts(await take(queue, 2)), ['first', 'last']);
});

test('replaces a connection whose handshake is never answered', async (t) => {
  const proxy = await proxyOf(t);
  const client = clientOf(t, { address: proxy.address, timeoutMs: 1_000 });
  const queue = await createQueue();
  proxy.isSilent = true;
  await assert.rejects(client.publish(queue, 'x'), { code: 'DEADLINE_EXCEEDED' });
  proxy.isSilent = false;
  await until(() => client.publish(queue, 'x').catch(() => false));
});

test('rejects calls after close, which may be called twice', async () => {
  const client = new Client();
  await Promise.all([client.close(), client.close(), client.run()]);
  await assert.rejects(client.publish('q', 'x'), /closed/);
  await assert.rejects(client.cancel('q', 'x'), /closed/);
  assert.throws(() => client.consume('q', () => {}), /closed/);
});

test('sends all messages of a script that neither waits nor closes, and lets it end', async (t) => {
  const queue = await createQueue();
  const child = program(
    t,
    `const client = new Client();
    for (let i = 0; i < 1000; i++) client.publish('${queue}', 'x').then(() => i === 999 && console.log('done'));`,
  );
  await once(child.stdout, 'data');
  const start = performance.now();
  assert.equal(await child.status, 0);
  assertResponseTime(start, 5_000);
  assert.equal(child.log, '');
  assert.equal(await depth(queue), 1_000);
});

test(
  'lets a script end whose broker never answers',
  { timeout: process.env.RESPONSE_TIMES ? 15_000 : 120_000 },
  async (t) => {
    const proxy = await proxyOf(t);
    proxy.isSilent = true;
    const source = `await new Client({ timeoutMs: 300 }).publish('q', 'x').catch((error) => console.log(error.code));`;
    const child = program(t, source, { VEZ_ADDR: proxy.address });
    assert.equal(await child.status, 0);
    assert.equal(child.out, 'DEADLINE_EXCEEDED\n');
  },
);

test('leaves a failure that nobody awaits to Node.js, which reports it', async (t) => {
  const child = program(t, `const client = new Client(); client.publish('missing', 'x'); await client.close();`);
  assert.equal(await child.status, 1);
  assert.match(child.log, /QUEUE_NOT_FOUND/);
});

test('warns if the process exits with unconfirmed messages', async (t) => {
  const child = program(t, `new Client().publishAll(Array(2).fill(new Message('q', 'x'))); process.exit();`);
  await child.status;
  assert.match(child.log, /2 published .* may be lost/);
});

test('ignores proxy and TLS variables for a plain loopback address', async (t) => {
  const queue = await createQueue();
  const proxy = `http://127.0.0.1:${CLOSED_PORT}`;
  const { port } = new URL(process.env.VEZ_ADDR);
  const child = program(
    t,
    `for (const host of ['localhost', '127.0.0.1'])
      await new Client({ address: 'http://' + host + ':${port}', timeoutMs: 10000 }).publish('${queue}', 'x');`,
    { http_proxy: proxy, https_proxy: proxy, grpc_proxy: proxy, no_proxy: '', VEZ_TLS_CA_CERT: 'missing.pem' },
  );
  assert.equal(await child.status, 0, child.log);
});

test('warns through the logger of the application', (t) => {
  const [log, warnings] = [logOf(t), []];
  clientOf(t, { address: 'http://broker.example', apiKey: 'secret', logger: { warn: (text) => warnings.push(text) } });
  assert.deepEqual([warnings.length, log()], [1, '']);
});

test('warns about an API key that leaves the machine in clear text', (t) => {
  const log = logOf(t);
  for (const address of ['http://localhost', '127.0.0.2:1', 'http://[::1]:1', 'https://broker.example']) {
    clientOf(t, { address, apiKey: 'secret' });
  }
  clientOf(t, { address: 'http://broker.example', apiKey: '' });
  assert.equal(log(), '');
  clientOf(t, { address: 'http://localhost,127.0.0.1.example', apiKey: 'secret' });
  assert.match(log(), /^(?!.*secret).*clear text.*$/);
});

test('says why a call waits', async (t) => {
  const [port, warnings] = [CLOSED_PORT, []];
  const logger = { warn: (text) => warnings.push(text) };
  const client = clientOf(t, { address: `127.0.0.1:${port}`, timeoutMs: 4_000, logger });
  await Promise.all([assert.rejects(client.declareQueue('orders')), assert.rejects(client.publish('orders', ''))]);
  assert.equal(warnings.length, 2);
  assert.match(warnings[0], new RegExp(`No broker is available.*:${port}\\D{0,2}$`));
});

test('rejects an address with cells', () => {
  for (const address of ['a=https://a1:5555,a2:5555', 'a1;b1']) {
    assert.throws(() => new Client({ address }), /^TypeError: address: cells are no longer supported: list the nodes/);
  }
});

test('cancels messages without a tenant as those of the tenant default', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue()];
  await client.publish(queue, 'x');
  await client.publish(queue, 'x', { tenant: 'acme' });
  assert.equal(await client.cancelAll(queue, 'default'), 1);
});

test('a rejected admin change has the reason of the broker', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue()];
  const { id } = await client.publish(queue, 'x');
  await assert.rejects(client.admin.stopJob({ queue, messageId: id }), { reason: 'LEASE_NOT_FOUND' });
});

test('an admin change fails over from a node that is down', async (t) => {
  const queue = await createQueue();
  const address = `${process.env.VEZ_ADDR},127.0.0.1:${CLOSED_PORT}`;
  // The first node is random.
  for (let i = 0; i < 10; i++) {
    assert.deepEqual(await clientOf(t, { address }).admin.purgeMessages({ queue }), { purged: 0 });
  }
});
