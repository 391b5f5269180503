// One message: where it is, which worker runs it, and what has happened to it.
import { call } from './api.js';
import { stop } from './actions.js';
import { h } from './dom.js';
import { facts, section, table, title } from './parts.js';
import { bytes, count, duration, isForDeadLetters, link, time } from './text.js';
import { describe } from './tenant.js';

const PEEK = 'vez.v1.VezAdmin/PeekMessages';
const PAGE = 100;

/** A search reads at most this many messages of a queue. */
export const SEARCHED = 10_000;

/**
 * Finds a message by its ID. The broker has no index for it, so this reads the messages of a queue or tenant.
 * @returns the message with the request that returns it first, or null
 */
export async function find(queue, id, tenant) {
  let pageToken = '';
  for (let read = 0; read < SEARCHED; read += PAGE) {
    const { messages = [], nextPageToken } = await call(PEEK, { queue, tenant, limit: PAGE, pageToken });
    const index = messages.findIndex(each => each.message.id === id);
    if (index >= 0) return { ...messages[index], index, request: { queue, tenant, pageToken }, isNear: read === 0 };
    if (!nextPageToken) return null;
    pageToken = nextPageToken;
  }
  return null;
}

let last = {};

export async function message(queue, tenant, id) {
  // A message far back in its queue is found once, and not again each second.
  if (last.id !== id || (last.found?.isNear && Date.now() - last.at > 3_000)) {
    last = {
      id,
      found: await find(queue, id, tenant),
      at: Date.now(),
      payload: last.id === id ? last.payload : undefined,
    };
  }
  const { found } = last;
  const place = [
    'Message ',
    h('code', {}, id),
    ' of ',
    h('a', { href: link('queues', queue, 'tenants', tenant) }, tenant),
    ' in ',
    h('a', { href: link('queues', queue) }, queue),
    '.',
  ];
  if (!found) return [title('This message is not here', [place, ' It was settled, moved or deleted.'])];
  const {
    message: { headers = {}, metadata, timestamps },
    state,
    worker,
  } = found;
  const own = Object.entries(headers).filter(([name]) => !name.startsWith('vez-'));
  return [
    title(
      {
        MESSAGE_STATE_PENDING: isForDeadLetters(queue) ? 'This message is a dead letter' : 'This message is pending',
        MESSAGE_STATE_RUNNING: 'This job is running',
        MESSAGE_STATE_SCHEDULED: 'This message is scheduled',
        MESSAGE_STATE_RETRYING: 'This message is retrying',
      }[state],
      place,
      state === 'MESSAGE_STATE_RUNNING' && stop(queue, id),
    ),
    facts(
      [duration(Date.now() - Date.parse(timestamps.publishedAt)), 'since it was published'],
      [count(metadata.attempts), 'failed attempts', metadata.attempts > 0],
      found.remainingMs != null && [
        duration(found.remainingMs),
        state === 'MESSAGE_STATE_RUNNING' ? 'until its lease ends' : 'until it is due',
      ],
      found.expiresInMs != null && [duration(found.expiresInMs), 'until it expires'],
      [bytes(found.payloadBytes), 'of payload'],
    ),
    state === 'MESSAGE_STATE_RUNNING' &&
      section(
        'Worker',
        '',
        h(
          'p',
          {},
          describe(worker),
          worker?.apiKey && `, with the API key ${worker.apiKey}`,
          worker && `, for ${duration(worker.runningMs)}`,
        ),
      ),
    attempts(headers),
    section(
      'Headers',
      '',
      own.length
        ? table(
            ['Name', ['Value', 'reason']],
            own.map(([name, value]) => ({ key: name, cells: [name, value] })),
          )
        : h('p', {}, 'None, or you need admin permission to see them.'),
    ),
    metadata.sharedLimits?.length > 0 && section('Shared limits', '', h('p', {}, metadata.sharedLimits.join(', '))),
    section(
      'Payload',
      bytes(found.payloadBytes),
      last.payload == null
        ? h('button', { type: 'button', onclick: () => showPayload(queue, tenant, id) }, 'Show the payload')
        : h('pre', { tabindex: 0 }, last.payload),
    ),
  ];
}

function attempts(headers) {
  let list = [];
  try {
    list = JSON.parse(headers['vez-attempts'] ?? '[]');
  } catch {
    // A producer has sent a header with this name.
  }
  return (
    list.length > 0 &&
    section(
      'Failed attempts',
      'the last ones',
      table(
        ['Attempt', 'Time', ['Error', 'reason']],
        list.map(each => ({
          key: String(each.attempt),
          cells: [count(each.attempt), time(each.failed_at_ms), String(each.error ?? each.kind)],
        })),
      ),
    )
  );
}

async function showPayload(queue, tenant, id) {
  try {
    last.payload = await payload(queue, tenant, id);
  } catch (failure) {
    last.payload = failure.message;
  }
  dispatchEvent(new Event('changed'));
}

/** Requests the payload of this message only: the first one after those before it. */
async function payload(queue, tenant, id) {
  for (;;) {
    const found = await find(queue, id, tenant);
    if (!found) return 'The message is no longer here.';
    const { index, request } = found;
    const pageToken = index ? (await call(PEEK, { ...request, limit: index })).nextPageToken : request.pageToken;
    const { messages = [] } = await call(PEEK, { ...request, pageToken, limit: 1, payloads: true });
    if (messages[0]?.message.id === id) return decode(messages[0].message.payload ?? '');
    // A message before it was delivered in the meantime.
  }
}

function decode(base64) {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.from(atob(base64), char => char.charCodeAt(0)));
  } catch {
    return base64; // Binary data.
  }
}
