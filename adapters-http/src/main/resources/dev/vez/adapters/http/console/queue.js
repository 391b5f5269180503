// The page of a queue: tenants with pending messages, how long these have waited, and why.
import { read } from './api.js';
import { switchPause } from './actions.js';
import { assign, colour } from './colours.js';
import { h } from './dom.js';
import { lettersOf } from './letters.js';
import { facts, section, table, title } from './parts.js';
import { count, counted, duration, inFlight, isHeld, link, number, percent, reason, soon, steady } from './text.js';

const ROWS = 25;
const PERIOD_MS = 5_000;

export async function queue(name) {
  const state = await read('vez.v1.VezAdmin/Explain', { queue: name, longestWaitFirst: true });
  const letters = await lettersOf(name, state.deadLetters);
  const waiting = (state.keys ?? []).filter(key => number(key.pending) > 0).map(key => steady(name, key));
  const deliveries = state.lastDeliveries ?? [];
  const use = state.workerUse ?? [];
  const tenants = (state.waiting ?? []).reduce((sum, each) => sum + number(each.keys), 0);
  assign([
    ...new Set([
      ...(use[0]?.keys ?? []).map(each => each.key),
      ...deliveries.toReversed(),
      ...waiting.slice(0, ROWS).map(each => each.key),
    ]),
  ]);
  const isPaused = state.state === 'QUEUE_STATE_PAUSED';
  return [
    title(
      ...headline(name, state, waiting),
      h('a', { href: link('queues', name, 'settings') }, 'Settings and scripts'),
      switchPause(name, null, isPaused, state.pending),
    ),
    facts(
      [count(state.pending), 'waiting'],
      [number(state.pending) ? duration(state.longestWaitMs) : '–', 'longest wait'],
      [count(tenants), tenants === 1 ? 'tenant waits' : 'tenants wait'],
      [count(state.inFlight), 'in flight'],
      [count(state.consumers), number(state.consumers) === 1 ? 'worker connected' : 'workers connected'],
      [count(state.deadLetters), 'dead letters', number(state.deadLetters) > 0],
    ),
    deliveries.length > 0 && section('Turns', 'the last deliveries, newest on the right', turns(deliveries)),
    waiting.length > 0 &&
      section(
        'Who waits, and why',
        'longest wait first; the mark on a bar is the fair share',
        tenantTable(name, waiting, tenants),
      ),
    use.length > 0 &&
      section('Who has the workers', 'messages in flight by tenant, last 3 minutes', workers(name, use)),
    letters,
  ];
}

/** Returns what is most important in one sentence, and details. */
function headline(name, state, waiting) {
  const pending = counted(state.pending, 'message');
  const held = waiting.filter(isHeld);
  const [first] = held.length ? held : waiting;
  if (state.state === 'QUEUE_STATE_PAUSED') return [`${name} is paused`, `${pending} wait until somebody resumes it.`];
  if (!first) return ['Nobody waits', `All messages of ${name} are delivered.`];
  if (state.state === 'QUEUE_STATE_NO_WORKER' && !number(state.inFlight))
    return ['No worker is connected', `${pending} of ${name} wait for one.`];
  if (!held.length)
    return ['Every tenant gets its turn', `${first.key} has waited longest: ${duration(first.waitedMs)}.`];
  const others = held.length - 1;
  return [
    `${first.key} waits for ${reason(first)}`,
    `Its next message has waited for ${duration(first.waitedMs)}. ${others ? `${counted(others, 'other tenant')} ${others === 1 ? 'waits' : 'wait'} for limits, too.` : 'All others get their turns.'}`,
  ];
}

function turns(deliveries) {
  const each = Map.groupBy(deliveries, key => key);
  const most = [...each].sort((a, b) => b[1].length - a[1].length).slice(0, 10);
  return h(
    'div',
    {
      class: 'turns',
      role: 'img',
      'aria-label': `Of the last ${deliveries.length}: ${most.map(([key, list]) => `${key} ${list.length}`).join(', ')}`,
    },
    deliveries.map(key => h('i', { class: colour(key), title: key })),
  );
}

let order = [];

