// The page of a queue: its problems, its throughput, and why the messages of its tenants wait.
import { read } from './api.js';
import { retryIfNeeded, switchPause } from './actions.js';
import { assign, colour } from './colours.js';
import { h } from './dom.js';
import { facts, figure, nothing, section, table, tabs, title } from './parts.js';
import { causes, errors, otherProblems, problemTitle } from './problems.js';
import { rateFacts, throughput } from './rates.js';
import { count, counted, duration, isHeld, link, number, percent, range } from './text.js';
import { reason, running, soon, steady, workerName } from './text.js';

const ROWS = 25;
const PERIOD_MS = 5_000;

export async function queue(name) {
  const state = await read('vez.v1.VezAdmin/Explain', { queue: name, longestWaitFirst: true });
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
  const target = { queue: name };
  const [worst, ...problems] = state.problems ?? [];
  const controls = [
    retryIfNeeded(target, state.retrying, state.problems),
    switchPause(target, state.state === 'QUEUE_STATE_PAUSED'),
  ];
  return [
    worst ? problemTitle(target, worst, controls) : title(...headline(name, state, waiting), controls),
    otherProblems(target, problems),
    tabs(target, state, ''),
    facts(
      [number(state.pending) ? duration(state.longestWaitMs) : '–', 'longest wait'],
      [count(state.workers), number(state.workers) === 1 ? 'worker connected' : 'workers connected'],
      ...rateFacts(state.rates),
    ),
    causes(target, state),
    errors(target, state),
    waiting.length > 0 &&
      section(
        'Tenants with pending messages',
        'bars show the share of worker time in the last minute; ticks mark the fair share',
        tenantTable(name, waiting, tenants),
      ),
    deliveries.length > 0 && section('Turns', 'recent deliveries, newest on the right', turns(deliveries)),
    h(
      'div',
      { class: 'pair', 'data-key': 'charts' },
      throughput(state.rates),
      use.length > 0 && section('Worker usage', 'running jobs by tenant', workerUse(name, use)),
    ),
    workers(state),
  ];
}

/** Describes a queue without problems in one sentence, and details. */
function headline(name, state, waiting) {
  if (state.state === 'QUEUE_STATE_PAUSED') return [`${name} is paused`, 'It accepts messages, but delivers none.'];
  if (!waiting.length) {
    const details = number(state.retrying) ? counted(state.retrying, 'message is', 'messages are') + ' retrying' : '';
    return [
      'No pending messages',
      details ? `${details}.` : `${counted(state.running, 'job is', 'jobs are')} running.`,
    ];
  }
  const held = waiting.find(isHeld);
  return held
    ? [`${held.tenant} ${reason(held)}`, `Its next message has waited for ${duration(held.waitedMs)}.`]
    : ['All tenants are being served', `${waiting[0].tenant} has waited longest: ${duration(waiting[0].waitedMs)}.`];
}

function workers({ workers: total, connectedWorkers = [] }) {
  const shown = connectedWorkers.map((worker, key) => ({ ...worker, key }));
  return (
    shown.length > 0 &&
    section(
      'Workers',
      total > shown.length && `${shown.length} of ${count(total)}`,
      table(shown, worker => worker.key, [
        ['Name', '', workerName],
        ['Client', 'reason', worker => worker.client],
        ['Address', 'reason optional', worker => worker.address],
        shown.some(worker => worker.apiKey) && ['API key', 'reason optional', worker => worker.apiKey],
        ['Concurrency', 'figure', worker => (worker.concurrency ? count(worker.concurrency) : nothing())],
        shown.some(worker => worker.abandonedHandlers) && [
          'Abandoned handlers',
          'figure',
          worker => figure(worker.abandonedHandlers, { class: 'alarm' }),
        ],
      ]),
    )
  );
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

/** Rows keep their order while the pointer is over them. */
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
  // Tenants without a backlog get all they need. The others share the rest.
  const rest = tenants > waiting.length ? 1 : waiting.reduce((sum, each) => sum + (each.workerShare ?? 0), 0);
  const fair = each => (rest * (each.weight || 1)) / weights;
  const rows = sorted(waiting);
  const largest = Math.max(...rows.map(each => Math.max(fair(each), each.workerShare ?? 0)));
  const scale = [0.02, 0.1, 0.2, 0.3, 0.5].find(each => each >= largest) ?? 1;
  const axis = h(
    'div',
    { class: 'bar' },
    h('span', {}, 'Share'),
    h(
      'p',
      {},
      [0, scale / 2, scale].map(each => h('span', {}, percent(each))),
    ),
  );
  const nameOf = ({ tenant }) =>
    h('a', { href: link('queues', name, 'tenants', tenant) }, h('i', { class: colour(tenant) }), tenant);
  return [
    table(
      rows,
      each => each.tenant,
      [
        ['Tenant', '', nameOf],
        ['Longest wait', 'figure', each => duration(each.waitedMs)],
        [axis, 'share optional', each => share(each, fair(each), scale)],
        ['Pending', 'figure', each => figure(each.pending)],
        ['Running', 'figure', running],
        ['Time to drain', 'figure', each => (each.lastStartIn ? range(each.lastStartIn) : nothing())],
        ['Status', 'reason', each => h('span', { class: isHeld(each) && 'held' }, reason(each), soon(each))],
      ],
      { id: 'tenants' },
    ),
    tenants > rows.length &&
      h(
        'p',
        { class: 'more' },
        `${counted(tenants - rows.length, 'more tenant has', 'more tenants have')} pending messages. Use search to find them.`,
      ),
  ];
}

/** A bar, with a mark at the fair share. */
function share(each, fair, scale) {
  if (each.workerShare == null) return h('div', { class: 'bar' }, nothing());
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

function workerUse(name, periods) {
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
      { class: 'chart workers', 'aria-hidden': 'true' },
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
      h('small', {}, h('span', {}, '3 min ago'), h('span', {}, 'now')),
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
