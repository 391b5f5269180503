// The messages of a queue or tenant in one state.
import { peek, read } from './api.js';
import { redriveMessage, retryAll, retryNow, stop, stopAll } from './actions.js';
import { countsOf } from './counts.js';
import { h } from './dom.js';
import { byError } from './errors.js';
import { members, ruleOf, runTime } from './jobs.js';
import { figure, nothing, pager, section, table, tabs, title } from './parts.js';
import { otherProblems } from './problems.js';
import { scheduleRepairs } from './schedules.js';
import { age, count, counted, duration, isForDeadLetters, link, linkTo, linkToMessage, number } from './text.js';
import { query, sourceOf, time, workerName } from './text.js';

const ROWS = 50;
const EXCERPT_ROWS = 10;
const AGE_MS = 2_000;

/** Returns the headers that the producer has set, as pairs. */
export const ownHeaders = ({ message }) =>
  Object.entries(message.headers ?? {}).filter(([name]) => !/^vez-(failure|attempts|source)$/.test(name));

const clipped = text => (text ? h('span', { class: 'clipped' }, text) : nothing());

const headersOf = each => ownHeaders(each).map(pair => pair.join(': '));

const dueIn = ({ remainingMs }) =>
  remainingMs == null ? nothing() : h('span', { title: time(Date.now() + number(remainingMs)) }, duration(remainingMs));

// Columns for `table`. One without any content is left out.
const HEADERS = ['Headers', 'reason', each => clipped(headersOf(each).join(', '))];
const ERROR = ['Error', 'reason', each => clipped(each.error)];
const ATTEMPTS = ['Failed attempts', 'figure', each => figure(each.message.metadata.attempts)];
const AGE = ['Age', 'figure', each => age(each.message.timestamps.publishedAt)];
const DUE = ['Due in', 'figure', dueIn];

/** The lists, keyed by the last segment of their URL. The key also names the field that holds the count. */
export const LISTS = {
  pending: {
    title: 'Pending messages',
    state: 'PENDING',
    noun: ['pending message'],
    order: 'In delivery order.',
    columns: queue => [HEADERS, ERROR, ATTEMPTS, AGE, actions(each => redriveIfDead(queue, each))],
  },
  running: {
    title: 'Running jobs',
    state: 'RUNNING',
    noun: ['running job'],
    order: 'Longest-running first, within each page.',
    columns: queue => [
      ['Worker', 'reason', each => workerName(each.worker)],
      ATTEMPTS,
      ['Running for', 'figure', each => (each.worker ? duration(each.worker.runningMs) : nothing())],
      ['Lease ends in', 'figure optional', each => duration(each.remainingMs)],
      actions(each => stop(queue, each)),
    ],
  },
  retrying: {
    title: 'Retrying messages',
    state: 'RETRYING',
    noun: ['retrying message'],
    order: 'Earliest due first.',
    columns: queue => [ERROR, ATTEMPTS, DUE, actions(each => retryNow(queue, each))],
  },
  scheduled: {
    title: 'Scheduled messages',
    state: 'SCHEDULED',
    noun: ['scheduled message'],
    order: 'Earliest due first.',
    columns: queue => [
      HEADERS,
      ['Waits for', 'reason', each => (each.blocked ? 'a running job with the same key' : nothing())],
      DUE,
      actions(each => retryNow(queue, each)),
    ],
  },
  batches: {
    title: 'Batches',
    state: 'WAITING_FOR_BATCH',
    noun: ['unfinished batch', 'unfinished batches'],
    order: 'Each row is a batch follow-up, with member counts.',
    columns: () => [
      ['Status', 'reason', each => (each.closed ? 'closed' : 'open')],
      ['Members', 'share', each => members(each.counts)],
      ...['Unfinished', 'Succeeded', 'Failed', 'Dropped'].map(name => [
        name,
        'figure',
        each => figure(each.counts?.[name.toLowerCase()], { class: name === 'Failed' && 'critical' }),
      ]),
      ['Idle for', 'figure', each => duration(each.idleMs)],
      ['Times out in', 'figure', dueIn],
    ],
  },
  schedules: {
    title: 'Schedules',
    state: 'RECURRING',
    noun: ['recurring schedule'],
    order: 'Times are in your local time zone. Runs are skipped during an unfinished run, an outage or a pause.',
    columns: queue => [
      ['Rule', 'reason', each => h('code', {}, ruleOf(each.repeat))],
      ['Declared', 'name', each => (each.declared ? 'yes' : nothing())],
      ['Next run', 'figure', each => (each.paused ? 'paused' : runTime(each.nextRunMs))],
      ['Last run', 'figure', each => runTime(each.lastRunMs) ?? nothing()],
      ['Skipped runs', 'figure', each => figure(each.skippedRuns, { class: each.skippedInRow > 1 && 'alarm' })],
      actions(each => scheduleRepairs(queue, each)),
    ],
  },
};

