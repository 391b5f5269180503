// Calls the broker's JSON API (docs/reference/http.md).

/** A call that failed. `code` is the response's error code, or `unreachable` if there was no response. */
export class Failure extends Error {
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

const TIMEOUT_MS = 10_000;

/** Calls a method, and returns its response or throws a Failure. */
export function call(method, request) {
  return post('api/' + method, request);
}

/** Calls a method that can take minutes, without a timeout. */
export function callForLong(method, request) {
  return post('api/' + method, request, { signal: null });
}

export async function post(path, request, options = {}) {
  let response, text;
  try {
    response = await fetch(path, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'Vez-Session': localStorage.getItem('session') ?? '' },
      body: JSON.stringify(request),
      signal: AbortSignal.timeout(TIMEOUT_MS),
      ...options,
    });
    text = await response.text();
  } catch {
    throw new Failure('unreachable', 'The broker is not responding');
  }
  const body = response.headers.get('Content-Type') === 'application/json' ? JSON.parse(text) : {};
  if (response.ok) return body;
  throw new Failure(body.code ?? 'unknown', body.message ?? `The broker returned HTTP status ${response.status}`);
}

const MAX_RESPONSES = 1_000;
const responses = new Map();

/**
 * Calls a method that changes nothing.
 * @param maxAgeMs how old the response may be
 */
export function read(method, request, maxAgeMs = 0) {
  const id = method + JSON.stringify(request);
  const known = responses.get(id);
  if (known && Date.now() - known.at < maxAgeMs) return known.response;
  if (responses.size > MAX_RESPONSES) responses.clear(); // Page tokens keep changing while a list is open.
  const response = call(method, request);
  responses.set(id, { at: Date.now(), response });
  response.catch(() => responses.delete(id));
  return response;
}

/** Returns a catch handler that yields the fallback if the API key lacks permission or the queue is gone. */
export const orElse = fallback => failure => {
  if (['permission_denied', 'not_found'].includes(failure.code)) return fallback;
  throw failure;
};

/**
 * Reads pages of `PeekMessages` until it has enough messages. A page can be empty although more messages follow.
 * @param wanted number of messages after which it stops
 * @param pages maximum number of calls
 * @param only optional function that selects messages
 */
export async function peek(request, { wanted, pages, only, maxAgeMs = 0 }) {
  const messages = [];
  let { pageToken } = request;
  do {
    const limit = only ? 100 : Math.min(100, wanted - messages.length);
    const method = 'vez.v1.VezAdmin/PeekMessages';
    const next = { ...request, pageToken, limit };
    const page = await (maxAgeMs ? read(method, next, maxAgeMs) : call(method, next));
    messages.push(...(page.messages ?? []).filter(only ?? Boolean));
    pageToken = page.nextPageToken;
  } while (pageToken && messages.length < wanted && --pages > 0);
  return { messages, nextPageToken: pageToken };
}

/** Clears the response cache, after an action or navigation. */
export function forget() {
  responses.clear();
}
