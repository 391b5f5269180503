// Several cells. The shared broker is the cell `a`.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { Client, Message } from 'vez-client';
import * as testing from 'vez-client/testing';
import { Cells } from '../lib/cells.js';
import { clientOf, logOf, until } from './support/index.mjs';

const VECTORS = JSON.parse(readFileSync(new URL('../../conformance/cells.json', import.meta.url)));
const PINS = 'pin:in-a=a;pin:in-b=b';

const cellsOf = (address, apiKey = '') => new Cells(address, apiKey, assert.fail, (addresses, key) => ({ key }));

describe('an address with cells', () => {
  it('routes as the test vectors say', () => {
    for (const { address, queue, tenant, cell } of VECTORS.routes) {
      const cells = cellsOf(address);
      assert.deepEqual([cells.of(queue, tenant).name, cells.of(queue, tenant).name], [cell, cell], address + tenant);
    }
    for (const address of VECTORS.invalid) {
      assert.throws(() => new Client({ address }), /^TypeError: (each entry of )?address must be /, address);
    }
  });

  it('takes one API key, or one for each cell', () => {
    const keysOf = (apiKey) => cellsOf('a=host;b=host', apiKey).all.map(({ key }) => key);
    assert.deepEqual(keysOf('s3cret=='), ['s3cret==', 's3cret==']);
    assert.deepEqual(keysOf('c=3; b = 2= ;a=1'), ['1', '2=']);
    assert.throws(() => keysOf('a=s3cret'), {
      message: 'apiKey must have exactly one b=KEY entry (separated by semicolons), but has 0',
    });
  });

  it('applies the option tls to the cells that use TLS, and requires one', () => {
    const tls = { ca: '-----BEGIN CERTIFICATE-----' };
    assert.doesNotThrow(() => new Client({ address: 'a=http://host;b=https://host', tls }));
    assert.throws(() => new Client({ address: 'a=http://host;b=http://host', tls }), /tls option is set/);
  });

  it('divides the concurrency among the cells for workers', () => {
    const parts = cellsOf('a=host;b=host;c=host;consume:c,a').divide(5);
    assert.deepEqual(
      parts.map(([{ name }]) => name),
      ['a', 'c'],
    );
    assert.deepEqual(parts.map(([, part]) => part).sort(), [2, 3]);
    const client = new Client({ address: 'a=host;b=host' });
    assert.throws(() => client.consume('q', () => {}, { concurrency: 1 }), /at least 2, one per cell/);
  });
});

