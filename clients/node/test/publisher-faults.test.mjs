// The publisher against a broker that fills backlogs and loses answers at random.

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { Message } from 'vez-client';
import { root } from '../lib/protocol.js';
import { CLOSED_PORT, clientOf, until } from './support/index.mjs';

const [FULL, UNKNOWN, INVALID] = ['TENANT_BACKLOG_FULL', 'OUTCOME_UNKNOWN', 'INVALID_ARGUMENT'];
const TENANTS = ['acme', 'zenith'];
const SILENT = { warn() {} };

/** Returns a function that draws an integer below its argument. */
const randomOf = (seed) => (bound) => {
  seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
  return Math.floor((seed / 2 ** 32) * bound);
};

/** Validates retry keys and recognizes retries as the real broker does. The ID of a message is its payload. */
class FaultyBroker {
  accepted = [];
  violations = [];
  isCancelled = {}; // By the ID of a closed batch.
  lookups = []; // They are never answered.
  #draw;
  #faultsLeft = 10;
  #room = { acme: 0, zenith: 0 };
  #seen = {}; // IDs by retry key and position.
  #stored = new Set(); // Retry keys and positions.
  #delayed = []; // Requests that are executed after their stream has ended.

  constructor(draw) {
    this.#draw = draw;
  }

