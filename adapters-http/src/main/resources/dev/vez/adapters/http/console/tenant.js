// One tenant of a queue: what it waits for, who has its messages, and its limits.
import { read } from './api.js';
import { changeSetting, purge, redrive, switchPause } from './actions.js';
import { h } from './dom.js';
import { facts, section, table, title } from './parts.js';
import { count, counted, duration, inFlight, isForDeadLetters, link, number, percent, reason, steady } from './text.js';

const MESSAGES = 20;

/** Settings for each tenant of a queue. */
const SETTINGS = [
  { name: 'concurrency', label: 'Messages in flight', hint: 'maximum number' },
  { name: 'throttle', label: 'Deliveries per second', hint: 'RATE,BURST such as 10,20' },
  { name: 'backlog', label: 'Waiting messages', hint: 'maximum number; more are rejected' },
  { name: 'weight', label: 'Weight', hint: 'its share grows with it; 1 or more', isOnlyExact: true },
];

export async function tenant(queue, key) {
  const peek = state =>
    read('vez.v1.VezAdmin/PeekMessages', { queue, fairnessKey: key, state, limit: MESSAGES }, 2_000);
  const [explained, leased, ready, delayed, ...settings] = await Promise.all([
    read('vez.v1.VezAdmin/Explain', { queue, fairnessKey: key }),
    peek('MESSAGE_STATE_RUNNING'),
    peek('MESSAGE_STATE_PENDING'),
    peek('MESSAGE_STATE_SCHEDULED'),
    ...SETTINGS.map(each => setting(each, queue, key)),
    setting({ name: 'paused', isOnlyExact: true }, queue, key),
  ]);
  const state = steady(queue, explained.keys?.[0] ?? {});
  const isDead = isForDeadLetters(queue);
  const place = h('a', { href: link('queues', queue) }, queue);
  const isPaused = settings.pop().value === 'true';
  const next = [...(ready.messages ?? []), ...(delayed.messages ?? [])].slice(0, MESSAGES);
  return [
    title(
      key,
      number(state.pending) && !isDead
        ? ['In ', place, `, it waits for ${reason(state)}.`]
        : [counted(state.pending, isDead ? 'dead letter' : 'waiting message'), ' in ', place, '.'],
      isDead
        ? number(state.pending) > 0 && redrive(queue, counted(state.pending, 'dead letter'), { tenant: key })
        : switchPause(queue, key, isPaused, state.pending),
      purge(queue, key, state),
    ),
    !isDead &&
      facts(
        [count(state.pending), 'waiting'],
        [number(state.pending) ? duration(state.waitedMs) : '–', 'longest wait'],
        [inFlight(state), 'in flight'],
        number(state.delayed) > 0 && [count(state.delayed), 'delayed'],
        state.workerShare != null && [percent(state.workerShare), 'of the workers, last minute'],
      ),
    leased.messages?.length > 0 &&
      section(
        'Who has its messages',
        shown(leased, state.inFlight),
        table(
          [
            'Message',
            ['Worker', 'reason'],
            ['API key', 'optional'],
            ['Since', 'figure'],
            ['Lease ends in', 'figure optional'],
          ],
          leased.messages.map(each => ({
            key: each.message.id,
            cells: [
              id(queue, key, each),
              worker(each.holder),
              each.holder?.apiKey || '–',
              each.holder ? duration(each.holder.leasedForMs) : '–',
              duration(each.remainingMs),
            ],
          })),
        ),
      ),
    !isDead &&
      section(
        'Limits',
        'an exact setting takes precedence over that for every tenant',
        table(
          ['Limit', 'Value', ['From', 'reason'], ['', 'figure']],
          settings.map(({ label, name, hint, value, from }) => ({
            key: name,
            cells: [
              label,
              value || '–',
              value ? h('code', {}, from) : 'not set',
              changeSetting(`${name}.${queue}/${key}`, {
                label: `${label} of ${key}`,
                value: from?.endsWith('*') ? '' : value,
                hint,
                queue,
                pending: state.pending,
              }),
            ],
          })),
        ),
      ),
    next.length > 0 &&
      section(
        isDead ? 'Messages' : 'Next messages',
        shown({ messages: next }, number(state.pending) + number(state.delayed)),
        table(
          ['Message', ['Headers', 'reason'], ['Failed attempts', 'figure optional'], ['Age', 'figure']],
          next.map(each => ({
            key: each.message.id,
            cells: [
              id(queue, key, each),
              Object.entries(each.message.headers ?? {})
                .filter(([name]) => !name.startsWith('vez-'))
                .map(([name, value]) => `${name}: ${value}`)
                .join(', '),
              count(each.message.metadata.attemptCount),
              duration(Date.now() - Date.parse(each.message.timestamps.enqueuedAt)),
            ],
          })),
        ),
      ),
  ];
}

async function setting({ name, isOnlyExact, ...rest }, queue, key) {
  for (const from of [`${name}.${queue}/${key}`, ...(isOnlyExact ? [] : [`${name}.${queue}/*`])]) {
    const { value } = await read('fila.v1.FilaAdmin/GetConfig', { key: from }, 5_000);
    if (value) return { name, ...rest, value, from };
  }
  return { name, ...rest, value: '' };
}

const id = (queue, key, { message }) =>
  h('a', { class: 'id', href: link('queues', queue, 'tenants', key, 'messages', message.id) }, message.id);

const shown = ({ messages }, all) =>
  number(all) > messages.length ? `${messages.length} of ${count(all)}` : counted(messages.length, 'message');

export const worker = holder => (holder ? [holder.address, holder.client].filter(Boolean).join(', ') : 'unknown');
