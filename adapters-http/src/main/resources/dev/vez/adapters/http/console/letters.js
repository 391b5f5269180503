// Dead letters: messages that failed for good, by error.
import { read } from './api.js';
import { purgeQueue, redrive } from './actions.js';
import { h } from './dom.js';
import { section, table, title } from './parts.js';
import { count, counted, duration, link, number, originOf } from './text.js';

const SHOWN = 100;
const TENANTS = 10;

const errorOf = ({ message }) => message.headers?.['vez-failure'];
const tenantOf = ({ message }) => message.metadata.tenant;

const first = async deadLetterQueue =>
  (await read('vez.v1.VezAdmin/PeekMessages', { queue: deadLetterQueue, limit: SHOWN }, 5_000)).messages ?? [];

/** The page of a dead-letter queue. */
export async function deadLetters(deadLetterQueue) {
  const { pending } = await read('vez.v1.VezAdmin/Explain', { queue: deadLetterQueue, longestWaitFirst: true });
  const queue = originOf(deadLetterQueue);
  const messages = await first(deadLetterQueue);
  return [
    title(
      counted(pending, 'dead letter'),
      [
        'They come from ',
        h('a', { href: link('queues', queue) }, queue),
        ', and remain here until they are redriven or deleted.',
      ],
      number(pending) > 0 && redrive(deadLetterQueue, counted(pending, 'dead letter'), {}),
      await purgeQueue(deadLetterQueue),
    ),
    messages.length > 0 && byError(deadLetterQueue, pending, messages),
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
                {
                  class: 'id',
                  href: link('queues', deadLetterQueue, 'tenants', tenantOf(each), 'messages', each.message.id),
                },
                each.message.id,
              ),
              tenantOf(each),
              errorOf(each),
              duration(Date.now() - Date.parse(each.message.timestamps.publishedAt)),
            ],
          })),
        ),
      ),
  ];
}

/** The dead letters of a queue, for its own page. */
export async function lettersOf(queue, total) {
  const deadLetterQueue = queue + '.dlq';
  const messages = number(total) > 0 ? await first(deadLetterQueue) : [];
  return messages.length > 0 && byError(deadLetterQueue, total, messages);
}

function byError(deadLetterQueue, total, messages) {
  const isPart = messages.length === SHOWN;
  const errors = [...Map.groupBy(messages, errorOf)].sort((a, b) => b[1].length - a[1].length);
  return section(
    'Dead letters',
    [
      isPart ? `by error, the first ${SHOWN} of ` : 'by error, ',
      h('a', { href: link('queues', deadLetterQueue) }, isPart ? count(total) : 'all messages'),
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
                .map((tenant, i) => [
                  i > 0 && ', ',
                  h('a', { href: link('queues', deadLetterQueue, 'tenants', tenant) }, tenant),
                ]),
              tenants.length > TENANTS && `, and ${tenants.length - TENANTS} more`,
            ],
            count(list.length) + (isPart ? ' or more' : ''),
            error != null &&
              redrive(deadLetterQueue, `${isPart ? 'at least ' : ''}${counted(list.length, 'dead letter')}`, { error }),
          ],
        };
      }),
      { id: 'letters' },
    ),
  );
}
