import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { clientOf, createQueue, drained, logOf, until } from './support/index.mjs';

const anything = fc.anything({
  withBigInt: true,
  withBoxedValues: true,
  withDate: true,
  withMap: true,
  withNullPrototype: true,
  withSet: true,
  withTypedArray: true,
});
const mostly = (usual, unusual = anything) => fc.oneof({ arbitrary: usual, weight: 12 }, unusual);
const text = mostly(
  fc.fullUnicodeString(),
  fc.constantFrom('', '__proto__', 'constructor', '\0', '\ufeffa', 'a\ud83d', '\udc00'),
);

const messages = fc.record(
  {
    payload: mostly(fc.oneof(text, fc.uint8Array({ maxLength: 2_000, size: 'max' }))),
    headers: mostly(fc.array(fc.tuple(text, mostly(text)), { maxLength: 3 }).map(Object.fromEntries)),
    delayMs: mostly(fc.double({ min: -1e6, max: 2 }), fc.constantFrom(NaN, Infinity, 1e15, '1', null, 1n)),
    ttlMs: mostly(fc.double({ min: 1e6, max: 1e9 }), fc.constantFrom(-1, '1', new Date())),
    uniqueKey: mostly(fc.uuid(), fc.constantFrom('', 1, '\ud83d')),
    idempotencyKey: mostly(fc.uuid(), fc.constantFrom('', 1, '\ud83d')),
  },
  { requiredKeys: ['payload'] },
);

test('delivers any message unchanged or rejects it, and the worker survives any error and report', async (t) => {
  logOf(t);
  const client = clientOf(t);
  const queue = await createQueue({ maxAttempts: 1 });
  const [jobs, letters] = [new Map(), new Set()];
  let outcome;
  let accepted = 0;
  client.consume(queue, (job) => {
    jobs.set(job.id, job);
    job.used = outcome.used;
    if ('error' in outcome) {
      throw outcome.error;
    }
  });
  client.consume(`${queue}.dlq`, ({ id }) => letters.add(id));
  const outcomes = fc.record(
    { error: fc.oneof(anything, text.map(Error)), used: fc.oneof(anything, fc.dictionary(text, mostly(fc.nat(1e9)))) },
    { requiredKeys: ['used'] },
  );
  const failed = new Set();

  const property = fc.asyncProperty(messages, outcomes, async (message, next) => {
    outcome = next;
    const { payload, ...options } = message;
    const { id, status } = await client
      .publish(queue, payload, { ...options, onConflict: options.uniqueKey ? 'replace' : 'fail' })
      .catch((error) => {
        assert.match(`${error}`, /^(Type|Range)Error: (.+ must be |uniqueKey is required|Unknown property)/s);
        return {};
      });
    if (!id || status === 'duplicate') {
      return;
    }
    accepted++;
    await until(() => jobs.has(id));
    const headers = new Map(Object.entries(options.headers ?? {}));
    const job = jobs.get(id);
    if (typeof payload === 'string') {
      assert.equal(job.payload.toString(), payload);
    } else if (ArrayBuffer.isView(payload)) {
      assert.deepEqual(job.payload, Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength));
    } else {
      assert.deepEqual(job.json(), JSON.parse(JSON.stringify(payload)));
      headers.set('content-type', 'application/json');
    }
    assert.deepEqual(new Map(Object.entries(job.headers)), headers);
    if ('error' in next) {
      failed.add(id);
    }
  });
  const prototypeHeader = { payload: '\ufeff', headers: JSON.parse('{"__proto__": "a", "": ""}') };
  await fc.assert(property, { numRuns: 200, examples: [[prototypeHeader, { used: {} }]], endOnFailure: true });

  await drained(queue);
  await drained(`${queue}.dlq`);
  assert.deepEqual(letters, failed);
  assert.ok(accepted > 50, `only ${accepted} messages were accepted`);
});
