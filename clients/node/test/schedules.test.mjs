// Holding a declaration of schedules.

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Message } from 'vez-client';
import { HeldSchedules } from '../lib/schedules.js';
import { clientOf, createQueue, logOf, program } from './support/index.mjs';

/** Returns a function that lets 30 seconds pass for the renewals, and resolves to their number. */
const controlRenewals = (t) => {
  const started = t.mock.method(globalThis, 'setInterval');
  const cleared = t.mock.method(globalThis, 'clearInterval');
  return async () => {
    const due = started.mock.calls.filter(
      (call) => call.arguments[1] === 30_000 && !cleared.mock.calls.some((each) => each.arguments[0] === call.result),
    );
    await Promise.all(due.map((call) => call.arguments[0]()));
    return due.length;
  };
};

it('holds only the last declaration until the client closes', async (t) => {
  const [log, old, script, queue, renew] = [
    logOf(t),
    clientOf(t),
    clientOf(t),
    await createQueue(),
    controlRenewals(t),
  ];
  const hourly = (uniqueKey) => [new Message(queue, 'x', { uniqueKey, everyMs: 3_600_000, catchUpMs: 7_200_000 })];
  await old.declareSchedules(queue, hourly('older'));
  await old.declareSchedules(queue, hourly('old'));
  assert.deepEqual([await renew(), log()], [1, '']);

  await script.declareSchedules(queue, hourly('new'), { force: true });

  assert.equal(await renew(), 1);
  assert.match(log(), /newer declaration/);
  assert.equal((await old.lookup(queue, 'new')).catchUpMs, 7_200_000);
  await old.close();
  assert.equal(await renew(), 0);
});

it('survives errors, and logs each streak once', async (t) => {
  const [down, warnings, renew] = [new Error('down'), [], controlRenewals(t)];
  const answers = [true, true, down, down, true, false, down, true];
  const call = async () => {
    const superseded = answers.shift();
    return superseded === down ? Promise.reject(down) : { superseded };
  };
  const held = new HeldSchedules({ call }, { call }, 1_000, (text) => warnings.push(text.includes('cannot renew')));
  t.after(() => held.close());
  await held.declare({ queue: 'q' });
  while (answers.length > 0) {
    assert.equal(await renew(), 1);
  }
  assert.deepEqual(warnings, [false, true, true, false]);
});

it('does not keep the process alive', async (t) => {
  const child = program(t, `await new Client().declareSchedules('${await createQueue()}', [])`);
  assert.equal(await child.status, 0);
});