  async start(t) {
    const server = new grpc.Server();
    const add = (name, kind, handler) => {
      const [request, response] = ['Request', 'Response'].map((each) => root.lookupType(`vez.v1.${name}${each}`));
      const encode = (value) => response.encode(response.fromObject(value)).finish();
      server.register(`/vez.v1.VezService/${name}`, handler, encode, (bytes) => request.decode(bytes), kind);
    };
    add('Publish', 'bidi', (call) => this.#publish(call));
    add('Lookup', 'unary', (call) => this.lookups.push(call));
    add('CloseBatch', 'unary', ({ request }, answer) => {
      this.isCancelled[request.batch.messageId] = request.cancel;
      answer(null, {});
    });
    const port = await promisify(server.bindAsync).call(server, '127.0.0.1:0', grpc.ServerCredentials.createInsecure());
    t.after(() => server.forceShutdown());
    return clientOf(t, { address: `http://127.0.0.1:${port}`, logger: SILENT });
  }

  #publish(call) {
    call.sendMetadata(new grpc.Metadata());
    call.on('end', () => call.end());
    call.on('data', async (request) => {
      await sleep(this.#draw(5)); // Meanwhile, the messages of several callers gather.
      const response = this.#answer(request);
      return response ? call.write(response) : call.emit('error', { code: grpc.status.UNAVAILABLE, details: 'broken' });
    });
  }

  #answer({ retry, messages }) {
    const positions = retry.positions.length > 0 ? retry.positions : [...messages.keys()];
    const slots = messages.map((message, i) => ({
      slot: `${retry.key}/${positions[i]}`,
      id: String(message.payload),
      message,
    }));
    const isValid =
      retry.key &&
      Number(retry.windowMs) >= 1 &&
      Number(retry.windowMs) <= 3_600_000 &&
      positions.length === messages.length &&
      positions.every((each, i) => each > (positions[i - 1] ?? -1) && each < 1_024) &&
      slots.every(({ slot, id }) => (this.#seen[slot] ??= id) === id);
    if (!isValid) {
      this.violations.push(retry);
      return { failure: { code: 3, reason: INVALID } };
    }
    TENANTS.forEach((each) => (this.#room[each] = Math.min(8, this.#room[each] + this.#draw(8)))); // A worker runs.
    const execute = () => ({ results: slots.map((each) => this.#store(each)) });
    if (this.#draw(3) === 0) {
      this.#delayed.pop()?.();
    }
    if (this.#faultsLeft === 0 || this.#draw(4) > 0) {
      return execute();
    }
    this.#faultsLeft--;
    [execute, () => this.#delayed.push(execute), () => {}][this.#draw(3)]();
    return [undefined, { failure: { code: 14, reason: UNKNOWN } }][this.#draw(2)];
  }

  #store({ slot, id, message: { tenant, uniqueKey, batchTimeoutMs } }) {
    if (!this.#stored.has(slot)) {
      if (id.endsWith('invalid')) {
        return { failure: { code: 3, reason: INVALID } };
      }
      if (Number(batchTimeoutMs) === 0) {
        if (this.#room[tenant] === 0) {
          return { failure: { code: 8, reason: FULL, retryAfterMs: 100 } };
        }
        this.#room[tenant]--;
      }
      this.#stored.add(slot);
      this.accepted.push(id);
    }
    return { messageId: id, status: 'PUBLISH_STATUS_CREATED', uniqueKey };
  }
}

describe('each message is accepted once, or its caller gets the error', { concurrency: true }, () => {
  for (let seed = 0; seed < 8; seed++) {
    it(`with seed ${seed}`, async (t) => {
      const draw = randomOf(seed * 1_000_003);
      const broker = new FaultyBroker(draw);
      const client = await broker.start(t);
      const messageOf = (id) => new Message('q', id, { tenant: TENANTS[draw(2)] });
      const membersOf = (name) => Array.from({ length: 5 + draw(20) }, (_, row) => `${name}/${row}`);
      const batches = Object.fromEntries([...'abcd'].map((name) => [name, membersOf(name)]));
      batches.d.splice(draw(5), 0, 'd/invalid');

      const ended = Promise.allSettled(
        Object.entries(batches).map(([name, members]) =>
          client.batch(messageOf(name), (batch) => members.map((each) => batch.publish('q', each))),
        ),
      );
      const sent = [];
      while (sent.length < 20) {
        sent.push(client.publish(messageOf(`${sent.length}`)).catch((error) => error));
        await (draw(3) === 0 && sent.at(-1));
      }
      const [results, [a, b, c, d]] = [await Promise.all(sent), await ended];

      const { accepted, violations, isCancelled } = broker;
      assert.deepEqual(violations, []);
      assert.deepEqual(accepted, [...new Set(accepted)]);
      for (const [name, { reason }] of Object.entries({ a, b, c })) {
        assert.ifError(reason);
        assert.deepEqual(
          accepted.filter((each) => each.startsWith(name)),
          [name, ...batches[name]],
        );
      }
      assert.ok([INVALID, UNKNOWN].includes(d.reason.reason), d.reason);
      assert.deepEqual(isCancelled, { a: false, b: false, c: false, d: true });
      for (const [index, { id, reason }] of results.entries()) {
        if (reason !== UNKNOWN) {
          assert.equal(id ?? reason, accepted.includes(`${index}`) ? `${index}` : FULL);
        }
      }
    });
  }
});

describe('a waiting lookup', { timeout: 20_000 }, () => {
  it('ends when the client is closed', async (t) => {
    const broker = new FaultyBroker();
    const client = await broker.start(t);
    const rejected = assert.rejects(client.lookup('q', 'k', { waitMs: 600_000 }), /client is closed/);
    await until(() => broker.lookups.length > 0);
    await client.close();
    await rejected;
  });

  it('ends with its signal, also at the broker', async (t) => {
    const [broker, controller] = [new FaultyBroker(), new AbortController()];
    const client = await broker.start(t);
    const lookup = () => client.lookup({ queue: 'q', uniqueKey: 'k' }, { waitMs: 600_000, signal: controller.signal });
    const waiting = lookup();
    await until(() => broker.lookups.length > 0);
    controller.abort(new Error('the user has left'));
    await assert.rejects(waiting, /the user has left/);
    await until(() => broker.lookups[0].cancelled);
    await assert.rejects(lookup(), /the user has left/);
    await assert.rejects(client.lookup('q', 'k', { signal: controller }), /signal must be an AbortSignal/);
  });

  it('does not delay close while the broker is down, nor does any other query', async (t) => {
    const client = clientOf(t, { address: `127.0.0.1:${CLOSED_PORT}`, logger: SILENT });
    const queries = [client.lookup('q', 'k'), client.admin.explain({ queue: 'q' })];
    await Promise.all([...queries.map((each) => assert.rejects(each, /client is closed/)), client.close()]);
  });
});
