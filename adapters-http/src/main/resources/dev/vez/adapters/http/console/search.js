// Finds messages by ID, and queues and tenants by the beginning of their names.
import { read } from './api.js';
import { h } from './dom.js';
import { find, SEARCHED } from './message.js';
import { section, table, title } from './parts.js';
import { count, counted, depth, link } from './text.js';

const ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const RESULTS = 50;
const AGE_MS = 5_000;

let missing;
addEventListener('hashchange', () => (missing = undefined));

export async function search(text) {
  const { queues = [] } = await read('vez.v1.VezAdmin/ListQueues', {}, AGE_MS);
  return ID.test(text) ? byId(text, queues) : byName(text, queues);
}

async function byId(id, queues) {
  // Reads many messages, so it is not repeated each second.
  if (missing !== id) {
    for (const queue of queues) {
      const { name } = queue;
      const found = depth(queue) > 0 && (await find(name, id));
      if (found) {
        location.replace(link('queues', name, 'tenants', found.message.metadata.tenant, 'messages', id));
        return [];
      }
    }
    missing = id;
  }
  return [
    title(
      'No such message',
      `It is not in any queue, or not among the first ${count(SEARCHED)} messages of its queue.`,
    ),
  ];
}

async function byName(text, queues) {
  const tenants = (await Promise.all(queues.map(({ name }) => tenantsOf(name, text)))).flat();
  return [
    title(`Search for ${text}`, `${counted(tenants.length, 'tenant')} found.`),
    ...queues
      .filter(({ name }) => name.startsWith(text))
      .slice(0, RESULTS)
      .map(({ name }) => h('p', {}, 'Queue ', h('a', { href: link('queues', name) }, name))),
    tenants.length > 0 &&
      section(
        'Tenants',
        'whose names begin like this',
        table(
          ['Tenant', ['Queue', 'reason'], ['Pending', 'figure']],
          tenants.slice(0, RESULTS).map(({ queue, tenant, pending }) => ({
            key: `${queue}/${tenant}`,
            cells: [h('a', { href: link('queues', queue, 'tenants', tenant) }, tenant), queue, count(pending)],
          })),
        ),
      ),
  ];
}

/**
 * Looks at the last deliveries, the tenants that wait longest and a thousand others that wait. Finds any other by its
 * full name.
 */
async function tenantsOf(queue, text) {
  const answers = await Promise.all(
    [{ tenant: text }, { longestWaitFirst: true }, {}].map(each =>
      read('vez.v1.VezAdmin/Explain', { queue, ...each }, AGE_MS),
    ),
  );
  const [exact, ...others] = answers.map(each => each.tenants ?? []);
  const found = [
    ...(answers[0].lastDeliveries ?? []).map(tenant => ({ tenant })),
    ...exact.filter(depth),
    ...others.flat(),
  ].filter(({ tenant }) => tenant.startsWith(text));
  return [...new Map(found.map(each => [each.tenant, { ...each, queue }])).values()];
}
