// One message: where it is, which worker runs it, and why it has failed.
import { call, orElse, peek } from './api.js';
import { deadLetter, deleteMessage, retryNow, stop } from './actions.js';
import { batchRepairs, unfinishedMembers } from './batches.js';
import { deadLetterQueueOf } from './counts.js';
import { h } from './dom.js';
import { batch, data, keyAndId, lookup, lookupById, outcome, ruleOf, runTime } from './jobs.js';
import { ownHeaders, redriveIfDead } from './lists.js';
import { facts, section, table, title } from './parts.js';
import { scheduleRepairs, unfinishedRun } from './schedules.js';
import { age, bytes, count, decode, duration, linkToKey, linkToMessage } from './text.js';
import { sourceOf, stateOf, time, workerName } from './text.js';

const PEEK = 'vez.v1.VezAdmin/PeekMessages';

/** A search by ID reads at most this many messages of a queue. */
export const SEARCHED = 10_000;

/** A message that moves during a search can be missed, so the search is repeated. */
const SEARCHES = 2;

/** Returns the first message for which `only` is true, or undefined. */
const first = async (request, only, pages) =>
  (await peek(request, { wanted: 1, pages, only }).catch(orElse({ messages: [] }))).messages[0];

/** Finds a message by its ID. The broker has no index of all IDs, so this reads the messages of a queue or tenant. */
export const find = (target, id) => first(target, each => each.message.id === id, SEARCHED / 100);

/** Opens the page of a message that has failed with a pattern of errors. */
export async function example(target, pattern) {
  if (followed.id !== pattern) {
    const letters = { ...target, queue: await deadLetterQueueOf(target.queue) };
    const inState = state => ({ ...target, state: 'MESSAGE_STATE_' + state });
    for (const request of [inState('RETRYING'), letters, inState('RUNNING'), inState('PENDING')]) {
      const found = await first(
        request,
        each => (each.errorPattern ?? '') === pattern && each.message.metadata.attempts,
        10,
      );
      if (found) {
        location.replace(linkToMessage(request.queue, found));
        return [];
      }
    }
    followed = { id: pattern };
  }
  return [
    title('No message with this error was found', 'The messages may have succeeded since, or have been deleted.'),
  ];
}

/** Returns the message that has a unique key. Without a tenant, it must have been published without one. */
async function holderOf(target, uniqueKey) {
  const { messages = [] } = await call(PEEK, { ...target, uniqueKey }).catch(orElse({}));
  return messages.find(each => each.keyTenant === target.tenant);
}

/** The page of whichever message has a unique key, such as a batch or a schedule. */
export async function withKey(target, uniqueKey) {
  const found = await holderOf(target, uniqueKey);
  if (found) return message({ ...target, tenant: found.message.metadata.tenant }, found.message.id, found.place);
  const status = await lookup(target, uniqueKey);
  return status.messageId
    ? outcome(uniqueKey, status)
    : [title('This message is no longer here', [h('strong', {}, uniqueKey), ' has ended, or was moved or deleted.'])];
}

/** The message of this page: { id, queue, place, misses, source, key, isPlain, payload }. */
let followed = {};
addEventListener('hashchange', () => (followed = {}));

const at = async ({ queue, place }, payloads) => (await call(PEEK, { queue, place, payloads })).messages?.[0];

/** Returns the message. If it has left its place, tries its key, its tenant, and then the tenant's dead letters. */
async function follow(target, state) {
  const known = state.place && (await at(state));
  if (known?.message.id === state.id) return known;
  const holder = state.key && (await holderOf(...state.key));
  if (holder?.message.id === state.id) {
    Object.assign(state, { queue: state.key[0].queue, place: holder.place });
    return holder;
  }
  if (state.misses === SEARCHES) return undefined;
  for (const queue of new Set([state.queue, await deadLetterQueueOf(state.queue), state.source ?? state.queue])) {
    const found = await find({ ...target, queue }, state.id);
    if (!found) continue;
    Object.assign(state, { queue, place: found.place, misses: 0 });
    return (await at(state)) ?? found; // Only a request by place returns the stack trace.
  }
  Object.assign(state, { place: undefined, misses: state.misses + 1 });
}

const HEADLINES = {
  PENDING: 'This message is pending',
  RUNNING: 'This job is running',
  SCHEDULED: 'This message is scheduled',
  RETRYING: 'This message is retrying',
  WAITING_FOR_BATCH: 'This follow-up is waiting for its batch',
  BLOCKED: 'This job is waiting for a running job with the same key',
  RECURRING: 'This is a recurring schedule',
  PAUSED: 'This schedule is paused',
};

const REMAINING = {
  RUNNING: 'until its lease ends',
  WAITING_FOR_BATCH: 'until it times out without a new member',
  RECURRING: 'until its next run',
};

