import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { Message, Pause, Permanent, RetryAfter, Snooze } from 'vez-client';
import * as testing from 'vez-client/testing';
import { PrefetchWindow } from '../lib/prefetch.js';
import {
  CLOSED_PORT,
  clientOf,
  createQueue,
  depth,
  drained,
  logOf,
  messagesOf,
  program,
  proxyOf,
  take,
  until,
} from './support/index.mjs';

/** Runs each handler for one message in the same worker. Returns the errors of the failed ones by name. */
const failuresOf = async (t, handlers) => {
  const client = clientOf(t);
  const queue = await createQueue({ maxAttempts: 1 });
  await client.publishAll(messagesOf(queue, Object.keys(handlers)));
  client.consume(queue, (job) => handlers[job.payload](job));
  await drained(queue);
  const letters = await take(`${queue}.dlq`, await depth(`${queue}.dlq`));
  return Object.fromEntries(letters.map(({ payload, headers }) => [payload, headers['vez-failure']]));
};

test('fails only the job, whatever its handler throws', async (t) => {
  const log = logOf(t);
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  const thrown = {
    surrogate: new Error('Ann \ud83d'),
    splitPair: `x${'😀'.repeat(5_000)}`,
    huge: new Error('€'.repeat(3_500_000)),
    undefined: undefined,
    null: null,
    empty: '',
    symbol: Symbol('s'),
    bare: Object.create(null),
    object: { status: 503 },
    getter: Object.defineProperty(new Error(), 'message', { get: () => assert.fail() }),
    proxy,
  };
  const handlers = Object.entries(thrown).map(([name, value]) => [name, () => Promise.reject(value)]);
  const failures = await failuresOf(t, { ...Object.fromEntries(handlers), fine: () => {} });
  assert.deepEqual(Object.keys(failures), Object.keys(thrown));
  assert.match(failures.surrogate, /Ann \ufffd/);
  assert.match(failures.object, /status: 503/);
  assert.ok(log().length < 20_000);
});

test('acks no job whose handler has not done it', async (t) => {
  logOf(t);
  const handlers = {
    function: () => () => {},
    generator: () => (function* () {})(),
    asyncGenerator: async () => (async function* () {})(),
    error: () => new Error('returned'),
    bullMq: (job) => JSON.stringify(job.data),
    bullMqName: (job) => job.name === 'send-mail',
    promises: () => [sleep(1), sleep(20).then(() => assert.fail())],
    nested: () => [[sleep(20).then(() => assert.fail())]],
    child: () => spawn(process.execPath, ['--version']),
    pipe: () => new PassThrough().pipe(new PassThrough()),
    timer: () => setTimeout(() => {}, 20),
    thenable: () => ({ then: (resolve, reject) => setTimeout(reject, 20) }),
  };
  const failures = await failuresOf(t, { ...handlers, values: () => [1, null], false: () => false });
  assert.deepEqual(Object.keys(failures), Object.keys(handlers));
});

test('treats an invalid verdict as an ordinary failure', async (t) => {
  const log = logOf(t);
  const handlers = {
    noUnit: () => Promise.reject(new RetryAfter(60)),
    unknownLimit: () => Promise.reject(new Pause({ seconds: 1 }, 'unknown')),
    invalidLimit: () => Promise.reject(new Pause({ seconds: 1 }, '\ud83d')),
    tooLong: () => Promise.reject(new RetryAfter({ days: 1e20 })),
  };
  const failures = await failuresOf(t, handlers);
  assert.deepEqual(Object.keys(failures), Object.keys(handlers));
  assert.match(failures.noUnit, /with a unit.*not 60/);
  assert.match(log(), /is invalid[^]*7 days/);
});

