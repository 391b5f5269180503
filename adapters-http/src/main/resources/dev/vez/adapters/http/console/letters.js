// Dead letters: messages that failed for good, by error.
import { read } from './api.js';
import { purgeQueue, redrive } from './actions.js';
import { h } from './dom.js';
import { section, table, title } from './parts.js';
import { count, counted, duration, link, number, originOf } from './text.js';

const SHOWN = 100;
const TENANTS = 10;

const errorOf = ({ message }) => message.headers?.['vez-failure'];
const tenantOf = ({ message }) => message.metadata.fairnessKey;

const first = async dlqQueue =>
  (await read('vez.v1.VezAdmin/PeekMessages', { queue: dlqQueue, limit: SHOWN }, 5_000)).messages ?? [];

/** The page of a dead-letter queue. */
export async function deadLetters(dlqQueue) {
  const { pending } = await read('vez.v1.VezAdmin/Explain', { queue: dlqQueue, longestWaitFirst: true });
  const queue = originOf(dlqQueue);
  const messages = await first(dlqQueue);
  return [
    title(
      counted(pending, 'dead letter'),
      [
        'They come from ',
        h('a', { href: link('queues', queue) }, queue),
        ', and remain here until somebody moves them back or deletes them.',
      ],
      number(pending) > 0 && redrive(dlqQueue, counted(pending, 'dead letter'), {}),
      await purgeQueue(dlqQueue, pending),
    ),
    messages.length > 0 && byError(dlqQueue, pending, messages),
    messages.length > 0 &&
      section(
        'Messages',
        messages.length === SHOWN && `the first ${SHOWN}`,
        table(
          ['Message', 'Tenant', ['Error', 'reason'], ['Age', 'figure']],
          messages.map(each => ({
            key: each.message.id,
            cells: [
              h(
                'a',
                { class: 'id', href: link('queues', dlqQueue, 'tenants', tenantOf(each), 'messages', each.message.id) },
                each.message.id,
              ),
              tenantOf(each),
              errorOf(each),
              duration(Date.now() - Date.parse(each.message.timestamps.enqueuedAt)),
            ],
          })),
        ),
      ),
  ];
}

/** The dead letters of a queue, for its own page. */
export async function lettersOf(queue, total) {
  const dlqQueue = queue + '.dlq';
  const messages = number(total) > 0 ? await first(dlqQueue) : [];
  return messages.length > 0 && byError(dlqQueue, total, messages);
}

function byError(dlqQueue, total, messages) {
  const isPart = messages.length === SHOWN;
  const errors = [...Map.groupBy(messages, errorOf)].sort((a, b) => b[1].length - a[1].length);
  return section(
    'Dead letters',
    [
      isPart ? `by error, the first ${SHOWN} of ` : 'by error, ',
      h('a', { href: link('queues', dlqQueue) }, isPart ? count(total) : 'all messages'),
    ],
    table(
      ['Error', ['Tenants', 'reason'], ['Messages', 'figure'], ['', 'figure']],
      errors.map(([error, list]) => {
        const tenants = [...new Set(list.map(tenantOf))];
        return {
          key: error ?? '',
          cells: [
            error || 'unknown',
            [
              tenants
                .slice(0, TENANTS)
                .map((key, i) => [i > 0 && ', ', h('a', { href: link('queues', dlqQueue, 'tenants', key) }, key)]),
              tenants.length > TENANTS && `, and ${tenants.length - TENANTS} more`,
            ],
            count(list.length) + (isPart ? ' or more' : ''),
            error != null &&
              redrive(dlqQueue, `${isPart ? 'at least ' : ''}${counted(list.length, 'dead letter')}`, { error }),
          ],
        };
      }),
      { id: 'letters' },
    ),
  );
}
