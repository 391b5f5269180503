// Chains, batches, results and progress: the mistakes that the conformance suite cannot make.

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Message } from 'vez-client';
import { createJob, run } from 'vez-client/testing';
import { fromJson } from '../lib/job.js';
import { clientOf, createQueue, depth, logOf, program, until } from './support/index.mjs';

const MESSAGE = new Message('q', 'x');

describe('a job', () => {
  it('is not taken for a promise', async () => {
    const job = createJob(MESSAGE);
    assert.equal(await job, job);
    assert.deepEqual(await Promise.all([job]), [job]);

    const { verdict, published } = await run(async (given) => {
      const awaited = await Promise.resolve(given);
      awaited.chain(new Message('mails', { order: 7 }, { lane: 'receipts' }));
      return awaited;
    }, MESSAGE);

    assert.equal(verdict, 'ack');
    assert.deepEqual(
      published.map((each) => [each.queue, each.lane, each.json()]),
      [['mails', 'receipts', { order: 7 }]],
    );
  });

  it('fails permanently if its next steps are invalid or too many', async () => {
    const batchOf = (rows) => (job) => job.batch(MESSAGE, (batch) => rows.forEach((row) => batch.publish(...row)));
    for (const [handler, text] of [
      [(job) => job.chain(new Message('q', 'x', { tenant: 'other' })), /tenant must be 'acme'/],
      [(job) => job.chain(new Message('q', 'x', { idempotencyKey: 'k' })), /idempotencyKey is not allowed/],
      [(job) => Array.from({ length: 1_025 }, () => job.chain(MESSAGE)), /at most 1024 messages/],
      [(job) => job.chain(() => assert.fail()), /not a callback/],
      [(job) => job.batch(MESSAGE), /second argument/],
      [(job) => job.chain('q', 'x'), /Message is required/],
      [(job) => job.batch(MESSAGE, () => {}, { timeoutMs: 60 }), /timeoutMs must be/],
      [batchOf(Array(1_024).fill([MESSAGE])), /the job for the next page/],
      [batchOf([['q', 'x', { tenant: 'other' }]]), /tenant must be 'acme'/],
      [batchOf([['q', 'x', { delay: 1 }]]), /Unknown property 'delay'/],
    ]) {
      const { verdict, error, published } = await run(handler, new Message('q', 'x', { tenant: 'acme' }));
      assert.deepEqual([verdict, published], ['permanent', []]);
      assert.match(error.message, text);
    }
  });

  it('fails with a text that names the mistake of its handler', async () => {
    for (const [handler, text] of [
      [(job) => job.chain(new Message('q', 'x', { uniqueKey: 'n', everyMs: 60 })), /everyMs must be at least 1000/],
      [
        (job) => job.chain(new Message('q', 'x', { uniqueKey: 'n', repeat: { every: 1_000 } })),
        /Unknown property 'repeat'/,
      ],
      [(job) => job.chain(new Message('q', 'x', { cron: '* * * * *' })), /uniqueKey is required for a schedule/],
      [(job) => void job.batch(MESSAGE, () => sleep(1).then(() => assert.fail('not awaited'))), /not awaited/],
      [(job) => job.chain(new Message('q', 'x', { keepMs: 60 })), /keepMs must be 0, or at least 1000 milliseconds/],
      [(job) => (job.result = 1), /returned by the handler/],
      [(job) => job.setProgress('x'.repeat(1_024)), /progress must be at most 1024 bytes/],
      [(job) => (job.progress = 1), /setProgress/],
    ]) {
      const { verdict, error, published } = await run(handler, new Message('q', 'x', { tenant: 'acme' }));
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
      job.chain(new Message('before', 'x'));
      await assert.rejects(job.batch(new Message('mails', 'x'), fill), /incomplete/);
      assert.throws(() => kept.publish('rows', 'late'), /not open/);
      job.batch(new Message('summaries', 'x'), (batch) => sleep(1).then(() => batch.publish('pages', 'x'))); // Without await.
    }, MESSAGE);

    assert.deepEqual([verdict, published.map(({ queue }) => queue)], ['ack', ['before', 'summaries', 'pages']]);
  });

  it('passes its lane on, unless a message sets a lane or none', async () => {
    const handler = (job) => [undefined, 'own', ''].forEach((lane) => job.chain(new Message('q', 'x', { lane })));
    const { published } = await run(handler, new Message('q', 'x', { lane: 'import' }));
    assert.deepEqual(
      published.map(({ lane }) => lane),
      ['import', 'own', undefined],
    );
  });

  it('logs only that its messages were not published if it is cancelled', async (t) => {
    const [log, client, queue] = [logOf(t), clientOf(t), await createQueue()];
    const published = await client.publish(queue, 'x', { handle: true });
    client.consume(queue, async (job) => {
      job.chain(new Message(queue, 'next'));
      await client.cancel(published);
      await until(() => job.stopReason);
    });
    await until(log);
    assert.match(log(), new RegExp(`^.*${published.id} was cancelled.*not published$`));
    assert.equal(await depth(queue), 0);
  });

  it('becomes a dead letter if its message conflicts, even during a shutdown', async (t) => {
    logOf(t);
    const [client, queue] = [clientOf(t, { shutdownTimeoutMs: 0 }), await createQueue()];
    const held = new Message(await createQueue(), 'x', { uniqueKey: 'k' });
    await client.publishAll([held, new Message(queue, 'x')]);
    const consumer = client.consume(queue, async (job) => {
      job.chain(held);
      consumer.stop();
      await until(() => job.stopReason);
    });
    await consumer.ended;
    assert.equal(await depth(queue), 0);
    await until(async () => (await depth(`${queue}.dlq`)) === 1);
  });

  it('rejects a message after its handler has ended', async () => {
    let late;
    await run((job) => void (late = sleep(1).then(() => job.chain(MESSAGE))), MESSAGE);
    await assert.rejects(late, /Is an await missing/);
  });

  it('has a result that is only checked if it is kept', async () => {
    assert.equal((await run(() => new Map(), MESSAGE)).verdict, 'ack');
    assert.equal((await run(() => Buffer.from('x'), new Message('q', 'x', { keepMs: 1_000 }))).verdict, 'permanent');
    assert.deepEqual(
      (await run(() => [1, 2].map(async (each) => -each), new Message('q', 'x', { keepMs: 1_000 }))).result,
      [-1, -2],
    );
  });

  it('has a result whose numbers are never rounded', () => {
    assert.deepEqual(fromJson(Buffer.from('{"id":9223372036854775809}')), { id: 9223372036854775809n });
    const decimal = Buffer.from('0.12345678901234567890123');
    assert.equal(fromJson(decimal), decimal);
  });

  it('continues at its checkpoint, and reads its counts', async () => {
    const state = { progress: { page: 2 }, counts: { failed: 1 } };
    assert.equal(
      (await run((job) => job.setProgress(job.progress.page + job.counts.failed), MESSAGE, state)).progress,
      3,
    );
  });
});

