// Dead letters: messages that have failed for good, by error.
import { orElse } from './api.js';
import { deleteLetters, purge, redrive } from './actions.js';
import { countsOf, deadLetterQueueOf } from './counts.js';
import { h } from './dom.js';
import { byError } from './errors.js';
import { DEAD, pageOfList, readPage } from './lists.js';
import { tabs, title } from './parts.js';
import { counted, isForDeadLetters, link, linkTo, number, originOf } from './text.js';

/** The page with the dead letters of a queue or tenant. The queue can also be a NAME.dlq itself. */
export async function deadLetters(target, options) {
  const source = { ...target, queue: isForDeadLetters(target.queue) ? originOf(target.queue) : target.queue };
  const letters = { ...target, queue: await deadLetterQueueOf(target.queue) };
  const [counts, dead] = await Promise.all([countsOf(source).catch(orElse({})), countsOf(letters).catch(ifMissing)]);
  const total = number(dead?.pending);
  const repairs = error => [redrive(letters, error), deleteLetters(letters, error)];
  return [
    title(
      counted(total, 'dead letter').replace(/^0/, 'No'),
      whereabouts(letters.queue, dead),
      total > 0 && [redrive(letters), purge(letters, dead, 'dead letter')],
    ),
    tabs(source, counts, 'dead'),
    total > 0 && [
      await byError(letters, 'PENDING', total, { queue: source.queue, page: 'dead', repairs }),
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