test('stores the causes of an error', async (t) => {
  logOf(t);
  const refused = new Error('refused');
  const cyclic = new Error('first');
  cyclic.cause = new Error('second', { cause: cyclic });
  const thrown = {
    fetch: new TypeError('fetch failed', { cause: new AggregateError([refused, 'timed out']) }),
    verdict: new RetryAfter({ seconds: 1 }, { cause: refused }),
    wrapped: new Permanent(new Error('outer', { cause: refused })),
    cyclic,
    long: new Error('x'.repeat(5_000), { cause: refused }),
  };
  const handlers = Object.entries(thrown).map(([name, value]) => [name, () => Promise.reject(value)]);
  assert.deepEqual(await failuresOf(t, Object.fromEntries(handlers)), {
    fetch: 'TypeError: fetch failed; caused by AggregateError; caused by Error: refused; caused by timed out',
    verdict: 'RetryAfter: retry after 1000 ms; caused by Error: refused',
    wrapped: 'Permanent: Error: outer; caused by Error: refused',
    cyclic: 'Error: first; caused by Error: second',
    long: `Error: ${'x'.repeat(493)}; caused by Error: refused`,
  });
});

/** Source code that lets a program advance its monotonic clock by raising `skippedMs`. */
const ADJUSTABLE_CLOCK = `
  const now = performance.now.bind(performance);
  let skippedMs = 0;
  Object.defineProperty(performance, 'now', { value: () => now() + skippedMs });
`;

test('serves other tenants while handlers hang, and exits when four do', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue({ timeoutMs: 1, visibilityTimeoutMs: 3_600_000 })];
  await client.publishAll(messagesOf(queue, Array(4).fill('hangs'), { tenant: 'acme' }));
  await client.publish(queue, 'returns', { tenant: 'zenith' });
  const worker = program(
    t,
    `${ADJUSTABLE_CLOCK}
    const client = new Client({ onOutcome: (job, { kind, error }) => console.log(job.tenant, kind, error?.name) });
    client.consume('${queue}', (job) => job.tenant === 'zenith' || new Promise(() => {
      job.stop.onabort = () => (skippedMs += 5_000);
    }));
    await client.run().catch(({ code, reason }) => console.log(code, reason));
    try { client.health(); } catch ({ reason }) { console.log(reason); }`,
  );
  assert.equal(await worker.status, 1, worker.log);
  const hang = 'acme retrying TimeoutError\n';
  assert.equal(
    worker.out,
    `${hang}zenith succeeded undefined\n${hang.repeat(3)}ABORTED HANDLERS_HUNG\nHANDLERS_HUNG\n`,
  );
});

test('exits although a hung handler blocks the thread pool of libuv', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue({ timeoutMs: 1, visibilityTimeoutMs: 3_600_000 })];
  const folder = mkdtempSync(join(tmpdir(), 'vez-'));
  t.after(() => rmSync(folder, { recursive: true }));
  execFileSync('mkfifo', [join(folder, 'pipe')]);
  await client.publishAll(messagesOf(queue, Array(4).fill(join(folder, 'pipe'))));
  const worker = program(
    t,
    `import { open } from 'node:fs/promises';
    ${ADJUSTABLE_CLOCK}
    const client = new Client();
    client.consume('${queue}', (job) => {
      job.stop.onabort = () => (skippedMs += 5_000);
      return open(job.payload); // Waits for a writer.
    });
    await client.run().catch(() => {});`,
  );
  await worker.status;
  assert.equal(worker.signalCode, 'SIGKILL', worker.log);
});

test('touches the heartbeat file while it is healthy, even without a broker', async (t) => {
  logOf(t);
  const folder = mkdtempSync(join(tmpdir(), 'vez-'));
  t.after(() => rmSync(folder, { recursive: true }));
  t.after(() => delete process.env.VEZ_HEARTBEAT_FILE);
  const intervals = t.mock.method(globalThis, 'setInterval');
  const client = clientOf(t, { address: `127.0.0.1:${CLOSED_PORT}` });
  process.env.VEZ_HEARTBEAT_FILE = join(folder, 'missing', 'file');
  assert.throws(() => client.consume('q', () => {}), /VEZ_HEARTBEAT_FILE/);

  const file = (process.env.VEZ_HEARTBEAT_FILE = join(folder, 'file'));
  client.consume('q', () => {});
  const [beat, tick] = intervals.mock.calls.map(({ arguments: [callback, , ...args] }) => callback.bind(null, ...args));
  rmSync(file);
  const later = performance.now() + 30_001;
  t.mock.method(performance, 'now', () => later);
  beat();
  assert.throws(() => client.health(), { code: 'ABORTED', reason: 'WORKER_STALLED' });
  assert.ok(!existsSync(file));
  tick();
  beat();
  assert.ok(existsSync(file));
});

