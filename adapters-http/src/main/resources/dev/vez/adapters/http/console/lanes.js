// The lanes of a tenant, and what each of them waits for.
import { call, orElse, read } from './api.js';
import { button, commandFor, deleteLetters, nameOf, purge, redrive, retryAll, unblock } from './actions.js';
import { deadLetterQueueOf, laneStatus } from './counts.js';
import { h } from './dom.js';
import { DEAD, LISTS, messageTable, pageOfList, readPage } from './lists.js';
import { figure, nothing, pager, section, table, title } from './parts.js';
import { count, counted, duration, isBlocked, isHeld, linkTo, linkToMessage } from './text.js';
import { millis, number, query, reason, soon } from './text.js';

const EXCERPT_ROWS = 10;

const readLanes = (target, pageToken) => read('vez.v1.VezAdmin/ListLanes', { ...target, pageToken }, 1_000);

/** Returns how long a message has waited in the first lanes of a tenant. `Explain` does not look into lanes. */
export const longestWaitInLanes = async target =>
  Math.max(0, ...((await readLanes(target)).lanes ?? []).map(each => number(each.waitedMs)));

/** The section of a tenant's page; false if the tenant has no lanes. */
export async function lanesOf(target) {
  const { lanes = [], total } = await readLanes(target);
  const shown = lanes.toSorted((a, b) => isHeld(b) - isHeld(a)).slice(0, EXCERPT_ROWS);
  const all = total > shown.length && h('a', { href: linkTo(target, 'lanes') }, `all ${count(total)}`);
  return shown.length > 0 && section('Lanes', all, laneTable(target, shown));
}

/** The page with all lanes of a tenant. */
export async function lanes(target, { page }) {
  const { lanes = [], total, nextPageToken } = await readLanes(target, page);
  const address = linkTo(target, 'lanes');
  return [
    title(counted(total, 'lane'), `The lanes of ${target.tenant} take turns. They are ordered by name.`),
    lanes.length > 0 &&
      h(
        'section',
        { 'aria-label': 'Lanes' },
        laneTable(target, lanes),
        pager(
          page && ['First page', address],
          nextPageToken && ['Next page', address + query({ page: nextPageToken })],
        ),
      ),
  ];
}

/** The page of one lane, with its pending, retrying and dead messages. */
export async function lane(target, options) {
  const status = await laneStatus(target);
  const address = linkTo(target, 'lanes', target.lane);
  const letters = { ...target, queue: await deadLetterQueueOf(target.queue) };
  return [
    title(
      `The lane ${target.lane} ${reason(status)}${soon(status)}`,
      `It has ${counted(status.pending, 'pending message')} and ${counted(status.running, 'running job')}.`,
      switchPause(target, status),
      purge(target, status),
    ),
    isBlocked(status) && (await blockingMessage(target)),
    await failed('Retrying messages', target, LISTS.retrying, retryAll(target)),
    await failed('Dead letters', letters, DEAD, redrive(letters), deleteLetters(letters)),
    number(status.pending) > 0 &&
      pageOfList(target, LISTS.pending, await readPage(target, LISTS.pending, options.page), address, options),
  ];
}

/** The section about the first message of a paused lane or tenant; false unless that message awaits a retry. */
export async function blockingMessage(target) {
  const [first] = (await readPage(target, LISTS.pending, undefined, 1)).messages;
  return (
    (first?.message.metadata.attempts > 0 || first?.declines > 0 || first?.losses > 0) &&
    section(
      'First message',
      'the others wait for its next attempt',
      first.error && h('p', { class: 'error' }, first.error),
      h(
        'div',
        { class: 'controls' },
        unblock(target.queue, first),
        h('a', { href: linkToMessage(target.queue, first) }, 'Show message'),
      ),
    )
  );
}

/** A section with the first retrying or dead messages of a lane, and buttons for all of them; false if none is found. */
async function failed(heading, target, kind, ...repairs) {
  const { messages } = await readPage(target, kind).catch(orElse({ messages: [] }));
  return (
    messages.length > 0 &&
    section(
      heading,
      messages.length > EXCERPT_ROWS && `the first ${EXCERPT_ROWS}`,
      messageTable(target, kind, messages.slice(0, EXCERPT_ROWS)),
      h('div', { class: 'controls' }, repairs),
    )
  );
}

function laneTable(tenant, lanes) {
  const targetOf = ({ lane }) => ({ ...tenant, lane });
  return table(lanes, each => each.lane, [
    ['Lane', '', each => h('a', { href: linkTo(tenant, 'lanes', each.lane) }, each.lane)],
    ['Longest wait', 'figure', each => (each.pending ? duration(each.waitedMs) : nothing())],
    ['Pending', 'figure', each => figure(each.pending)],
    ['Running', 'figure', each => figure(each.running)],
    ['Status', 'reason', each => h('span', { class: isHeld(each) && 'held' }, reason(each), soon(each))],
    ['', 'actions', each => [switchPause(targetOf(each), each), purge(targetOf(each), each)]],
  ]);
}

const DURATION = { name: 'time', label: 'Duration', value: '10m', required: true, hint: 'such as 30s or 2h, up to 7d' };

function switchPause(target, status) {
  const isPaused = status.reason === 'WAIT_REASON_LANE_PAUSED' && !isBlocked(status);
  const verb = isPaused ? 'Resume' : 'Pause';
  return button(verb, {
    isOwn: true,
    name: `${verb} ${target.lane}`,
    count: async () => ({
      question: `${verb} ${nameOf(target)}?`,
      details: `${counted((await laneStatus(target)).pending, 'pending message')} will ${isPaused ? 'be delivered, subject to other limits' : 'wait, as will new messages. Running jobs and other lanes continue'}.`,
    }),
    fields: isPaused ? [] : [DURATION],
    command: ({ time }) => commandFor(target, verb.toLowerCase()) + (isPaused ? '' : ` --for ${time}`),
    run: async ({ time }) => {
      await call('vez.v1.VezAdmin/Pause', { ...target, durationMs: isPaused ? 0 : millis('Duration', time) });
      return `The lane ${target.lane} is ${isPaused ? 'resumed' : 'paused'}.`;
    },
  });
}
