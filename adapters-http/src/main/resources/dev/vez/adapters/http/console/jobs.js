// Displays the schedules, batches, progress and results of messages with a unique key or a handle.
import { call, orElse } from './api.js';
import { h } from './dom.js';
import { facts, section, title } from './parts.js';
import { count, decode, exactDuration, number, time } from './text.js';

/** A key without a tenant is invalid in a queue that requires one, and so is a mistyped ID. */
const statusOf = request =>
  call('vez.v1.VezService/Lookup', request).catch(failure =>
    failure.code === 'invalid_argument' ? {} : orElse({})(failure),
  );

/**
 * Returns the `LookupResponse` for a unique key, or else for an ID; empty if the API key lacks permission.
 * @param target the queue, and the tenant with which the message was published
 */
export const lookup = (target, uniqueKey) => statusOf({ ...target, uniqueKey });

export const lookupById = (queue, messageId) => statusOf({ queue, messageId });

const OUTCOMES = {
  JOB_STATE_SUCCEEDED: 'This job has succeeded',
  JOB_STATE_DEAD: 'This job was dead-lettered',
  JOB_STATE_CANCELLED: 'This job was cancelled',
  JOB_STATE_EXPIRED: 'This job has expired',
  JOB_STATE_REPLACED: 'This job was replaced by a newer one',
};

/** For example "waiting for batch". */
export const stateText = ({ state }) => state.replace(/^.*_STATE_/, '').replaceAll('_', ' ').toLowerCase();

/** Identifies a message below the title of its page. Omits a key that only repeats the ID. */
export const keyAndId = (key, id) => [key && key !== id && [h('strong', {}, key), ' · '], h('code', {}, id)];

/** The page of a job that only `Lookup` finds, because it has ended or is deep in its queue. */
export const outcome = (key, status) =>
  status.messageId
    ? [
        title(OUTCOMES[status.state] ?? `This job is ${stateText(status)}`, keyAndId(key, status.messageId)),
        status.attempts > 0 &&
          facts([count(status.attempts), status.attempts === 1 ? 'failed attempt' : 'failed attempts']),
        status.error && section('Last error', '', h('p', { class: 'error' }, status.error)),
        data('Progress', status.progress),
        data('Result', status.result),
      ]
    : [title('No result', `The broker has no stored result for ${key}.`)];

/** A section with the progress or result of a job, which is in Base64. */
export const data = (heading, bytes) => bytes && section(heading, '', h('pre', { tabindex: 0 }, decode(bytes)));

/** For example "every 5m" or "0 2 * * * (Europe/Berlin)". */
export const ruleOf = ({ everyMs, cron, zone, jitterMs, catchUpMs } = {}) =>
  (cron ? `${cron} (${zone ?? 'UTC'})` : `every ${exactDuration(everyMs)}`) +
  (jitterMs > 0 ? `, jitter ${exactDuration(jitterMs)}` : '') +
  (catchUpMs > 0 ? `, catch-up ${exactDuration(catchUpMs)}` : '');

export const runTime = ms => (number(ms) ? time(ms) : undefined);

/** A bar with the members of a batch that have ended, by outcome. */
export function members({ unfinished, succeeded, failed, dropped } = {}) {
  const part = (style, value) => h('i', { class: style, style: { 'flex-grow': number(value) } });
  return h(
    'div',
    { class: 'members', 'aria-hidden': 'true' },
    part('succeeded', succeeded),
    part('failed', failed),
    part('colour', dropped),
    part('', unfinished),
  );
}

function batchStatus({ state, counts = {}, closed }) {
  if (state === 'MESSAGE_STATE_WAITING_FOR_BATCH')
    return closed ? 'the batch is closed' : 'the producer has not closed the batch yet';
  return counts.allSucceeded ? 'all succeeded' : 'not all succeeded';
}

/** The section about the batch of a follow-up, from the peeked message while it waits, and then from `lookup`. */
export const batch = ({ counts = {}, ...status }) =>
  section(
    'Batch members',
    batchStatus({ counts, ...status }),
    facts(
      ...['unfinished', 'succeeded', 'failed', 'dropped'].map(name => [
        count(counts[name]),
        name,
        name === 'failed' && counts.failed > 0,
      ]),
    ),
    members(counts),
  );
