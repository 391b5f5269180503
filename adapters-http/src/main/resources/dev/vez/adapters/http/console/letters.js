// Dead letters: messages that have failed for good, by error.
import { orElse, peek } from './api.js';
import { purge, redrive } from './actions.js';
import { countsOf, deadLetterQueueOf } from './counts.js';
import { h } from './dom.js';
import { DEAD, pageOfList, readPage } from './lists.js';
import { section, table, tabs, title } from './parts.js';
import { tenantLinks } from './problems.js';
import { count, counted, isForDeadLetters, link, linkTo, linkToMessage, number, originOf } from './text.js';

/** The errors are grouped for this many dead letters. */
const GROUPED = 500;
const ERRORS = 10;
const TENANTS = 5;

/** The page with the dead letters of a queue or tenant. The queue can also be a NAME.dlq itself. */
export async function deadLetters(target, options) {
  const source = { ...target, queue: isForDeadLetters(target.queue) ? originOf(target.queue) : target.queue };
  const letters = { ...target, queue: await deadLetterQueueOf(target.queue) };
  const [counts, dead] = await Promise.all([countsOf(source).catch(orElse({})), countsOf(letters).catch(ifMissing)]);
  const total = number(dead?.pending);
  return [
    title(
      counted(total, 'dead letter').replace(/^0/, 'No'),
      whereabouts(letters.queue, dead),
      total > 0 && [redrive(letters), purge(letters, dead, 'dead letter')],
    ),
    tabs(source, counts, 'dead'),
    total > 0 && [
      await byError(source, letters, total),
      pageOfList(letters, DEAD, await readPage(letters, DEAD, options.page), linkTo(target, 'dead'), options),
    ],
  ].flat();
}

function ifMissing(failure) {
  if (failure.code !== 'not_found') throw failure;
}

function whereabouts(deadLetterQueue, counts) {
  if (!counts)
    return `The dead-letter queue ${deadLetterQueue} does not exist, so failed messages stay in their queue.`;
  if (isForDeadLetters(deadLetterQueue))
    return `Dead letters stay in ${deadLetterQueue} until they are redriven or deleted.`;
  return [
    'This page shows all of ',
    h('a', { href: link('queues', deadLetterQueue) }, deadLetterQueue),
    ', including the dead letters of other queues that share it.',
  ];
}

async function byError(source, letters, total) {
  const { messages } = await peek(
    { ...letters, state: 'MESSAGE_STATE_PENDING' },
    { wanted: GROUPED, pages: 10, maxAgeMs: 10_000 },
  );
  const withErrors = messages.filter(each => each.errorPattern);
  const groups = [...Map.groupBy(withErrors, each => each.errorPattern).values()].sort((a, b) => b.length - a.length);
  const isPart = messages.length === GROUPED && total > GROUPED;
  const error = ([first]) => h('a', { class: 'clipped', href: linkToMessage(letters.queue, first) }, first.error);
  const tenantsOf = group => {
    const tenants = [...new Set(group.map(each => each.message.metadata.tenant))];
    const others = tenants.length - TENANTS;
    return [tenantLinks(source.queue, tenants.slice(0, TENANTS), 'dead'), others > 0 && `, and ${others} more`];
  };
  return (
    groups.length > 0 &&
    section(
      groups.length > ERRORS ? `The ${ERRORS} most frequent errors` : 'Errors',
      isPart ? `of the first ${GROUPED} dead letters` : 'errors that differ only in IDs and numbers are grouped',
      table(
        groups.slice(0, ERRORS),
        ([first]) => first.errorPattern,
        [
          ['Error', '', error],
          ['Tenants', 'reason', tenantsOf],
          ['Messages', 'figure', group => count(group.length) + (isPart ? ' or more' : '')],
          ['', 'actions', ([first]) => redrive(letters, first.errorPattern)],
        ],
        { class: 'errors' },
      ),
    )
  );
}
