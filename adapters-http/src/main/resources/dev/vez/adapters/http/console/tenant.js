// One tenant of a queue: what it waits for, its running jobs, and its settings.
import { read } from './api.js';
import { cancelAll, purge, redrive, stop, switchPause } from './actions.js';
import { h } from './dom.js';
import { facts, section, table, title } from './parts.js';
import { readSettings, settingsTable } from './settings.js';
import { count, counted, duration, isForDeadLetters, link, number, percent, reason, running, steady } from './text.js';

const MESSAGES = 20;

export async function tenant(queue, name) {
  const target = { queue, tenant: name };
  const peek = state =>
    read('vez.v1.VezAdmin/PeekMessages', { ...target, state: 'MESSAGE_STATE_' + state, limit: MESSAGES }, 2_000).then(
      ({ messages = [] }) => messages,
    );
  const [explained, settings, jobs, ...others] = await Promise.all([
    read('vez.v1.VezAdmin/Explain', target),
    readSettings(target),
    ...['RUNNING', 'PENDING', 'RETRYING', 'SCHEDULED'].map(peek),
  ]);
  const state = steady(queue, explained.tenants?.[0] ?? {});
  const isDead = isForDeadLetters(queue);
  const place = h('a', { href: link('queues', queue) }, queue);
  const next = others.flat().slice(0, MESSAGES);
  return [
    title(
      name,
      number(state.pending) && !isDead
        ? ['In ', place, `, it ${reason(state)}.`]
        : [counted(state.pending, isDead ? 'dead letter' : 'pending message'), ' in ', place, '.'],
      isDead
        ? number(state.pending) > 0 && redrive(queue, counted(state.pending, 'dead letter'), { tenant: name })
        : switchPause(target, settings.overridden?.paused ?? settings.declared?.paused, state.pending),
      purge(queue, name, state),
      !isDead && cancelAll(queue, name, state),
    ),
    !isDead &&
      facts(
        [count(state.pending), 'pending'],
        [number(state.pending) ? duration(state.waitedMs) : '–', 'longest wait'],
        [running(state), 'running'],
        number(state.scheduled) > 0 && [count(state.scheduled), 'scheduled or retrying'],
        state.workerShare != null && [percent(state.workerShare), 'of the workers, last minute'],
      ),
    jobs.length > 0 &&
      section(
        'Running jobs',
        shown(jobs, state.running),
        table(
          [
            'Message',
            ['Worker', 'reason'],
            ['API key', 'optional'],
            ['Running for', 'figure'],
            ['Lease ends in', 'figure optional'],
            ['', 'figure'],
          ],
          jobs.map(each => ({
            key: each.message.id,
            cells: [
              id(queue, name, each),
              describe(each.worker),
              each.worker?.apiKey || '–',
              each.worker ? duration(each.worker.runningMs) : '–',
              duration(each.remainingMs),
              stop(queue, each.message.id),
            ],
          })),
        ),
      ),
    !isDead &&
      section('Settings', "they take precedence over the queue's per_tenant settings", settingsTable(settings)),
    next.length > 0 &&
      section(
        isDead ? 'Messages' : 'Next messages',
        shown(next, number(state.pending) + number(state.scheduled)),
        table(
          ['Message', ['Headers', 'reason'], ['Failed attempts', 'figure optional'], ['Age', 'figure']],
          next.map(each => ({
            key: each.message.id,
            cells: [
              id(queue, name, each),
              Object.entries(each.message.headers ?? {})
                .filter(([header]) => !header.startsWith('vez-'))
                .map(([header, value]) => `${header}: ${value}`)
                .join(', '),
              count(each.message.metadata.attempts),
              duration(Date.now() - Date.parse(each.message.timestamps.publishedAt)),
            ],
          })),
        ),
      ),
  ];
}

const id = (queue, name, { message }) =>
  h('a', { class: 'id', href: link('queues', queue, 'tenants', name, 'messages', message.id) }, message.id);

const shown = (messages, all) =>
  number(all) > messages.length ? `${messages.length} of ${count(all)}` : counted(messages.length, 'message');

export const describe = worker => (worker ? [worker.address, worker.client].filter(Boolean).join(', ') : 'unknown');
