// The repairs of a batch, and where its unfinished members are.
import { call, orElse, read } from './api.js';
import { button, commandForKey, keyOf, retryNow, stop } from './actions.js';
import { h } from './dom.js';
import { stateText } from './jobs.js';
import { figure, section, table } from './parts.js';
import { count, counted, link, linkToMessage, number, stateOf } from './text.js';

/** The broker scans for members, so the console asks rarely. */
const MEMBERS_AGE_MS = 15_000;

const CHANGES = {
  CLOSE: {
    label: 'Close batch',
    command: 'batch close',
    details: 'The producer can add no more members. The follow-up runs once all members have ended.',
    result: 'Batch closed.',
  },
  RELEASE: {
    label: 'Release follow-up',
    command: 'batch release',
    isDestructive: true,
    ask: key => `Cancel the unfinished members of ${key}, and release its follow-up?`,
    details: 'Members that have not started are dropped. The follow-up runs now, with the current counts.',
    result: 'Follow-up released.',
  },
  CANCEL: {
    label: 'Cancel batch',
    command: 'cancel',
    isDestructive: true,
    details: 'The follow-up will never run, and members that have not started are dropped, also in nested batches.',
    result: 'Batch cancelled.',
  },
};

/** The buttons for the peeked follow-up of a batch. */
export const batchRepairs = (queue, peeked) =>
  Object.entries(CHANGES)
    .filter(([action]) => action !== 'CLOSE' || !peeked.closed)
    .map(([action, { label, ask, command, result, ...change }]) =>
      button(label, {
        ...change,
        isOwn: true,
        question: ask?.(peeked.uniqueKey) ?? `${label} ${peeked.uniqueKey}?`,
        command: () => commandForKey(command, queue, peeked),
        run: async () => {
          const request = { ...keyOf(queue, peeked), messageId: peeked.message.id, action: 'BATCH_ACTION_' + action };
          await call('vez.v1.VezAdmin/ChangeBatch', request);
          return result;
        },
      }),
    );

/** The section that lists the unfinished members of a batch; false if it has none. */
export async function unfinishedMembers(queue, followUp) {
  if (!number(followUp.counts?.unfinished)) return false;
  const response = read('vez.v1.VezAdmin/ListBatchMembers', keyOf(queue, followUp), MEMBERS_AGE_MS);
  const { members = [], unfinished, truncated } = await response.catch(orElse({}));
  const missing = number(unfinished) - members.length;
  const note = truncated
    ? `The search stopped at its limit, so ${count(missing)} more are not listed.`
    : `${counted(missing, 'member was', 'members were')} not found. A member never finishes if its queue was deleted: ` +
      'release the follow-up, or cancel the batch. Members in queues that you cannot view are not listed either.';
  return section(
    'Unfinished members',
    '',
    members.length > 0 && memberTable(members),
    missing > 0 && h('p', { class: members.length > 0 && 'more' }, note),
  );
}

/** A scheduled member may be waiting for its key instead of a time, which only its own page shows. */
const REPAIRS = { RUNNING: stop, RETRYING: retryNow };

function memberTable(members) {
  const rows = members.map(each => ({ ...each, message: { id: each.messageId, metadata: { tenant: each.tenant } } }));
  return table(rows, each => each.messageId, [
    ['Message', 'message', each => h('a', { class: 'id', href: linkToMessage(each.queue, each) }, each.messageId)],
    ['Queue', 'name', each => h('a', { href: link('queues', each.queue) }, each.queue)],
    ['State', 'name', stateText],
    ['Failed attempts', 'figure', each => figure(each.attempts)],
    ['', 'actions', each => REPAIRS[stateOf(each)]?.(each.queue, each)],
  ]);
}