describe('a batch', () => {
  it('waits for the promises that its function returns, and is not open afterwards', async (t) => {
    const [client, queue] = [clientOf(t), await createQueue()];
    let kept;

    const published = await client.batch(new Message(queue, 'follow-up'), (batch) => {
      kept = batch;
      return Array.from({ length: 3_000 }, () => sleep(1).then(() => batch.publish(queue, 'member')));
    });

    const { isClosed, counts } = await client.lookup(published);
    assert.deepEqual([isClosed, counts.unfinished], [true, 3_000]);
    assert.throws(() => kept.publish(queue, 'late'), /not open/);
  });

  it('waits for room in the backlog for longer than the timeout, and keeps its order', async (t) => {
    logOf(t);
    const [client, queue] = [
      clientOf(t, { timeoutMs: 3_000 }),
      await createQueue({ perTenant: { backlog: 10, rate: 25, burst: 5 } }),
    ];
    const [rows, seen] = [[...Array(110).keys()], []];
    client.consume(queue, (job) => seen.push(job.counts?.allSucceeded ?? job.json()));

    await client.batch(new Message(queue, 'x', { tenant: 'acme' }), (batch) =>
      rows.map((row) => batch.publish(queue, row)),
    );

    await until(() => seen.length > rows.length);
    assert.deepEqual(seen, [...rows, true]);
  });

  it('is cancelled if the backlog stays full, and delays no other tenant', async (t) => {
    const log = logOf(t);
    const [client, queue] = [clientOf(t, { timeoutMs: 3_000 }), await createQueue({ perTenant: { backlog: 2 } })];
    const followUp = new Message(queue, 'x', { tenant: 'acme', uniqueKey: 'k' });
    const ended = client.batch(followUp, (batch) => [1, 2, 3].map((row) => batch.publish(queue, row)));
    const state = async () => (await client.lookup(queue, 'k', { tenant: 'acme' })).state;

    await until(() => log().includes('stalled'));
    await client.publish(queue, 'x', { tenant: 'zenith' });
    assert.equal(await state(), 'WAITING_FOR_BATCH');

    await assert.rejects(ended, { reason: 'TENANT_BACKLOG_FULL' });
    assert.equal(await state(), 'UNKNOWN');
  });

  it('leaves the existing batch alone if it is skipped, and fails if it is cancelled', async (t) => {
    const [client, queue] = [clientOf(t), await createQueue()];
    const followUp = new Message(queue, 'x', { uniqueKey: 'k', onConflict: 'skip' });
    const ended = client.batch(followUp, async (first) => {
      assert.equal((await client.batch(followUp, (batch) => batch.publish(queue, 'x'))).status, 'skipped');
      await assert.rejects(
        client.batch(followUp, () => assert.fail('broken')),
        /broken/,
      );
      const { state, isClosed, counts } = await client.lookup(first);
      assert.deepEqual([state, isClosed, counts.unfinished], ['WAITING_FOR_BATCH', false, 0]);
      await client.cancel(first);
    });
    await assert.rejects(ended, { reason: 'BATCH_CLOSED' });
  });

  it('publishes nothing without its function', async (t) => {
    const [client, queue] = [clientOf(t), await createQueue()];
    await assert.rejects(client.batch(new Message(queue, 'follow-up', { uniqueKey: 'n' })), /second argument/);
    assert.equal((await client.lookup(queue, 'n')).state, 'UNKNOWN');
  });
});

it('warns if run() has no consumer', async (t) => {
  const child = program(t, 'await new Client().run()');
  await until(() => child.log.includes('run() was called before consume()'));
});

describe('jitter', () => {
  it('reaches published and declared schedules', async (t) => {
    const [client, queue, jitterMs] = [clientOf(t), await createQueue(), 1_800_000];
    await client.publish(queue, 'x', { uniqueKey: 'published', cron: '0 9 L * *', jitterMs });
    await client.declareSchedules(queue, [
      new Message(queue, 'x', { uniqueKey: 'declared', everyMs: jitterMs, jitterMs }),
    ]);
    for (const key of ['published', 'declared']) {
      assert.equal((await client.lookup(queue, key)).jitterMs, jitterMs);
    }
  });

  it('requires a schedule, and is at most a day and at most the interval', () => {
    for (const options of [
      { jitterMs: 1_000 },
      { everyMs: 1_000, jitterMs: 1_001 },
      { cron: '0 9 * * *', jitterMs: 86_400_001 },
    ]) {
      assert.throws(() => createJob(new Message('q', 'x', { uniqueKey: 'n', ...options })), /jitterMs (is only|must)/);
    }
  });
});
