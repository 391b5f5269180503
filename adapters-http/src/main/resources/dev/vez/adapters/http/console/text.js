// Formats numbers, durations and wait reasons for display.

/** Parses a number from the API, which omits zeros and sends large numbers as strings. */
export const number = value => Number(value ?? 0);

export const count = value => number(value).toLocaleString('en');

/** For example "1 message" or "3,057 messages". */
export const counted = (value, noun, plural = noun + 's') => `${count(value)} ${number(value) === 1 ? noun : plural}`;

/** A rate per second, with a precision that suits its size: "0.02", "3.5" or "1,200". */
export const rate = value =>
  number(value).toLocaleString('en', { maximumFractionDigits: value >= 10 ? 0 : value >= 1 ? 1 : 2 });

export function duration(ms) {
  const units = [
    ['d', 86_400_000],
    ['h', 3_600_000],
    ['min', 60_000],
    ['s', 1_000],
  ];
  // Two minutes is when the seconds no longer matter, and so on.
  const [unit, size] = units.find(([, each]) => number(ms) >= 2 * each) ?? units.at(-1);
  return number(ms) < 1_000 ? '< 1 s' : `${count(Math.floor(number(ms) / size))} ${unit}`;
}

const UNITS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** A duration as the command line accepts it, such as "90s". */
export function exactDuration(ms) {
  const [unit, size] = Object.entries(UNITS).find(([, each]) => number(ms) % each === 0);
  return number(ms) / size + unit;
}

/** Parses what `exactDuration` returns. */
export function millis(field, text) {
  const [, amount, unit] = text.trim().match(/^(\d+) ?(ms|s|m|h|d)$/) ?? [];
  if (!unit) throw new Error(`${field}: expected a whole number with a unit, such as 500ms, 30s or 2h`);
  return amount * UNITS[unit];
}

/** An `Estimate`, such as "4–7 min" or "90 s – 3 min". */
export function range({ earliestMs, latestMs }) {
  const [from, to] = [earliestMs, latestMs].map(ms => duration(Math.max(1_000, number(ms))));
  if (from === to) return `about ${to}`;
  const [amount, unit] = from.split(' ');
  return to.endsWith(' ' + unit) ? `${amount}–${to}` : `${from} – ${to}`;
}

/** The time since a timestamp of the API. */
export const age = timestamp => duration(Date.now() - Date.parse(timestamp));

export function percent(share) {
  return `${share > 0 && share < 0.0095 ? (share * 100).toFixed(1) : Math.round(share * 100)} %`;
}

export const bytes = value =>
  number(value) < 10_000 ? counted(value, 'byte') : `${count(Math.round(number(value) / 1_000))} kB`;

export const time = ms => new Date(number(ms)).toLocaleString('sv');

/** Returns bytes of the API as text, or in Base64 if they are not UTF-8. */
export function decode(base64) {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.from(atob(base64), char => char.charCodeAt(0)));
  } catch {
    return base64;
  }
}

/** The state of a peeked message without its prefix, such as "RUNNING". */
export const stateOf = ({ state }) => state.replace('MESSAGE_STATE_', '');

/** Whether a lane waits for the retry of its first message. */
export const isBlocked = ({ reason, blocked }) => reason === 'WAIT_REASON_LANE_PAUSED' && Boolean(blocked);