describe('a client of two cells', () => {
  let second;
  before(async () => void (second = await testing.broker()));
  after(() => second.close());

  /** Returns a client and two queues, of which the first belongs to `a` and the second to `b`. */
  const setUp = async (t) => {
    const [queue, other] = [randomUUID(), randomUUID()];
    const address = `a=${process.env.VEZ_ADDR};b=${second.address};${PINS};pin:${queue}=a;pin:${other}=b`;
    const client = clientOf(t, { address });
    await Promise.all([queue, other].map((each) => client.declareQueue(each, { maxAttempts: 1 })));
    return { client, queue, other };
  };

  it('sends the calls for a tenant to its cell', async (t) => {
    const { client, queue } = await setUp(t);
    const tenants = ['in-b', 'in-a', undefined];
    const messages = tenants.map((tenant) => new Message(queue, 'x', { tenant, uniqueKey: 'n' }));

    const published = await client.publishAll(messages);

    const idsAt = (at) => Promise.all(tenants.map(async (tenant) => (await at.lookup(queue, 'n', { tenant })).id));
    assert.deepEqual(
      await idsAt(client),
      published.map(({ id }) => id),
    );
    assert.deepEqual(await idsAt(second.client), [published[0].id, '', '']);
    await client.publish(queue, 'x', { tenant: 'in-b' });
    assert.equal(await client.cancel(queue, 'n', { tenant: 'in-b' }), 'CANCELLED');
    assert.equal(await client.cancelAll(queue, 'in-b'), 1);
    await second.client.publish(queue, 'x');
    assert.equal(await client.cancelAll(queue, 'default'), 2);
  });

  it('keeps the messages of a batch or job in its cell, unless they could not be found there', async (t) => {
    logOf(t);
    const { client, queue, other } = await setUp(t);
    const misplaced = /belongs to cell a, but this message stays in cell b/;
    const followUp = await client.batch(new Message(other, 'follow-up', { keepMs: 60_000 }), (batch) => {
      assert.throws(() => batch.publish(queue, 'x', { uniqueKey: 'k' }), misplaced);
      batch.publish(queue, 'member', { keepMs: 60_000 });
    });
    assert.equal(await second.drain(queue, () => {}), 1);
    const named = await client.publish(other, 'x', { tenant: 'in-b', keepMs: 60_000 });

    client.consume(other, (job) => job.then(new Message(queue, 'x', { uniqueKey: 'n' })));

    assert.match((await client.lookup(followUp, { waitMs: 60_000 })).error, misplaced);
    assert.equal((await client.lookup(named, { waitMs: 60_000 })).state, 'SUCCEEDED');
  });

  it('runs jobs from all cells, and stops a job in any cell', async (t) => {
    logOf(t);
    const { client, queue } = await setUp(t);
    await client.publishAll(['in-a', 'in-a', 'in-b'].map((tenant) => new Message(queue, 'x', { tenant })));
    const jobs = [];
    let isDone = false;

    const consumer = client.consume(queue, (job) => (jobs.push(job), until(() => isDone)));

    try {
      await until(() => jobs.length >= 2);
      assert.deepEqual(jobs.map(({ tenant }) => tenant).sort(), ['in-a', 'in-b']);
      const request = { queue, messageId: jobs.find(({ tenant }) => tenant === 'in-b').id, drop: true };
      await assert.rejects(client.admin.stopJob(request), /inCell/);
      await client.admin.inCellOf('in-b').stopJob(request);
      await assert.rejects(client.admin.inCell('a').stopJob(request), {
        reason: 'LEASE_NOT_FOUND',
      });
    } finally {
      isDone = true;
    }
    await consumer.stop();
    await consumer.ended;
  });
});

it('serves the other tenants while a cell is down', async (t) => {
  logOf(t);
  const [client, queue] = [clientOf(t, { address: `b=127.0.0.1:1;a=${process.env.VEZ_ADDR};${PINS}` }), randomUUID()];
  await clientOf(t).declareQueue(queue);
  client.consume(queue, () => 'done');
  const published = await client.publish(queue, 'x', { tenant: 'in-a', keepMs: 60_000 });
  assert.equal((await client.lookup(published, { waitMs: 60_000 })).result, 'done');
});

it('names the cells that reject a declaration, and stops a worker that one cell rejects', async (t) => {
  const log = logOf(t);
  const server = new grpc.Server(); // Without any service.
  t.after(() => server.forceShutdown());
  const port = await promisify(server.bindAsync).call(server, '127.0.0.1:0', grpc.ServerCredentials.createInsecure());
  const client = clientOf(t, { address: `a=${process.env.VEZ_ADDR};b=127.0.0.1:${port};c=127.0.0.1:${port};${PINS}` });
  const queue = randomUUID();

  await assert.rejects(client.declareQueue(queue), { code: 'UNIMPLEMENTED', message: /^Not declared in cells b, c / });

  await client.publish(queue, 'x', { tenant: 'in-a' });
  await assert.rejects(client.consume(queue, () => {}).ended, { code: 'UNIMPLEMENTED' });
  assert.match(log(), /Cell [bc]: .*the worker stopped/);
});

it('names the cell in errors', async (t) => {
  const client = clientOf(t, { address: `a=127.0.0.1:1;b=${process.env.VEZ_ADDR};${PINS}` });
  const published = client.publish(randomUUID(), 'x', { tenant: 'in-b' });
  await assert.rejects(published, { reason: 'QUEUE_NOT_FOUND', message: /^Cell b: queue / });
  const cancelled = client.cancel(randomUUID(), 'name', { tenant: 'in-b' });
  await assert.rejects(cancelled, { reason: 'QUEUE_NOT_FOUND', message: /^Cell b: queue / });
});
