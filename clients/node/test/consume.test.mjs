import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { Message, Pause, Permanent, RetryAfter, Snooze } from 'vez-client';
import * as testing from 'vez-client/testing';
import {
  call,
  clientOf,
  createQueue,
  depth,
  drained,
  inFlight,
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

test('never acks a job that ignores its timeout, and keeps its slot', async (t) => {
  const log = logOf(t);
  const client = clientOf(t);
  const queue = await createQueue({ timeoutMs: 1, maxAttempts: 1 });
  const [{ id }] = await client.publishAll(messagesOf(queue, ['hangs', 'next']));
  let finish;
  const hanging = new Promise((resolve) => (finish = resolve));
  client.consume(queue, () => hanging);
  await until(async () => (await depth(`${queue}.dlq`)) === 1);
  assert.deepEqual([await depth(queue), await inFlight(queue)], [1, 0]);
  finish();
  await drained(queue);
  assert.match(log(), new RegExp(`${id} ignores the stop signal`));
});

test('acks a job that returns after its stop signal, and logs that', async (t) => {
  const log = logOf(t);
  const client = clientOf(t);
  const queue = await createQueue({ timeoutMs: 1, maxAttempts: 1 });
  const { id } = await client.publish(queue, 'x');
  client.consume(queue, (job) => until(() => job.stopReason));
  await drained(queue);
  assert.equal(await depth(`${queue}.dlq`), 0);
  assert.match(log(), new RegExp(`${id} returned after the stop signal \\(timeout`));
});

test('fails a drain if an assertion in its handler fails', async (t) => {
  logOf(t);
  const { client, drain } = await testing.broker(t);
  await client.declareQueue('q', { maxAttempts: 1 });
  await client.publishAll(messagesOf('q', ['error', 'assertion']));
  const handle = async (job) => (`${job.payload}` === 'error' ? job.json() : assert.fail('in the handler'));
  await assert.rejects(drain('q', handle), /in the handler/);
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

test('waits for a queue that does not exist yet, or any more', async (t) => {
  const log = logOf(t);
  const client = clientOf(t);
  const name = randomUUID();
  let jobs = 0;
  client.consume(name, () => jobs++);
  for (const round of [1, 2]) {
    await until(() => log().match(/does not exist/g)?.length === round);
    await client.publish(await createQueue({ name }), 'x');
    await drained(name);
    assert.equal(jobs, round);
    await call('fila.v1.FilaAdmin/DeleteQueue', { queue: name });
  }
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

test('finishes and acks a job if the connection breaks during the shutdown', async (t) => {
  const proxy = await proxyOf(t);
  const client = clientOf(t, { address: proxy.address });
  const queue = await createQueue();
  await client.publish(queue, 'x');
  await new Promise((resolve) => client.consume(queue, () => (resolve(), sleep(500))));
  const closed = client.close();
  proxy.reset();
  await closed;
  assert.equal(await depth(queue), 0);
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

/** Starts a worker whose job blocks the event loop until it gets input. */
const blockedWorker = async (t, queue, env, afterwards = '') => {
  const worker = program(
    t,
    `import { execSync } from 'node:child_process';
    const client = new Client();
    client.consume('${queue}', async () => {
      console.log('started');
      execSync('read line', { stdio: 'inherit' });
      ${afterwards}
    });
    await client.run();`,
    env,
  );
  await until(() => worker.out.includes('started'));
  return worker;
};

test('acks a job over a new connection if the old one broke while the event loop was blocked', async (t) => {
  const proxy = await proxyOf(t);
  const queue = await createQueue({ visibilityTimeoutMs: 300_000 });
  await clientOf(t).publish(queue, 'x');
  const worker = await blockedWorker(t, queue, { VEZ_ADDR: proxy.address });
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

test('keeps extending the lease of a job that is redelivered while it runs', async (t) => {
  const client = clientOf(t);
  const queue = await createQueue({ visibilityTimeoutMs: 1_000 });
  const published = await client.publish(queue, 'x', { handle: true });
  const worker = program(
    t,
    `import { execSync } from 'node:child_process';
    const handler = async () => {
      console.log('started');
      execSync('read line', { stdio: 'inherit' });
      await new Promise(() => {});
    };
    new Client().consume('${queue}', handler, { concurrency: 2 });`,
  );
  const runningAttempt = async () => {
    const { state, attempts } = await client.lookup(published);
    return state === 'RUNNING' ? attempts : undefined;
  };
  await until(async () => worker.out.includes('started') && (await runningAttempt()) > 0);
  worker.stdin.write('\n');
  let lease = {};
  await until(async () => {
    const askedAt = performance.now();
    const attempt = await runningAttempt();
    if (attempt === undefined || attempt !== lease.attempt) {
      lease = { attempt, seenAt: performance.now() };
    }
    return askedAt - lease.seenAt > 2_500; // One extension is not enough for this.
  });
  assert.equal(worker.out, 'started\n');
});

for (const [request, afterwards] of [
  ['ack', ''],
  ['extension', 'await new Promise(() => {})'],
]) {
  test(`logs a lost lease if the broker refuses the ${request}`, async (t) => {
    const proxy = await proxyOf(t);
    const queue = await createQueue({ visibilityTimeoutMs: 1_000 });
    const { id } = await clientOf(t).publish(queue, 'x');
    const worker = await blockedWorker(t, queue, { VEZ_ADDR: proxy.address }, afterwards);
    await take(queue, 1);
    assert.equal(await inFlight(queue), 0);
    proxy.reset();
    worker.stdin.write('\n');
    await until(() => worker.log.includes(`lost the lease of message ${id}`));
  });
}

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
