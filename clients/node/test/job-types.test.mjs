import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import { Decline, Message, Pause, RetryAfter, Snooze, jobType, route } from 'vez-client';
import { createJob, run } from 'vez-client/testing';
import { z } from 'zod';
import { Execution, handle } from '../lib/execution.js';
import { clientOf, createQueue, drained, logOf, until } from './support/index.mjs';

const schema = z.object({ to: z.email({ error: ({ input }) => `${input} is invalid` }), at: z.coerce.date() });
const mail = jobType('mail', { queue: 'q', schema, maxAttempts: 2 });
const sms = jobType('sms', { queue: 'q' });
const MAIL = { to: 'ann@example.com', at: new Date(0) };
const echo = (job, payload) => payload;

/** Returns the nack with which a worker would settle a delivery. */
const nackOf = async (handler, { type = '', payload = '1', losses = 0 }) => {
  const [metadata, timestamps] = [{ attempts: 0 }, { publishedAt: {} }];
  const delivery = { message: { type, payload: Buffer.from(payload), headers: {}, metadata, timestamps }, losses };
  const execution = new Execution(undefined, delivery, {}, { limit() {} });
  return (await execution.run((job, effects) => handle(handler, job, effects))).nack;
};

describe('a job type', () => {
  it('does not start again after a lost worker if it allows only one attempt', async () => {
    const handlerOf = (maxAttempts) => jobType('t', { queue: 'q', maxAttempts }).handler(echo);
    assert.equal(await nackOf(handlerOf(1), { type: 't' }), undefined);
    assert.equal(await nackOf(handlerOf(2), { type: 't', losses: 5 }), undefined);
    const { verdict, error } = await nackOf(handlerOf(1), { type: 't', losses: 1 });
    assert.deepEqual(verdict, { permanent: {} });
    assert.match(error, /its worker was lost/);
  });

  it('restores its payload, and ignores unknown fields', async () => {
    assert.deepEqual((await run(mail.handler(echo), mail.message({ ...MAIL, newer: 1 }))).result, MAIL);
    assert.equal((await run(sms.handler(echo), sms.message('text'))).result, 'text');
  });

  // The rules that all languages share are in clients/conformance/payloads.txt.
  const typeOf = (v) => jobType('t', { queue: 'q', schema: v && z.object({ v }) });
  const sent = (v, value) => createJob(typeOf(v).message({ v: value })).payload.toString();
  const received = async (v, json) =>
    (await run(typeOf(v).handler(echo), new Message('q', `{"v":${json}}`, { type: 't' }))).result.v;

  it("sends the schema's output", () => {
    assert.equal(sent(z.object({ id: z.number() }), { id: 1, passwordHash: 'x' }), '{"v":{"id":1}}');
    assert.equal(sent(z.string().trim(), ' a '), '{"v":"a"}');
    assert.equal(sent(z.number().default(3)), '{"v":3}');
    assert.equal(sent(z.coerce.bigint().array(), [1n, 2n ** 64n]), '{"v":[1,18446744073709551616]}');
    assert.equal(sent(undefined, { a: undefined, b: -0 }), '{"v":{"b":0}}');
  });

  it('rejects a payload that would change, and names the field', () => {
    const circular = [];
    circular.push(circular);
    for (const [v, value, text] of [
      [z.number().transform((euros) => euros * 100), 5, /payload.v changes when the worker parses it again/],
      [z.string().transform((text) => text.length), 'a', /payload.v \(expected string/],
      [z.coerce.date(), null, /payload.v must be an RFC 3339 time/],
      [z.any(), [new Date()], /payload.v.0 is a Date, but would arrive as string/],
      [z.set(z.number()), new Set([1]), /payload.v must be a value that JSON can represent, but is Set/],
      [z.number(), 2 ** 60, /payload.v \(expected number/],
      [z.string(), '\ud83d', /payload.v must be valid Unicode/],
      [undefined, [undefined], /payload.v.0 must be a value/],
      [undefined, { a: NaN }, /payload.v.a must be a value/],
      [undefined, new Date(NaN), /payload.v must be a value/],
      [undefined, 1n, /payload.v is a bigint/],
      [undefined, new (class User {})(), /payload.v is a User/],
      [undefined, circular, /circular/],
    ]) {
      assert.throws(() => sent(v, value), { name: 'TypeError', message: text });
    }
  });

  it('declines what would be rounded or wrongly coerced, but allows transformations', async () => {
    for (const [v, json] of [
      [undefined, '9007199254740993'],
      [z.number(), '9007199254740993'],
      [z.coerce.number(), '9007199254740993'],
      [z.coerce.number(), 'null'],
      [z.coerce.number(), '""'],
      [z.coerce.bigint(), 'true'],
      [z.coerce.boolean(), '"false"'],
      [z.coerce.string(), 'null'],
      [z.coerce.string(), '{}'],
      [z.coerce.date(), 'null'],
    ]) {
      await assert.rejects(received(v, json), /declined.*payload\.v /, json);
    }
    const seconds = z.number().transform((value) => new Date(value * 1_000));
    assert.deepEqual(await received(seconds, '1'), new Date(1_000));
    assert.equal(await received(z.coerce.number(), '"19.90"'), 19.9);
  });

  it('does not apply its default keepMs to a schedule', async (t) => {
    const client = clientOf(t);
    const kept = jobType('kept', { queue: await createQueue(), keepMs: 60_000 });
    for (const rule of [{ everyMs: 60_000 }, { cron: '0 2 * * *' }]) {
      const published = await client.publish(kept.message({}, { uniqueKey: 'k', ...rule }));
      assert.equal((await client.lookup(published)).state, 'RECURRING');
      assert.throws(() => kept.message({}, { uniqueKey: 'k', keepMs: 1_000, ...rule }), /cannot have keepMs/);
    }
  });

  it('rejects mistakes at the call', () => {
    const define = (options) => jobType('t', { queue: 'q', ...options });
    for (const [mistake, text] of [
      [() => jobType('send mail', { queue: 'q' }), /without whitespace/],
      [() => define({ queue: undefined }), /queue must be/],
      [() => define({ uniqueKey: 'k' }), /cannot be a default/],
      [() => define({ maxAttempts: 0 }), /at least 1/],
      [() => define({ keepMs: 60 }), /keepMs/],
      [() => define({ schema: { to: z.string() } }), /Standard Schema/],
      [() => define({ schema: z.string().refine(async () => true) }).message('x'), /synchronous/],
      [() => define({ schema: z.date() }).message(new Date()), /decoded from JSON.*expected date/],
      [() => sms.message(MAIL), /at is a Date.*schema/],
      [() => mail.message({ at: new Date() }), /payload.to \(expected string/],
      [() => mail.message(MAIL, { type: 'sms' }), /type must be omitted/],
      [() => mail.message(MAIL, { headers: new Map() }), /headers/],
      [() => mail.handler((job, payload, done) => done()), /callback/],
      [() => define({ retryDelaysMs: [] }), /retryDelaysMs must be an array of 1 to 16/],
      [() => define({ retryDelaysMs: [1, -1] }), /retryDelaysMs\[1\] must be at least 0/],
      [() => route(), /at least one/],
      [() => route(mail), /handler must be a function/],
      [() => route(mail.handler(echo), route(mail.handler(echo))), /one handler for job type mail/],
      [() => route(String, Number), /one untyped handler/],
    ]) {
      assert.throws(mistake, text, String(mistake));
    }
  });

  it('adds the options of a message to its defaults', () => {
    const type = jobType('t', { queue: 'q', tenant: 'acme', lane: 'a', delayMs: 1, headers: { a: '1', b: '1' } });
    const job = createJob(type.message(1, { tenant: undefined, lane: 'b', at: new Date(), headers: { b: '2' } }));
    assert.deepEqual([job.type, job.tenant, job.lane], ['t', 'acme', 'b']);
    assert.deepEqual(job.headers, { a: '1', b: '2', 'content-type': 'application/json' });
  });

  it('omits defaults, but not options, that a schedule or follow-up cannot have', async (t) => {
    const [client, queue] = [clientOf(t), await createQueue()];
    const type = jobType('t', { queue, keepMs: 1_000, delayMs: 1, ttlMs: 1, maxDelayMs: 1, onConflict: 'replace' });
    const schedule = (options) => client.publish(type.message(1, { uniqueKey: 's', everyMs: 60_000, ...options }));
    const batch = (options) => client.batch(type.message(1, { uniqueKey: 'b', ...options }), () => {});
    await assert.rejects(schedule({ delayMs: 1 }), /delay/);
    await assert.rejects(batch({ ttlMs: 1 }), /ttl/);
    assert.deepEqual([(await schedule()).status, (await batch()).status], ['created', 'created']);
  });

  it('fails a handler that mistakes the job for the payload', async () => {
    const errorOf = async (work) => (await run(mail.handler(work), mail.message(MAIL))).error;
    for (const work of [({ to }) => to, (payload) => payload.to, (job) => job.data]) {
      assert.match(String(await errorOf(work)), /second argument/);
    }
    for (const work of [() => 1, ({ tenant }) => tenant, (job) => inspect({ ...job }), (job) => (job.to = 1)]) {
      assert.equal(await errorOf(work), undefined);
    }
  });

  it('declines an invalid payload without quoting it', async () => {
    for (const payload of ['s3cret', { ...MAIL, to: 's3cret' }]) {
      const error = await run(mail.handler(echo), new Message('q', payload, { type: 'mail' })).catch((each) => each);
      assert.ok(error.cause instanceof Decline);
      assert.doesNotMatch(inspect(error, { depth: null }), /s3cret/);
    }
  });

  it('makes only a counted failure of its last attempt permanent', async () => {
    for (const [error, first, last] of [
      [new Error(), 'retry', 'permanent'],
      [new RetryAfter('1'), 'retry_after', 'permanent'],
      [new Pause('1'), 'pause', 'permanent'],
      [new Pause('1', 'api'), 'pause', 'pause'],
      [new Snooze('1'), 'snooze', 'snooze'],
    ]) {
      const handler = mail.handler(() => Promise.reject(error));
      const verdictAt = async (attempts) => (await run(handler, mail.message(MAIL), { attempts })).verdict;
      assert.deepEqual(await Promise.all([0, 1, 2].map(verdictAt)), [first, last, 'permanent']);
    }
  });

  it('applies its limits through a wrapper, and still handles the dead letter', async (t) => {
    const [log, client, queue] = [logOf(t), clientOf(t), await createQueue({ retryDelaysMs: [0] })];
    const slow = jobType('slow', { queue, maxAttempts: 2, timeoutMs: 1 });
    const runs = [];
    const handler = slow.handler(async (job) => {
      runs.push(job.isLastAttempt);
      await until(job.checkStop);
    });
    const { id } = await client.publish(slow.message(1));

    client.consume(queue, (job) => handler({ ...job }));

    const letter = await new Promise((resolve) => client.consume(`${queue}.dlq`, slow.handler(resolve)));
    assert.deepEqual(runs, [false, true]);
    assert.match(letter.headers['vez-failure'], /^\[slow\] stopped \(timeout/);
    assert.ok(log().includes(`${id} [slow]`));
    assert.doesNotMatch(log(), /belongs to/);
  });

  it('warns once about each limit that it cannot raise, and about the wrong queue', async (t) => {
    const [log, client, queue] = [logOf(t), clientOf(t), await createQueue({ maxAttempts: 1, timeoutMs: 60_000 })];
    const type = jobType('t', { queue, maxAttempts: 2, timeoutMs: 60_001 });
    await client.publishAll([type.message(1), type.message(2)]);
    client.consume(queue, route(type.handler(echo), sms.handler(echo)));
    await drained(queue);
    assert.deepEqual(log().match(/(?<=cannot raise )\w+/g), ['timeoutMs', 'maxAttempts']);
    assert.match(log(), /sms belongs to queue q/);
  });
});

it('run dead-letters a job whose messages conflict', async () => {
  const keyed = (options, queue = 'q') => new Message(queue, 1, { uniqueKey: 'k', ...options });
  const schedule = keyed({ everyMs: 1_000 });
  for (const [expected, ...messages] of [
    ['permanent', keyed(), keyed()],
    ['permanent', schedule, keyed({ onConflict: 'skip' })],
    ['ack', keyed(), keyed({ onConflict: 'skip' }), keyed({}, 'other')],
    ['permanent', keyed({ type: 'ship' }), keyed({ type: 'bill', onConflict: 'skip' })],
    ['ack', schedule, schedule],
  ]) {
    assert.equal((await run((job) => messages.forEach((each) => job.chain(each)), keyed())).verdict, expected);
  }
});

describe('a route', () => {
  const ofType = (type) => new Message('q', 1, { type });

  it('passes other jobs to its fallback', async () => {
    const handler = route(mail.handler(echo), () => 'fallback', sms.handler(echo));
    const resultOf = async (type) => (await run(handler, ofType(type))).result;
    assert.deepEqual(await Promise.all(['sms', 'new', undefined].map(resultOf)), [1, 'fallback', 'fallback']);
  });

  it('declines other jobs without a fallback, and tells an unknown type from an invalid job', async () => {
    for (const [job, unknownType, text] of [
      [{ type: 'new' }, true, /^unknown job type new$/],
      [{}, false, /^the message has no job type/],
      [{ type: 'sms', payload: '{' }, false, /^invalid payload/],
    ]) {
      const { verdict, error } = await nackOf(sms.handler(echo), job);
      assert.deepEqual(verdict, { decline: { unknownType } });
      assert.match(error, text);
    }
  });
});