test('starts each job with the context of consume, whatever other jobs do to theirs', async (t) => {
  const [storage, seen, queue] = [new AsyncLocalStorage(), new Set(), await createQueue()];
  const client = clientOf(t, { onOutcome: (job) => seen.add(storage.getStore() === job.id ? 'own' : 'foreign') });
  await client.publishAll(messagesOf(queue, Array(1_000).fill(''))); // Enough for starts without a report.
  const handler = (job) => {
    seen.add(storage.getStore());
    storage.enterWith(job.id);
  };
  storage.run('consume', () => client.consume(queue, handler, { concurrency: 2 }));
  await drained(queue);
  assert.deepEqual([...seen], ['consume', 'own']);
});

test('does not prefetch in a drain, and fails it if an assertion fails or a job is declined', async (t) => {
  logOf(t);
  const { client, drain } = await testing.broker(t);
  await client.declareQueue('q', { maxAttempts: 1 });
  await client.publishAll(messagesOf('q', ['error', 'assertion']));
  const size = t.mock.method(PrefetchWindow.prototype, 'size');
  const handle = (job) => (`${job.payload}` === 'error' ? Promise.reject(new Error()) : assert.fail('in the handler'));
  await assert.rejects(drain('q', handle), /in the handler/);
  await client.publish('q', 'text');
  await assert.rejects(
    drain('q', (job) => job.json()),
    /declined the job: invalid payload/,
  );
  assert.equal(size.mock.callCount(), 0);
});

test('drains with a mocked fetch, explains stopped timers, and closes its broker after a test of Vitest', async (t) => {
  await assert.rejects(
    testing.broker(() => {}),
    /as in Jest/,
  );
  let onFinished;
  const { client, drain } = await testing.broker({ onTestFinished: (cleanUp) => (onFinished = cleanUp) });
  t.mock.method(globalThis, 'fetch', async () => new Response('{}'));
  await client.declareQueue('q');
  await client.publishAll(messagesOf('q', ['first', 'second']));
  assert.equal(await drain('q', () => sleep(50)), 2);

  const stopped = t.mock.method(globalThis, 'setImmediate', () => {});
  const drainedInVain = drain('q', () => {});
  stopped.mock.restore();
  await assert.rejects(drainedInVain, /fake timers stand still/);

  await onFinished();
  await assert.rejects(client.publish('q', 'x'), /closed/);
});

test('releases a job that is stopped by the shutdown, whatever its verdict', async (t) => {
  logOf(t);
  const client = clientOf(t, { shutdownTimeoutMs: 0 });
  const queue = await createQueue();
  await client.publish(queue, 'x');
  const job = await new Promise((started) =>
    client.consume(queue, async (each) => {
      started(each);
      await sleep(60_000, undefined, { signal: each.stop }).catch(() => Promise.reject(new Permanent()));
    }),
  );
  await client.close();
  const [again] = await take(queue, 1);
  assert.deepEqual([job.stopReason, again.attempts], ['shutdown', 0]);
});

test('keeps the stop signal, the progress and the methods in a copy of a job', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  await client.publish(queue, { n: 1 });
  const [job, copy] = await new Promise((started) =>
    client.consume(queue, (each) => {
      each.setProgress(50);
      started([each, { ...each }]);
    }),
  );
  assert.equal(copy.stop, job.stop);
  assert.deepEqual([copy.stop.aborted, copy.progress, copy.json()], [false, 50, { n: 1 }]);
});