export async function message(target, id, place) {
  if (followed.id !== id) followed = { id, queue: target.queue, place, misses: 0 };
  const mine = followed;
  const found = await follow(target, mine);
  mine.source = (found && stateOf(found) === 'PENDING' && sourceOf(mine.queue, found)) || mine.source;
  const home = mine.source ?? mine.queue;
  if (found?.uniqueKey) mine.key ??= [{ queue: home, tenant: found.keyTenant }, found.uniqueKey];
  // Each lookup writes to the log, so a message without a handle gets only one.
  const status = mine.isPlain ? {} : await lookupById(home, id);
  mine.isPlain = !status.messageId && !mine.key;
  if (!found && status.messageId) return outcome(mine.key?.[1], status);
  if (!found)
    return [title('This message is no longer here', [h('code', {}, id), ' has succeeded, or was moved or deleted.'])];
  const { queue } = mine;
  const { headers = {}, metadata, timestamps } = found.message;
  const state = stateOf(found);
  const isBatch = state === 'WAITING_FOR_BATCH';
  const keyLink = (ofQueue, key) => h('a', { href: linkToKey(ofQueue, found.keyTenant, key) }, key);
  const source = state === 'PENDING' ? sourceOf(queue, found) : undefined;
  const isDue = state !== 'SCHEDULED' || found.blocked; // The timestamp of a scheduled message is its due time.
  return [
    title(
      source ? 'This message is a dead letter' : HEADLINES[found.blocked ? 'BLOCKED' : found.paused ? 'PAUSED' : state],
      keyAndId(found.uniqueKey, id),
      source && redriveIfDead(queue, found),
      repairs(queue, found),
    ),
    facts(
      isDue && [age(timestamps.publishedAt), 'since it was published'],
      state === 'RECURRING'
        ? [count(found.skippedRuns), 'skipped or missed runs']
        : !isBatch && [
            count(metadata.attempts),
            metadata.attempts === 1 ? 'failed attempt' : 'failed attempts',
            metadata.attempts > 0,
          ],
      found.declines > 0 && [count(found.declines), found.declines === 1 ? 'decline' : 'declines', true],
      found.losses > 0 && [count(found.losses), found.losses === 1 ? 'lost worker' : 'lost workers', true],
      found.skippedInRow > 1 && [count(found.skippedInRow), 'skipped in a row', true],
      isBatch && [duration(found.idleMs), 'since its last progress'],
      found.worker && [duration(found.worker.runningMs), 'running'],
      found.remainingMs != null && !found.paused && [duration(found.remainingMs), REMAINING[state] ?? 'until it is due'],
      found.expiresInMs != null && [duration(found.expiresInMs), 'until it expires'],
    ),
    (found.error || found.stackTrace) &&
      section(
        'Last error',
        '',
        h('p', { class: 'error' }, found.error),
        found.stackTrace && h('pre', { tabindex: 0 }, found.stackTrace),
      ),
    data('Progress', status.progress),
    isBatch ? [batch(found), await unfinishedMembers(queue, found)] : status.counts && batch(status),
    await unfinishedRun(queue, found),
    attempts(headers),
    pairs(
      'Details',
      [
        ['Type', found.message.type],
        ['Unique key', found.uniqueKey],
        ['Rule', found.repeat && ruleOf(found.repeat)],
        ['Declared', found.declared && 'Only its application can change or end it'],
        ['Next run', !found.paused && runTime(found.nextRunMs)],
        ['Last run', runTime(found.lastRunMs)],
        ['Schedule', found.run && keyLink(source ?? queue, found.run.schedule)],
        ['Planned for', runTime(found.run?.plannedMs)],
        ['Batch', found.batch?.queue && keyLink(found.batch.queue, found.batch.uniqueKey)],
        ['Queue', queue],
        ['Source', source],
        ['Tenant', metadata.tenant],
        ['Lane', metadata.lane],
        ['Shared limits', metadata.sharedLimits?.join(', ')],
        ['Published', isDue && time(Date.parse(timestamps.publishedAt))],
        ['Worker', state === 'RUNNING' && workerName(found.worker)],
        ['Client', found.worker?.client],
        ['Address', found.worker?.address],
        ['API key', found.worker?.apiKey],
      ].filter(([, value]) => value),
    ),
    pairs('Headers', ownHeaders(found)) ||
      section('Headers', '', h('p', {}, 'None, or hidden because you lack admin permission.')),
    section(
      'Payload',
      bytes(found.payloadBytes),
      mine.payload == null
        ? h('button', { type: 'button', onclick: () => showPayload(target, mine) }, 'Show payload')
        : h('pre', { tabindex: 0 }, mine.payload),
    ),
  ];
}

function repairs(queue, found) {
  const remove = deleteMessage(queue, found);
  switch (stateOf(found)) {
    case 'RUNNING':
      return stop(queue, found);
    case 'RETRYING':
      return [retryNow(queue, found), deadLetter(queue, found), remove];
    case 'SCHEDULED':
      return [retryNow(queue, found), remove];
    case 'WAITING_FOR_BATCH':
      return batchRepairs(queue, found);
    case 'RECURRING':
      return [scheduleRepairs(queue, found), !found.declared && remove];
    default:
      return remove;
  }
}

/** A section with names and their values; false if there are none. */
const pairs = (heading, list) =>
  list.length > 0 &&
  section(
    heading,
    '',
    h(
      'dl',
      { class: 'pairs' },
      list.map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)]),
    ),
  );

function attempts(headers) {
  let list = [];
  try {
    list = JSON.parse(headers['vez-attempts'] ?? '[]').filter(each => Number.isSafeInteger(each.failed_at_ms));
  } catch {
    // The rest of the page does not depend on this header.
  }
  return (
    list.length > 0 &&
    section(
      'Failed attempts',
      'newest first',
      table(list.toReversed(), each => String(each.attempt), [
        ['Attempt', 'message', each => count(each.attempt)],
        ['Time', 'message', each => time(each.failed_at_ms)],
        ['Error', 'reason', each => String(each.error ?? each.kind)],
      ]),
    )
  );
}

async function showPayload(target, state) {
  try {
    const found = (await follow(target, state)) && (await at(state, true));
    // If it has just moved, the button remains.
    if (found?.message.id === state.id) state.payload = decode(found.message.payload ?? '');
  } catch (failure) {
    state.payload = failure.message;
  }
  dispatchEvent(new Event('changed'));
}