export const DEAD = {
  state: 'PENDING',
  columns: queue => [ERROR, ATTEMPTS, AGE, actions(each => redriveIfDead(queue, each))],
};

const actions = buttonsOf => ['', 'actions', buttonsOf];

export const redriveIfDead = (queue, each) =>
  sourceOf(queue, each) && redriveMessage(queue, each, sourceOf(queue, each));

/** Returns a page of the messages of a queue or tenant, as `peek` does. */
export async function readPage(target, { state }, pageToken, wanted = ROWS) {
  const request = { ...target, state: 'MESSAGE_STATE_' + state, pageToken };
  const page = await peek(request, { wanted, pages: 10, maxAgeMs: AGE_MS });
  // Only running jobs have workers. All other messages keep their order.
  page.messages.sort((a, b) => number(b.worker?.runningMs) - number(a.worker?.runningMs));
  return page;
}

/** A link to a peeked message. Its label is the unique key, if the message has one. */
function messageLink(queue, each) {
  const label = each.uniqueKey || each.message.id;
  return h('a', { class: label === each.message.id && 'id', href: linkToMessage(queue, each) }, label);
}

export function messageTable({ queue, tenant, lane }, { columns }, messages) {
  const linked = (text, href) => (text ? h('a', { href: href(text) }, text) : nothing());
  const tenantOf = ({ message }) => linked(message.metadata.tenant, name => linkTo({ queue, tenant: name }));
  const source = each => linked(sourceOf(queue, each), name => link('queues', name));
  const laneOf = each => {
    const owner = { queue: sourceOf(queue, each) ?? queue, tenant: each.message.metadata.tenant };
    return linked(each.message.metadata.lane, name => linkTo(owner, 'lanes', name));
  };
  const hasContent = ([, , cellOf]) => messages.map(cellOf).some(cell => cell && cell.className !== 'nothing');
  return table(
    messages,
    each => each.message.id,
    [
      ['Message', 'message', each => messageLink(queue, each)],
      ['Type', 'name', each => each.message.type ?? nothing()],
      tenant == null && ['Tenant', 'name', tenantOf],
      !isForDeadLetters(queue) && ['Source', 'name', source],
      !lane && ['Lane', 'name', laneOf],
      ...columns(queue),
    ].filter(column => column && hasContent(column)),
  );
}

/** A page of a list, with links to the first and the next page. */
export function pageOfList(target, kind, { messages, nextPageToken }, address, options) {
  const none = nextPageToken
    ? 'No matches yet. The search continues on the next page.'
    : 'There are no more messages.';
  return h(
    'section',
    { 'aria-label': 'Messages' },
    messages.length ? messageTable(target, kind, messages) : h('p', {}, none),
    pager(
      options.page && ['First page', address + query({ ...options, page: null })],
      nextPageToken && ['Next page', address + query({ ...options, page: nextPageToken })],
    ),
  );
}

export async function list(target, name, options) {
  const kind = LISTS[name];
  const counts = await countsOf(target);
  const total = number(counts[name]);
  const order = (target.tenant == null && name !== 'running' ? 'Ordered by tenant. ' : '') + kind.order;
  const canRetry = name === 'retrying' && total > 0;
  const repairs = error => retryAll(target, error);
  const canStop = name === 'running' && total > 0 && target.tenant != null;
  const controls = [canRetry && retryAll(target), canStop && stopAll(target)];
  return [
    title(counted(total, ...kind.noun).replace(/^0/, 'No'), total > 0 && order, controls),
    name === 'retrying' && (await blockedMessages(target)),
    tabs(target, counts, name),
    canRetry && (await byError(target, kind.state, total, { queue: target.queue, page: name, repairs })),
    total > 0 && pageOfList(target, kind, await readPage(target, kind, options.page), linkTo(target, name), options),
  ];
}

/** An ordered message awaits its retry as a pending message, so the list of retries links to it. */
async function blockedMessages(target) {
  const { problems = [] } = await read('vez.v1.VezAdmin/Explain', target, AGE_MS);
  const blocked = problems.filter(({ kind }) => kind === 'PROBLEM_KIND_BLOCKED');
  return otherProblems({ queue: target.queue }, blocked);
}

/** The beginning of a list, as a section of a tenant's page; false if it is empty. */
export async function excerpt(target, name, counts) {
  const kind = LISTS[name];
  if (!number(counts[name])) return false;
  const { messages } = await readPage(target, kind);
  const shown = messages.slice(0, EXCERPT_ROWS);
  const all = h('a', { href: linkTo(target, name) }, `all ${count(counts[name])}`);
  return shown.length > 0 && section(kind.title, counts[name] > EXCERPT_ROWS && all, messageTable(target, kind, shown));
}
