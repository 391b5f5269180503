import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client, Pause } from 'vez-client';
import * as testing from 'vez-client/testing';
import { Consumer } from '../lib/consumer.js';
import { Prefetch } from '../lib/prefetch.js';
import { clientOf, createQueue, depth, inFlight, logOf, messagesOf, until } from './support/index.mjs';

const BACKLOG = 3_000;
const PREFETCHED_MIN = 5;
const HOUR_MS = 3_600_000;

/**
 * Starts a worker that runs no-op jobs one at a time, and blocks in one of them as soon as it holds prefetched messages.
 * `before` and `after` are message IDs, and the blocked job is the last one before. From then on, jobs throw `error`.
 */
const blockedWorker = async (t, settings) => {
  const queue = await createQueue(settings);
  const worker = { queue, before: [], after: [], isBlocked: false };
  const resumed = new Promise((resolve) => (worker.resume = resolve));
  t.after(() => worker.resume());
  worker.client = clientOf(t, { shutdownTimeoutMs: HOUR_MS });
  await worker.client.publishAll(messagesOf(queue, Array(BACKLOG).fill(''), { tenant: 'acme' }));
  worker.consumer = worker.client.consume(queue, async (job) => {
    if (worker.isBlocked) {
      worker.after.push(job.id);
    } else if (worker.before.push(job.id) % 50 === 0 && (await inFlight(queue)) > 1 + PREFETCHED_MIN) {
      worker.isBlocked = true;
      await resumed;
    }
    if (worker.error) {
      throw worker.error;
    }
  });
  await until(() => worker.isBlocked);
  return worker;
};

/** Prefetched messages are not released because of their age. */
const stopTicks = (t) => t.mock.method(Prefetch.prototype, 'tick', () => {});

/** Runs all jobs but the blocked one in another worker, and returns them. */
const runOthers = async ({ queue }) => {
  const other = new Client();
  const jobs = [];
  other.consume(queue, (job) => void jobs.push(job), { concurrency: 10 });
  await until(async () => (await depth(queue)) <= 1).finally(() => other.close());
  return jobs;
};

const assertOthersRunOnce = async (worker) => {
  const attempts = (await runOthers(worker)).map((job) => job.attempts);
  assert.deepEqual(attempts, Array(BACKLOG - worker.before.length).fill(0));
};

test('prefetches recent work only if jobs are short', () => {
  const wanted = (jobMs, jobs, now = 0) => {
    const prefetch = new Prefetch();
    prefetch.answered(1);
    Array.from({ length: jobs }, () => prefetch.succeeded(jobMs, 0));
    return prefetch.wanted(now);
  };
  assert.deepEqual([wanted(9, 0), wanted(9, 1), wanted(9, 20), wanted(9, 1_000)], [0, 0, 19, 256]);
  assert.equal(wanted(11, 20), 0);
  assert.equal(wanted(9, 20, 11), 0);
});

test('repeats releases until the broker confirms them', async (t) => {
  const leaseId = Buffer.from('a');
  t.mock.method(Prefetch.prototype, 'remove').mock.mockImplementationOnce(() => [leaseId]);
  const answer = (fields) => ({ settled: [{ results: [], failures: [], ...fields }], deliveries: [], stopped: [] });
  const failed = answer({ failure: { code: 14, reason: 'OUTCOME_UNKNOWN' } });
  // The first stream breaks, and the second reaches no leader. Each answer waits for a further release.
  const streams = [[], [], [failed, answer({ results: ['SETTLE_STATUS_SETTLED'] })], []];
  const released = [];
  const open = () => {
    const leaseIds = [];
    const answers = streams[released.push(leaseIds) - 1] ?? [];
    let count = 0;
    return {
      send: ({ settle }) => leaseIds.push(...(settle?.releases ?? [])),
      receive: () => until(() => count === answers.length || count < leaseIds.length).then(() => answers[count++]),
      bytesMax: () => 0,
      end() {},
      cancel() {},
      error: { code: 'UNAVAILABLE' },
    };
  };
  const settings = { timeoutMs: HOUR_MS, shutdownTimeoutMs: 0, warn() {} };
  const consumer = new Consumer({ open, failOver() {} }, 'q', () => {}, { concurrency: 1 }, settings);
  t.after(() => consumer.shutDown());
  await until(() => released.length >= streams.length);
  assert.deepEqual(released.slice(0, streams.length), [[], [leaseId], [leaseId, leaseId], []]);
});

test('releases prefetched messages behind a slow job', async (t) => {
  await assertOthersRunOnce(await blockedWorker(t, { visibilityTimeoutMs: HOUR_MS }));
});

test('releases prefetched messages at the shutdown, without an attempt', async (t) => {
  stopTicks(t);
  const worker = await blockedWorker(t, { visibilityTimeoutMs: HOUR_MS });
  const stopped = worker.consumer.stop();
  await assertOthersRunOnce(worker);
  worker.resume();
  await stopped;
  assert.deepEqual(worker.after, []);
});

test('starts no prefetched job whose lease has expired', async (t) => {
  logOf(t);
  stopTicks(t);
  const worker = await blockedWorker(t, { visibilityTimeoutMs: 2_000 });
  const others = await runOthers(worker);
  const last = await worker.client.publish(worker.queue, '');
  worker.resume();
  await until(() => worker.after.includes(last.id));
  assert.ok(!others.some(({ id }) => worker.after.includes(id)));
});

test('releases prefetched messages that are cancelled', async (t) => {
  logOf(t);
  stopTicks(t);
  const worker = await blockedWorker(t);
  await worker.client.cancelAll(worker.queue, 'acme');
  await until(async () => (await inFlight(worker.queue)) === 1);
  const last = await worker.client.publish(worker.queue, '');
  worker.resume();
  await until(() => worker.after.length > 0);
  assert.deepEqual(worker.after, [last.id]);
});

test('releases prefetched messages after a pause', async (t) => {
  stopTicks(t);
  const worker = await blockedWorker(t);
  worker.error = new Pause({ minutes: 10 });
  worker.resume();
  await until(async () => (await inFlight(worker.queue)) === 0);
  assert.ok(worker.after.length < PREFETCHED_MIN, `${worker.after.length} jobs started after the pause`);
});

test('does not prefetch in a drain', async (t) => {
  const { client, drain } = await testing.broker(t);
  await client.declareQueue('q');
  await client.publishAll(messagesOf('q', Array(200).fill('')));
  const wanted = t.mock.method(Prefetch.prototype, 'wanted');
  assert.equal(await drain('q', () => {}), 200);
  assert.deepEqual(new Set(wanted.mock.calls.map(({ result }) => result)), new Set([0]));
});
