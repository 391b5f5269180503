// The page of a queue: tenants with pending messages, how long these have waited, and why.
import { read } from './api.js';
import { switchPause } from './actions.js';
import { assign, colour } from './colours.js';
import { h } from './dom.js';
import { lettersOf } from './letters.js';
import { facts, section, table, title } from './parts.js';
import { count, counted, duration, isHeld, link, number, percent, reason, running, soon, steady } from './text.js';

const ROWS = 25;
const PERIOD_MS = 5_000;

export async function queue(name) {
  const state = await read('vez.v1.VezAdmin/Explain', { queue: name, longestWaitFirst: true });
  const letters = await lettersOf(name, state.deadLetters);
  const waiting = (state.tenants ?? [])
    .filter(tenant => number(tenant.pending) > 0)
    .map(tenant => steady(name, tenant));
  const deliveries = state.lastDeliveries ?? [];
  const use = state.workerUse ?? [];
  const tenants = (state.waiting ?? []).reduce((sum, each) => sum + number(each.tenants), 0);
  assign([
    ...new Set([
      ...(use[0]?.tenants ?? []).map(each => each.tenant),
      ...deliveries.toReversed(),
      ...waiting.slice(0, ROWS).map(each => each.tenant),
    ]),
  ]);
  const isPaused = state.state === 'QUEUE_STATE_PAUSED';
  return [
    title(
      ...headline(name, state, waiting),
      h('a', { href: link('queues', name, 'settings') }, 'Settings and scripts'),
      switchPause({ queue: name }, isPaused, state.pending),
    ),
    facts(
      [count(state.pending), 'pending'],
      [number(state.pending) ? duration(state.longestWaitMs) : '–', 'longest wait'],
      [count(tenants), tenants === 1 ? 'waiting tenant' : 'waiting tenants'],
      [count(state.running), 'running'],
      [count(state.workers), number(state.workers) === 1 ? 'worker connected' : 'workers connected'],
      [count(state.deadLetters), 'dead letters', number(state.deadLetters) > 0],
    ),
    deliveries.length > 0 && section('Turns', 'the last deliveries, newest on the right', turns(deliveries)),
    waiting.length > 0 &&
      section(
        'Waiting tenants',
        'longest wait first; the mark on a bar is the fair share',
        tenantTable(name, waiting, tenants),
      ),
    use.length > 0 && section('Worker use', 'running jobs by tenant, last 3 minutes', workers(name, use)),
    letters,
  ];
}

/** Returns what is most important in one sentence, and details. */
function headline(name, state, waiting) {
  const pending = counted(state.pending, 'pending message');
  const held = waiting.filter(isHeld);
  const [first] = held.length ? held : waiting;
  if (state.state === 'QUEUE_STATE_PAUSED')
    return [`${name} is paused`, `${pending} will be delivered when it is resumed.`];
  if (!first) return ['No pending messages', `All messages of ${name} that are due have been delivered.`];
  if (state.state === 'QUEUE_STATE_NO_WORKER' && !number(state.running))
    return ['No worker is connected', `${name} has ${pending}.`];
  if (!held.length)
    return ['Every tenant gets its turn', `${first.tenant} has waited longest: ${duration(first.waitedMs)}.`];
  const others = held.length - 1;
  return [
    `${first.tenant} ${reason(first)}`,
    `Its next message has waited for ${duration(first.waitedMs)}. ${others ? `${counted(others, 'other tenant')} ${others === 1 ? 'waits' : 'wait'} for limits, too.` : 'All others get their turns.'}`,
  ];
}

function turns(deliveries) {
  const each = Map.groupBy(deliveries, tenant => tenant);
  const most = [...each].sort((a, b) => b[1].length - a[1].length).slice(0, 10);
  return h(
    'div',
    {
      class: 'turns',
      role: 'img',
      'aria-label': `Of the last ${deliveries.length}: ${most.map(([tenant, list]) => `${tenant} ${list.length}`).join(', ')}`,
    },
    deliveries.map(tenant => h('i', { class: colour(tenant), title: tenant })),
  );
}

let order = [];

/** Rows keep their places while somebody points at them. */
function sorted(waiting) {
  if (document.querySelector('#tenants:is(:hover, :focus-within)')) {
    const place = new Map(order.map((tenant, i) => [tenant, i]));
    waiting.sort((a, b) => (place.get(a.tenant) ?? ROWS) - (place.get(b.tenant) ?? ROWS));
  }
  order = waiting.slice(0, ROWS).map(each => each.tenant);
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
        ['Pending', 'figure optional'],
        ['Running', 'figure optional'],
        ['Status', 'reason'],
      ],
      rows.map(each => ({
        key: each.tenant,
        cells: [
          h(
            'a',
            { href: link('queues', name, 'tenants', each.tenant) },
            h('i', { class: colour(each.tenant) }),
            each.tenant,
          ),
          duration(each.waitedMs),
          share(each, fair(each), scale),
          count(each.pending),
          running(each),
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
      h('i', { class: colour(each.tenant), style: { width: `${(each.workerShare / scale) * 100}%` } }),
      h('b', { style: { left: `${(fair / scale) * 100}%` } }),
    ),
  );
}

function workers(name, periods) {
  const total = period =>
    (period.tenants ?? []).reduce((sum, each) => sum + number(each.workerMs), number(period.othersMs));
  const peak = Math.max(PERIOD_MS, ...periods.map(total));
  const all = periods.reduce((sum, period) => sum + total(period), 0) || 1;
  const used = (periods[0].tenants ?? []).map(({ tenant }, i) => [
    tenant,
    periods.reduce((sum, period) => sum + number(period.tenants[i]?.workerMs), 0),
  ]);
  const others = all - used.reduce((sum, [, ms]) => sum + ms, 0);
  return [
    h(
      'div',
      { class: 'workers', 'aria-hidden': 'true' },
      h('small', {}, `${Math.ceil(peak / PERIOD_MS)} running`),
      h(
        'div',
        {},
        periods.map(period =>
          h(
            'div',
            { style: { height: `${(total(period) / peak) * 100}%` } },
            (period.tenants ?? []).map(each =>
              h('i', { class: colour(each.tenant), style: { 'flex-grow': number(each.workerMs) } }),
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
        .map(([tenant, ms]) =>
          h(
            'li',
            { 'data-key': tenant },
            h('a', { href: link('queues', name, 'tenants', tenant) }, h('i', { class: colour(tenant) }), tenant),
            ` ${percent(ms / all)}`,
          ),
        ),
      others > 0.0005 * all &&
        h('li', { 'data-key': '' }, h('i', { class: 'colour' }), `others ${percent(others / all)}`),
    ),
  ];
}