test('acks a finished job whose handler has damaged it, and logs an invalid report', async (t) => {
  const log = logOf(t);
  const reports = [null, new Map(), { a: NaN }, { a: -1 }, { a: '1' }, { a: 1e10 }, { '\ud83d': 1 }];
  reports.push({ '': 1 }, { ['k'.repeat(100_000)]: 1 });
  const handlers = reports.map((used) => (job) => Object.assign(job, { used, id: null }));
  assert.deepEqual(await failuresOf(t, { ...handlers, fraction: (job) => (job.used.a = 0.5) }), {});
  assert.equal(log().match(/was not reported.*job\.used/g).length, reports.length);
});

test('settles more jobs at once than fit into one request', async (t) => {
  logOf(t);
  const client = clientOf(t);
  const queue = await createQueue({ maxAttempts: 1 });
  await client.publishAll(messagesOf(queue, Array(200).fill('x')));
  let started = 0;
  const together = until(() => started === 200).then(() => Promise.reject('€'.repeat(1_000)));
  client.consume(queue, () => (started++, together), { concurrency: 200 });
  await drained(queue);
  assert.ok((await take(`${queue}.dlq`, 200)).every(({ headers }) => headers['vez-failure'].includes('€')));
});

test('logs why the broker has rejected a worker, and rejects run', async (t) => {
  const log = logOf(t);
  const server = new grpc.Server(); // Without any service.
  t.after(() => server.forceShutdown());
  const port = await promisify(server.bindAsync).call(server, '127.0.0.1:0', grpc.ServerCredentials.createInsecure());
  const client = clientOf(t, { address: `127.0.0.1:${port}` });
  const consumer = client.consume('orders', () => {});
  await assert.rejects(consumer.ended, { code: 'UNIMPLEMENTED' });
  assert.match(log(), /the worker stopped/);
  await assert.rejects(client.run(), { code: 'UNIMPLEMENTED' });
  assert.throws(() => client.health(), { code: 'UNIMPLEMENTED' });
});

for (const stop of ['stop', 'close']) {
  test(`acks the job of a handler that awaits ${stop}`, async (t) => {
    const log = logOf(t);
    const client = clientOf(t);
    const queue = await createQueue();
    await client.publishAll(messagesOf(queue, ['first', 'second']));
    const consumer = client.consume(queue, () => (stop === 'stop' ? consumer.stop() : client.close()));
    await client.run();
    await consumer.stop();
    assert.equal(log(), '');
    assert.equal(await depth(queue), 1);
  });
}

test('keeps running if one of two consumers stops', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  const [first] = [client.consume(queue, () => {}), client.consume(queue, () => {})];
  const running = client.run();
  await first.stop();
  await client.publish(queue, 'x');
  await drained(queue);
  await client.close();
  await running;
});

test('releases messages that arrive during the shutdown', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue();
  await client.publish(queue, 'running');
  let finish;
  await new Promise((started) => {
    client
      .consume(queue, () => new Promise((resolve) => started((finish = resolve))), { concurrency: 3 })
      .ended.then(started);
  });
  const closed = client.close();
  await clientOf(t).publish(queue, 'late');
  const [job] = await take(queue, 1);
  finish();
  await closed;
  assert.deepEqual([job.payload.toString(), job.attempts, await depth(queue)], ['late', 0, 0]);
});

test('releases a job that ignores the shutdown, and ends the process', async (t) => {
  const queue = await createQueue();
  const { id } = await clientOf(t).publish(queue, 'x');
  const worker = program(
    t,
    `const client = new Client({ shutdownTimeoutMs: 200 });
    client.consume('${queue}', () => new Promise(() => { console.log('started'); setInterval(() => {}, 1000); }));
    await client.run();
    console.log('stopped');`,
  );
  await until(() => worker.out.includes('started'));
  worker.kill('SIGTERM');
  await until(() => worker.out.includes('stopped'));
  assert.equal(await worker.status, 1);
  assert.match(worker.log, new RegExp(`${id} ignores the stop signal`));
  const [job] = await take(queue, 1);
  assert.equal(job.attempts, 0);
});

/** Starts a worker whose job ends with the first input. It prints each signal after the client has seen it. */
const signalledWorker = async (t, queue) => {
  const worker = program(
    t,
    `const client = new Client();
    client.consume('${queue}', async () => {
      console.log('started');
      for await (const line of process.stdin) break;
    });
    const running = client.run();
    for (const name of ['SIGTERM', 'SIGINT']) process.once(name, () => setImmediate(console.log, name));
    await running;`,
  );
  await until(() => worker.out.includes('started'));
  return worker;
};

