// Chains, batches, results and progress: the mistakes that the conformance suite cannot make.

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Message } from 'vez-client';
import { createJob, run } from 'vez-client/testing';
import { clientOf, createQueue, depth, drained, logOf, program, until } from './support/index.mjs';

describe('a job', () => {
  it('is not taken for a promise', async () => {
    const job = createJob('x');
    assert.equal(await job, job);
    assert.deepEqual(await Promise.all([job]), [job]);

    const { verdict, published } = await run(async (given) => {
      const awaited = await Promise.resolve(given);
      awaited.then('mails', { order: 7 }, { lane: 'receipts' });
      return awaited;
    }, 'x');

    assert.equal(verdict, 'ack');
    assert.deepEqual(
      published.map((each) => [each.queue, each.lane, each.json()]),
      [['mails', 'receipts', { order: 7 }]],
    );
  });

  it('fails with a text that names the mistake of its handler', async () => {
    for (const [handler, text] of [
      [(job) => job.then('q', 'x', { tenant: 'other' }), /tenant must be 'acme'/],
      [(job) => job.then('q', 'x', { idempotencyKey: 'k' }), /idempotencyKey is not allowed/],
      [(job) => job.then('q', 'x', { name: 'n', everyMs: 60 }), /everyMs must be at least 1000/],
      [(job) => job.then('q', 'x', { name: 'n', repeat: { every: 1_000 } }), /Unknown property 'repeat'/],
      [(job) => job.then('q', 'x', { cron: '* * * * *' }), /name is required for a schedule/],
      [(job) => Array.from({ length: 1_025 }, () => job.then('q', 'x')), /at most 1024 messages/],
      [(job) => job.then(() => assert.fail()), /not a callback/],
      [(job) => job.batch('q', 'x'), /fourth argument/],
      [(job) => void job.batch('q', 'x', {}, () => sleep(1).then(() => assert.fail('not awaited'))), /not awaited/],
      [(job) => job.then('q', 'x', { keepMs: 60 }), /keepMs must be 0, or at least 1000 milliseconds/],
      [(job) => (job.result = 1), /returned by the handler/],
      [(job) => job.setProgress('x'.repeat(1_024)), /progress must be at most 1024 bytes/],
      [(job) => (job.progress = 1), /setProgress/],
    ]) {
      const { verdict, error, published } = await run(handler, 'x', { tenant: 'acme' });
      assert.deepEqual([verdict, published], ['retry', []]);
      assert.match(error.message, text);
    }
  });

  it('publishes nothing of a batch whose function has failed, also if the handler catches the error', async () => {
    let kept;
    const fill = async (batch) => {
      (kept = batch).publish('rows', 'first');
      await sleep(1);
      throw new Error('incomplete');
    };

    const { verdict, published } = await run(async (job) => {
      job.then('before', 'x');
      await assert.rejects(job.batch('mails', 'x', {}, fill), /incomplete/);
      assert.throws(() => kept.publish('rows', 'late'), /not open/);
      job.batch('summaries', 'x', {}, (batch) => sleep(1).then(() => batch.publish('pages', 'x'))); // Without await.
    }, 'x');

    assert.deepEqual([verdict, published.map(({ queue }) => queue)], ['ack', ['before', 'summaries', 'pages']]);
  });

  it('rejects a message after its handler has ended', async () => {
    let late;
    await run((job) => void (late = sleep(1).then(() => job.then('q', 'x'))), 'x');
    await assert.rejects(late, /Is an await missing/);
  });

  it('has a result that is only checked if it is kept', async () => {
    assert.equal((await run(() => new Map(), 'x')).verdict, 'ack');
    assert.equal((await run(() => Buffer.from('x'), 'x', { keepMs: 1_000 })).verdict, 'permanent');
    assert.deepEqual((await run(() => [1, 2].map(async (each) => -each), 'x', { keepMs: 1_000 })).result, [-1, -2]);
  });

  it('continues at its checkpoint, and reads its counts', async () => {
    const state = { progress: { page: 2 }, counts: { failed: 1 } };
    assert.equal((await run((job) => job.setProgress(job.progress.page + job.counts.failed), 'x', state)).progress, 3);
  });

  it('publishes its messages once if its ack comes too late', async (t) => {
    logOf(t);
    const [queue, next] = [await createQueue({ visibilityTimeoutMs: 1_000, maxRetryDelayMs: 0 }), await createQueue()];
    const client = clientOf(t);
    const { name } = await client.publish(queue, 'x', { keepMs: 60_000 });
    let runs = 0;
    const handler = async (job) => {
      job.then(next, 'x');
      // Only the first lease may expire. After a second expiry, the broker refuses both acks, and the job runs again.
      await client.declareQueue(queue, { visibilityTimeoutMs: 300_000, maxRetryDelayMs: 0 });
      await sleep(50); // Lets the worker ask for a second message, so that the broker can deliver this one again.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, runs++ === 0 ? 3_000 : 0);
      return 'done';
    };

    client.consume(queue, handler, { concurrency: 2 });

    assert.equal((await client.lookup(queue, name, { waitMs: 60_000 })).result, 'done');
    await drained(queue);
    assert.deepEqual({ runs, published: await depth(next) }, { runs: 1, published: 1 });
  });
});

describe('a batch', () => {
  it('waits for the promises that its function returns, and is not open afterwards', async (t) => {
    const [client, queue] = [clientOf(t), await createQueue()];
    let kept;

    const { name } = await client.batch(queue, 'follow-up', {}, (batch) => {
      kept = batch;
      return Array.from({ length: 3_000 }, () => sleep(1).then(() => batch.publish(queue, 'member')));
    });

    const { isClosed, counts } = await client.lookup(queue, name);
    assert.deepEqual([isClosed, counts.unfinished], [true, 3_000]);
    assert.throws(() => kept.publish(queue, 'late'), /not open/);
  });

  it('publishes nothing without its function', async (t) => {
    const [client, queue] = [clientOf(t), await createQueue()];
    await assert.rejects(client.batch(queue, 'follow-up', { name: 'n' }), /fourth argument/);
    assert.equal((await client.lookup(queue, 'n')).state, 'UNKNOWN');
  });
});

it('shares a name or an idempotency key only among different tenants', async (t) => {
  const [client, queue] = [clientOf(t), await createQueue()];
  for (const field of ['name', 'idempotencyKey']) {
    await assert.rejects(
      client.publishAll(queue, [1, 2], { [field]: 'row' }),
      new RegExp(`${field} must be unique within a tenant`),
    );
  }
  await client.publishAll(queue, [new Message(1, { tenant: 'acme' }), 2], { name: 'row' });
  assert.equal(await depth(queue), 2);
});

it('warns if run() has no consumer', async (t) => {
  const child = program(t, 'await new Client().run()');
  await until(() => child.log.includes('run() was called before consume()'));
});