/** Rows keep their places while somebody points at them. */
function sorted(waiting) {
  if (document.querySelector('#tenants:is(:hover, :focus-within)')) {
    const place = new Map(order.map((key, i) => [key, i]));
    waiting.sort((a, b) => (place.get(a.key) ?? ROWS) - (place.get(b.key) ?? ROWS));
  }
  order = waiting.slice(0, ROWS).map(each => each.key);
  return waiting.slice(0, ROWS);
}

function tenantTable(name, waiting, tenants) {
  const weights = waiting.reduce((sum, each) => sum + (each.weight || 1), 0) + Math.max(0, tenants - waiting.length);
  // Tenants that do not wait get all that they need. The others share the rest.
  const rest = tenants > waiting.length ? 1 : waiting.reduce((sum, each) => sum + (each.workerShare ?? 0), 0);
  const fair = each => (rest * (each.weight || 1)) / weights;
  const rows = sorted(waiting);
  const scale = Math.min(1, 1.2 * Math.max(...rows.map(each => Math.max(fair(each), each.workerShare ?? 0))));
  return [
    table(
      [
        'Tenant',
        ['Longest wait', 'figure'],
        ['Share of workers, last minute', 'share optional'],
        ['Waiting', 'figure optional'],
        ['In flight', 'figure optional'],
        ['Waits for', 'reason'],
      ],
      rows.map(each => ({
        key: each.key,
        cells: [
          h('a', { href: link('queues', name, 'tenants', each.key) }, h('i', { class: colour(each.key) }), each.key),
          duration(each.waitedMs),
          share(each, fair(each), scale),
          count(each.pending),
          inFlight(each),
          h('span', { class: isHeld(each) && 'held' }, [reason(each), soon(each)]),
        ],
      })),
      { id: 'tenants' },
    ),
    tenants > rows.length &&
      h(
        'p',
        { class: 'more' },
        `${counted(tenants - rows.length, 'more tenant')} ${tenants - rows.length === 1 ? 'waits' : 'wait'}. The search finds them.`,
      ),
  ];
}

/** A bar, with a mark at the fair share. */
function share(each, fair, scale) {
  if (each.workerShare == null) return h('span', { class: 'soft' }, 'little');
  return h(
    'div',
    { class: 'bar', title: `fair share: ${percent(fair)}` },
    h('span', {}, percent(each.workerShare), h('span', { class: 'unseen' }, `, fair share ${percent(fair)}`)),
    h(
      'div',
      {},
      h('i', { class: colour(each.key), style: { width: `${(each.workerShare / scale) * 100}%` } }),
      h('b', { style: { left: `${(fair / scale) * 100}%` } }),
    ),
  );
}

function workers(name, periods) {
  const total = period =>
    (period.keys ?? []).reduce((sum, each) => sum + number(each.workerMs), number(period.othersMs));
  const peak = Math.max(PERIOD_MS, ...periods.map(total));
  const all = periods.reduce((sum, period) => sum + total(period), 0) || 1;
  const used = (periods[0].keys ?? []).map(({ key }, i) => [
    key,
    periods.reduce((sum, period) => sum + number(period.keys[i]?.workerMs), 0),
  ]);
  const others = all - used.reduce((sum, [, ms]) => sum + ms, 0);
  return [
    h(
      'div',
      { class: 'workers', 'aria-hidden': 'true' },
      h('small', {}, `${Math.ceil(peak / PERIOD_MS)} in flight`),
      h(
        'div',
        {},
        periods.map(period =>
          h(
            'div',
            { style: { height: `${(total(period) / peak) * 100}%` } },
            (period.keys ?? []).map(each =>
              h('i', { class: colour(each.key), style: { 'flex-grow': number(each.workerMs) } }),
            ),
            h('i', { class: 'colour', style: { 'flex-grow': number(period.othersMs) } }),
          ),
        ),
      ),
      h('small', {}, h('span', {}, `${duration(periods.length * PERIOD_MS)} ago`), h('span', {}, 'now')),
    ),
    h(
      'ul',
      { class: 'legend' },
      used
        .filter(([, ms]) => ms > 0)
        .map(([key, ms]) =>
          h(
            'li',
            { 'data-key': key },
            h('a', { href: link('queues', name, 'tenants', key) }, h('i', { class: colour(key) }), key),
            ` ${percent(ms / all)}`,
          ),
        ),
      others > 0.0005 * all &&
        h('li', { 'data-key': '' }, h('i', { class: 'colour' }), `others ${percent(others / all)}`),
    ),
  ];
}
