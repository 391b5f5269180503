// Finds messages by ID or unique key, tenants by the beginning of their names, and queues by a part of their names.
import { call, peek } from './api.js';
import { h } from './dom.js';
import { lookup, stateText } from './jobs.js';
import { find, SEARCHED } from './message.js';
import { figure, pager, section, table, title } from './parts.js';
import { count, counted, depth, isForDeadLetters, link, linkTo, linkToMessage, query } from './text.js';

const ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const RESULTS = 50;

/** One page of results covers this many queues, because each queue takes several calls. */
const QUEUES = 25;

/** A search is too expensive to repeat each second. */
let last = {};
addEventListener('hashchange', () => (last = {}));

/** @param options the `queue` and `tenant` on whose page the search has started, and the number of queues to `skip` */
export async function search(text, options) {
  const mine = last;
  mine.found ??= await findAll(text, options);
  const { byId, messages, tenants, queues, searched, total } = mine.found;
  if (byId) {
    if (mine === last) location.replace(byId);
    return [];
  }
  const found = [
    counted(queues.length, 'queue'),
    counted(tenants.length, 'tenant'),
    counted(messages.length, 'message'),
  ];
  return [
    title(`Search for ${text}`, [
      `Found ${found.join(', ')}. `,
      searched < total &&
        `Searched ${count(searched)} of ${count(total)} queues for tenants and messages, largest first. `,
      ID.test(text) && `A message without a handle is found only among the first ${count(SEARCHED)} of its queue.`,
    ]),
    results('Messages', 'with this unique key or ID', messages, [
      ['Message', 'message', each => h('a', { href: each.href }, text)],
      ['Queue', 'name', each => each.queue],
      ['Tenant', 'name', each => each.tenant],
      ['State', 'name', stateText],
    ]),
    results('Tenants', 'whose names begin with this text', tenants, [
      ['Tenant', '', each => h('a', { href: linkTo(each) }, each.tenant)],
      ['Queue', 'name', each => each.queue],
      ['Pending', 'figure', each => figure(each.pending)],
    ]),
    results('Queues', 'whose names contain this text', queues, [
      ['Queue', '', each => h('a', { href: link('queues', each.name) }, each.name)],
      ['Pending', 'figure', each => figure(each.pending)],
    ]),
    pager(searched < total && ['Search the next queues', link('search', text) + query({ ...options, skip: searched })]),
  ];
}

const results = (name, details, items, columns) =>
  items.length > 0 &&
  section(
    name,
    details + (items.length > RESULTS ? `, the first ${RESULTS}` : ''),
    table(items.slice(0, RESULTS), item => items.indexOf(item), columns),
  );

async function findAll(text, { queue: origin, tenant, skip }) {
  const { queues = [] } = await call('vez.v1.VezAdmin/ListQueues', {});
  const isOrigin = ({ name }) => name === origin;
  const candidates = queues
    .filter(queue => depth(queue) > 0 || !isForDeadLetters(queue.name))
    .sort((a, b) => isOrigin(b) - isOrigin(a) || depth(b) - depth(a));
  const from = Math.max(0, parseInt(skip) || 0);
  const part = candidates.slice(from, from + QUEUES);
  for (const queue of ID.test(text) ? part : []) {
    const found = depth(queue) > 0 && (await find({ queue: queue.name }, text));
    if (found) return { byId: linkToMessage(queue.name, found) };
  }
  const inEach = async finder =>
    (await Promise.all(part.map(({ name }) => finder(name, text, tenant).catch(none)))).flat();
  return {
    messages: await inEach(messagesIn),
    tenants: await inEach(tenantsIn),
    queues: queues.filter(({ name }) => name.includes(text) && !isForDeadLetters(name)),
    searched: from + part.length,
    total: candidates.length,
  };
}

/** The queue is gone, or the text is too long for a key or a tenant. */
function none(failure) {
  if (['not_found', 'invalid_argument'].includes(failure.code)) return [];
  throw failure;
}

async function messagesIn(queue, uniqueKey, tenant) {
  const { messages } = await peek({ queue, uniqueKey }, { wanted: RESULTS, pages: 100 });
  const found = messages.map(each => ({
    queue,
    id: each.message.id,
    tenant: each.message.metadata.tenant,
    state: each.state,
    href: linkToMessage(queue, each),
  }));
  // By key, the outcome of a message that has ended can only be found with its tenant.
  for (const each of new Set([tenant, undefined])) {
    const target = { queue, tenant: each };
    const { messageId: id, state } = await lookup(target, uniqueKey);
    if (id && !found.some(other => other.id === id))
      found.push({ ...target, id, state, href: linkTo(target, 'results', uniqueKey) });
  }
  return found;
}

/**
 * Looks at the last deliveries, the tenants that have waited longest and a thousand others with pending messages. Finds
 * any other tenant by its full name.
 */
async function tenantsIn(queue, text) {
  const answers = await Promise.all(
    [{ tenant: text }, { longestWaitFirst: true }, {}].map(each => call('vez.v1.VezAdmin/Explain', { queue, ...each })),
  );
  const [exact, ...others] = answers.map(each => each.tenants ?? []);
  const found = [
    ...(answers[0].lastDeliveries ?? []).map(tenant => ({ tenant })),
    ...exact.filter(depth),
    ...others.flat(),
  ].filter(({ tenant }) => tenant.startsWith(text));
  return [...new Map(found.map(each => [each.tenant, { ...each, queue }])).values()];
}