/** Says what a tenant or lane does, without its name: for example "is waiting for its turn". */
export function reason(status) {
  if (isBlocked(status))
    return status.attempts > 0
      ? `is blocked by a message with ${counted(status.attempts, 'failed attempt')}`
      : 'is blocked by a message that was declined or has lost its worker';
  switch (status.reason?.replace('WAIT_REASON_', '')) {
    case 'NO_MESSAGES':
      return 'has no pending messages';
    case 'TURN':
      return 'is waiting for its turn';
    case 'WORKER_TIME':
      return 'has used more than its share of worker time';
    case 'SCHEDULED':
      return 'has no messages due';
    case 'TENANT_CONCURRENCY':
      return `is at its concurrency limit of ${count(status.concurrencyLimit)}`;
    case 'TENANT_PAUSED':
    case 'LANE_PAUSED':
      return 'is paused';
    case 'TENANT_RATE':
    case 'LANE_RATE':
      return 'is at its rate limit';
    case 'SHARED_LIMIT_RATE':
      return `is waiting for the shared limit ${status.sharedLimit} (rate)`;
    case 'SHARED_LIMIT_CONCURRENCY':
      return `is waiting for the shared limit ${status.sharedLimit} (concurrency ${count(status.limit?.concurrencyLimit)})`;
    case 'SHARED_LIMIT_PAUSED':
      return `is waiting for the shared limit ${status.sharedLimit} (paused)`;
    case 'LANES':
      return 'is waiting for its lanes, which are paused or at their limits';
    case 'LANE_CONCURRENCY':
      return 'is at its concurrency limit';
    default:
      return 'is waiting for a reason that this console does not recognise';
  }
}

/** Number of messages in a queue of `ListQueues`, or of a tenant of `Explain`. */
export const depth = ({ pending, running, scheduled, retrying }) =>
  number(pending) + number(running) + number(scheduled) + number(retrying);

/** For example "3 of 4". */
export const running = status =>
  count(status.running) + (number(status.concurrencyLimit) ? ` of ${count(status.concurrencyLimit)}` : '');

/** The remaining wait of a tenant or lane, if it is known: for example " (2 s left)". */
export const soon = status => (number(status.waitMs) >= 1_000 ? ` (${duration(status.waitMs)} left)` : '');

/** Whether a tenant waits for something other than other tenants. */
export const isHeld = status =>
  !['TURN', 'WORKER_TIME', 'NO_MESSAGES'].some(each => status.reason === 'WAIT_REASON_' + each);

const LIMIT_SHOWN_MS = 10_000;
const limited = new Map();

/**
 * Returns the status of a tenant with a stable reason. A tenant at a limit waits for that limit many times a
 * second, and for its turn in between. So the limit remains the reason for ten seconds.
 */
export function steady(queue, status) {
  const now = Date.now();
  for (const [id, { until }] of limited) if (until < now) limited.delete(id);
  const id = `${queue}/${status.tenant}`;
  if (/RATE|CONCURRENCY/.test(status.reason)) limited.set(id, { until: now + LIMIT_SHOWN_MS, ...status });
  if (isHeld(status) || !limited.has(id)) return status;
  const { reason, sharedLimit, limit } = limited.get(id);
  return { ...status, reason, sharedLimit, limit };
}

const DEAD_LETTERS = '.dlq';

/** Whether a queue is the NAME.dlq of another queue. */
export const isForDeadLetters = queue => queue.endsWith(DEAD_LETTERS);

/** The queue that a NAME.dlq belongs to. */
export const originOf = queue => queue.slice(0, -DEAD_LETTERS.length);

/** The queue that a peeked dead letter comes from; undefined for other messages. */
export const sourceOf = (queue, { message }) =>
  message.headers?.['vez-source'] ?? (isForDeadLetters(queue) ? originOf(queue) : undefined);

export const workerName = worker => worker?.name || worker?.address || 'unknown';

/** An argument of a shell command. */
export const argument = text => (/^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** The address of a page, for example `link('queues', 'jobs')`. */
export const link = (...parts) => '#/' + parts.map(encodeURIComponent).join('/');

/** The address of a page of a queue or tenant, for example `linkTo({ queue, tenant }, 'retrying')`. */
export const linkTo = ({ queue, tenant }, ...parts) =>
  link('queues', queue, ...(tenant == null ? [] : ['tenants', tenant]), ...parts);

/** The end of an address, such as "?lane=import". Omits empty values. */
export function query(values) {
  const text = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)));
  return text && '?' + text;
}

/** The address of the message that has a unique key. `tenant` is the one with which it was published, if any. */
export const linkToKey = (queue, tenant, uniqueKey) => linkTo({ queue, tenant }, 'keys', uniqueKey);

/** The address of a peeked message. */
export const linkToMessage = (queue, { message, place }) =>
  linkTo({ queue, tenant: message.metadata.tenant }, 'messages', message.id) + query({ place });
