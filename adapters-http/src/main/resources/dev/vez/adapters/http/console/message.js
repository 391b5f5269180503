// One message: where it is, who has it, and what has happened to it.
import { call } from './api.js';
import { h } from './dom.js';
import { facts, section, table, title } from './parts.js';
import { bytes, count, duration, isForDeadLetters, link, number, time } from './text.js';
import { worker } from './tenant.js';

const PEEK = 'vez.v1.VezAdmin/PeekMessages';
const PAGE = 100;

/** A search reads at most this many messages of a queue. */
export const SEARCHED = 10_000;

/**
 * Finds a message by its ID. The broker has no index for it, so this reads the messages of a queue or tenant.
 * @returns the message with the request that returns it first, or null
 */
export async function find(queue, id, fairnessKey) {
  let pageToken = '';
  for (let read = 0; read < SEARCHED; read += PAGE) {
    const { messages = [], nextPageToken } = await call(PEEK, { queue, fairnessKey, limit: PAGE, pageToken });
    const index = messages.findIndex(each => each.message.id === id);
    if (index >= 0)
      return { ...messages[index], index, request: { queue, fairnessKey, pageToken }, isNear: read === 0 };
    if (!nextPageToken) return null;
    pageToken = nextPageToken;
  }
  return null;
}

let last = {};

export async function message(queue, key, id) {
  // A message far back in its queue is found once, and not again each second.
  if (last.id !== id || (last.found?.isNear && Date.now() - last.at > 3_000)) {
    last = {
      id,
      found: await find(queue, id, key),
      at: Date.now(),
      payload: last.id === id ? last.payload : undefined,
    };
  }
  const { found } = last;
  const place = [
    'Message ',
    h('code', {}, id),
    ' of ',
    h('a', { href: link('queues', queue, 'tenants', key) }, key),
    ' in ',
    h('a', { href: link('queues', queue) }, queue),
    '.',
  ];
  if (!found) return [title('This message is not here', [place, ' It was settled, moved or deleted.'])];
  const {
    message: { headers = {}, metadata, timestamps },
    state,
    holder,
  } = found;
  const own = Object.entries(headers).filter(([name]) => !name.startsWith('vez-'));
  return [
    title(
      {
        MESSAGE_STATE_PENDING: isForDeadLetters(queue) ? 'This message is a dead letter' : 'This message waits',
        MESSAGE_STATE_RUNNING: 'A worker has this message',
        MESSAGE_STATE_SCHEDULED: 'This message is delayed',
      }[state],
      place,
    ),
    facts(
      [duration(Date.now() - Date.parse(timestamps.enqueuedAt)), 'since it was accepted'],
      [count(metadata.attemptCount), 'failed attempts', metadata.attemptCount > 0],
      found.remainingMs != null && [
        duration(found.remainingMs),
        state === 'MESSAGE_STATE_RUNNING' ? 'until its lease ends' : 'until it is due',
      ],
      found.expiresInMs != null && [duration(found.expiresInMs), 'until it expires'],
      [bytes(found.payloadBytes), 'of payload'],
    ),
    state === 'MESSAGE_STATE_RUNNING' &&
      section(
        'Who has it',
        '',
        h(
          'p',
          {},
          worker(holder),
          holder?.apiKey && `, with the API key ${holder.apiKey}`,
          holder && `, for ${duration(holder.leasedForMs)}`,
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
    metadata.throttleKeys?.length > 0 && section('Throttle keys', '', h('p', {}, metadata.throttleKeys.join(', '))),
    section(
      'Payload',
      bytes(found.payloadBytes),
      last.payload == null
        ? h('button', { type: 'button', onclick: () => showPayload(queue, key, id) }, 'Show the payload')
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

async function showPayload(queue, key, id) {
  try {
    last.payload = await payload(queue, key, id);
  } catch (failure) {
    last.payload = failure.message;
  }
  dispatchEvent(new Event('changed'));
}

/** Requests the payload of this message only: the first one after those before it. */
async function payload(queue, key, id) {
  for (;;) {
    const found = await find(queue, id, key);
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