test('finishes its job if SIGTERM arrives twice', async (t) => {
  const queue = await createQueue();
  await clientOf(t).publish(queue, 'x');
  const worker = await signalledWorker(t, queue);
  worker.kill('SIGTERM');
  await until(() => worker.out.includes('SIGTERM'));
  worker.kill('SIGTERM');
  worker.stdin.write('\n');
  assert.deepEqual([await worker.status, await depth(queue)], [0, 0]);
});

test('logs its job as abandoned if Ctrl-C is pressed again', async (t) => {
  const queue = await createQueue();
  const { id } = await clientOf(t).publish(queue, 'x');
  const worker = await signalledWorker(t, queue);
  await until(() => !worker.kill('SIGINT'));
  assert.equal(await worker.status, 130);
  assert.match(worker.log, new RegExp(`abandoned.*${id}`));
});

test('acks a job over a new connection if the old one broke while the event loop was blocked', async (t) => {
  const proxy = await proxyOf(t);
  const queue = await createQueue({ visibilityTimeoutMs: 300_000 });
  await clientOf(t).publish(queue, 'x');
  const worker = program(
    t,
    `import { execSync } from 'node:child_process';
    new Client().consume('${queue}', () => {
      console.log('started');
      execSync('read line', { stdio: 'inherit' });
    });`,
    { VEZ_ADDR: proxy.address },
  );
  await until(() => worker.out.includes('started'));
  proxy.reset();
  worker.stdin.write('\n');
  await drained(queue);
  assert.deepEqual([worker.out, worker.log], ['started\n', '']);
});

test('skips a job whose lease has expired while another handler blocked the event loop', async (t) => {
  const queue = await createQueue({ visibilityTimeoutMs: 1_000 });
  await clientOf(t).publishAll(messagesOf(queue, ['blocking', 'waiting']));
  const worker = program(
    t,
    `import { execSync } from 'node:child_process';
    const client = new Client();
    const handler = (job) => {
      console.log(job.payload.toString());
      execSync('read line', { stdio: 'inherit' });
    };
    client.consume('${queue}', handler, { concurrency: 2 });
    await client.run();`,
  );
  await until(() => worker.out.includes('blocking'));
  await take(queue, 2);
  worker.stdin.write('\n');
  await until(() => worker.log.includes('skipped message') || worker.out.includes('waiting'));
  assert.equal(worker.out, 'blocking\n');
});

test('takes a delay from the header Retry-After, or else leaves it to the backoff', async () => {
  const outcomeOf = (header) => testing.run(() => Promise.reject(RetryAfter.fromHeader(header)), new Message('q', {}));
  assert.equal((await outcomeOf('120')).durationMs, 120_000);
  const { durationMs } = await outcomeOf(new Date(Date.now() + 3_600_000).toUTCString());
  assert.ok(durationMs > 3_500_000 && durationMs <= 3_600_000);
  for (const header of [null, undefined, '', '-1', '1 GMT', 'soon 1', 'soon GMT', '9'.repeat(30)]) {
    assert.equal((await outcomeOf(header)).verdict, 'retry', header);
  }
});

test('takes the duration of any verdict with a unit, as a Date or as a header, but never as a bare number', async () => {
  for (const Verdict of [RetryAfter, Snooze, Pause]) {
    const durationOf = async (value) =>
      (await testing.run(() => Promise.reject(new Verdict(value)), new Message('q', {}))).durationMs;
    assert.equal(await durationOf({ minutes: 1, seconds: 1.5 }), 61_500);
    assert.equal(await durationOf('120'), 120_000);
    assert.equal(await durationOf(new Date(0)), 0);
    for (const value of [60, 0, null, true, {}, { second: 1 }, { seconds: '1' }, { seconds: NaN }, new Date(NaN)]) {
      assert.throws(() => new Verdict(value), TypeError);
    }
  }
});
