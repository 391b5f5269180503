// Messages, and their conversion to vez.v1.NewMessage.
'use strict';

const { randomUUID } = require('node:crypto');
const { types } = require('node:util');
const { root } = require('./protocol.js');
const { inject } = require('./telemetry.js');
const validate = require('./validate.js');

const { DURATION_MS_MAX, USED_MAX, fail, identifier, isBinary, json, number, optional, record, unicode } = validate;

// Limits of the broker.
const WEEK_MS = 604_800_000;
const HEADERS_MAX = 128;
const JITTER_MS_MAX = 86_400_000;
const LIMITS_MAX = 16;

const NewMessage = root.lookupType('vez.v1.NewMessage');

// In the order of vez.v1.OnConflict.
const ON_CONFLICT = ['fail', 'skip', 'replace'];

// Unlike instanceof, this also recognizes a message from another copy of the package.
const ENCODE = Symbol.for('vez-client.encode');

// For the messages of job types: the options that come from the type's defaults.
const INHERITED = new WeakMap();

// Options of other job queues, and what to use instead.
const HABITS = Object.entries({
  name: 'Use a job type (jobType) to choose the handler, or uniqueKey to identify a single job',
  jobId: "Use uniqueKey, with onConflict: 'skip' to ignore a job that already exists",
  attempts: 'Set maxAttempts on the job type or the queue',
  backoff: 'Set retryDelaysMs on the job type or the queue',
});

const checkOptions = (field, value, defaults) => {
  for (const [habit, advice] of HABITS) {
    if (value?.[habit] !== undefined && validate.isObject(value)) {
      throw new TypeError(`Unknown property '${habit}' in ${field}. ${advice}`);
    }
  }
  return validate.options(field, value, defaults);
};

const labelAsJson = (headers) => {
  if (!Object.keys(headers).some((name) => name.toLowerCase() === 'content-type')) {
    headers['content-type'] = 'application/json';
  }
};

const bytes = (value) => {
  const isView = ArrayBuffer.isView(value);
  return Buffer.from(isView ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength) : new Uint8Array(value));
};

/** Returns undefined if the queue decides. */
const delay = ({ delayMs, at }) => {
  if (at !== undefined && (!types.isDate(at) || Number.isNaN(at.getTime()) || delayMs !== undefined)) {
    fail('at', 'a valid Date, without delayMs', at);
  }
  const ms = at === undefined ? delayMs : at.getTime() - Date.now();
  return ms === undefined
    ? ms
    : Math.max(0, number(at ? 'the time until at' : 'delayMs', ms, -Infinity, DURATION_MS_MAX));
};

const OPTIONS = {
  tenant: undefined,
  limits: {},
  headers: {},
  idempotencyKey: undefined,
  delayMs: undefined,
  at: undefined,
  ttlMs: undefined,
  type: undefined,
  uniqueKey: undefined,
  onConflict: 'fail',
  handle: false,
  maxDelayMs: 0,
  lane: undefined,
  keepMs: 0,
  everyMs: undefined,
  cron: undefined,
  zone: undefined,
  jitterMs: 0,
  catchUpMs: 0,
};

/** Returns undefined unless the message is a schedule. */
const repeat = ({ everyMs, cron, zone }) => {
  if (cron === undefined && zone === undefined) {
    return everyMs === undefined ? undefined : { everyMs: number('everyMs', everyMs, 1_000, DURATION_MS_MAX) };
  }
  if (cron === undefined || everyMs !== undefined) {
    fail('a schedule', 'either everyMs, or cron with an optional zone', { everyMs, cron, zone });
  }
  return { cron: identifier('cron', cron, 1_024), zone: optional('zone', zone) };
};

const withJitter = (rule, jitterMs) => {
  if (jitterMs === 0) {
    return rule;
  }
  if (!rule) {
    throw new TypeError('jitterMs is only for a schedule. Add cron or everyMs');
  }
  return { ...rule, jitterMs: number('jitterMs', jitterMs, 0, Math.min(rule.everyMs ?? Infinity, JITTER_MS_MAX)) };
};

const withCatchUp = (rule, catchUpMs) => {
  if (catchUpMs === 0) {
    return rule;
  }
  if (!rule) {
    throw new TypeError('catchUpMs is only for a schedule. Add cron or everyMs');
  }
  return { ...rule, catchUpMs: number('catchUpMs', catchUpMs, 0, DURATION_MS_MAX) };
};

/** The broker checks these too, but for `job.chain` only after the work is done, and never in a unit test. */
const checkCombination = ({ uniqueKey, keepMs, maxDelayMs, repeat }, { onConflict }) => {
  if (!uniqueKey && (repeat || onConflict !== 'fail')) {
    throw new TypeError(`uniqueKey is required for ${repeat ? 'a schedule' : `onConflict: '${onConflict}'`}`);
  }
  if (maxDelayMs && onConflict !== 'replace') {
    throw new TypeError("maxDelayMs requires a uniqueKey and onConflict: 'replace'");
  }
  if (repeat && (keepMs || onConflict === 'skip')) {
    throw new TypeError("A schedule cannot have keepMs or onConflict: 'skip'");
  }
};

/** Returns a vez.v1.NewMessage that shares nothing with the arguments. */
const fieldsOf = (payload, given) => {
  const isJson = typeof payload !== 'string' && !isBinary(payload);
  const headers = record('headers', given.headers, HEADERS_MAX, unicode);
  if (isJson) {
    labelAsJson(headers);
  }
  const fields = {
    payload: isJson
      ? json('payload', payload)
      : isBinary(payload)
        ? bytes(payload)
        : Buffer.from(unicode('payload', payload)),
    headers,
    type: given.type === undefined ? undefined : validate.type(given.type),
    tenant: optional('tenant', given.tenant),
    limits: record('limits', given.limits, LIMITS_MAX, (field, amount) =>
      number(field, Number.isFinite(amount) ? Math.ceil(amount) : amount, 1, USED_MAX),
    ),
    idempotencyKey: optional('idempotencyKey', given.idempotencyKey),
    delayMs: delay(given),
    ttlMs: given.ttlMs === undefined ? undefined : number('ttlMs', given.ttlMs, 0, DURATION_MS_MAX),
    uniqueKey: optional('uniqueKey', given.uniqueKey),
    onConflict: ON_CONFLICT.indexOf(given.onConflict) || undefined,
    handle: validate.boolean('handle', given.handle) || undefined,
    maxDelayMs: number('maxDelayMs', given.maxDelayMs, 0, DURATION_MS_MAX),
    lane: given.lane === undefined || given.lane === '' ? given.lane : identifier('lane', given.lane),
    keepMs: number('keepMs', given.keepMs, 0, WEEK_MS) || undefined,
    repeat: withCatchUp(withJitter(repeat(given), given.jitterMs), given.catchUpMs),
  };
  if (fields.onConflict < 0) {
    fail('onConflict', "'fail', 'skip' or 'replace'", given.onConflict);
  }
  if (fields.keepMs < 1_000) {
    fail('keepMs', '0, or at least 1000 milliseconds', given.keepMs, RangeError); // Seconds were probably meant.
  }
  checkCombination(fields, given);
  return fields;
};

class Message {
  #fields;
  #atMs;

  constructor(queue, payload, options = {}, ...rest) {
    validate.noMore('new Message(queue, payload, options)', rest);
    this.queue = validate.queue(queue);
    const given = checkOptions('message options', options, OPTIONS);
    this.#fields = fieldsOf(payload, given);
    this.#atMs = given.at?.getTime();
    this.type = given.type;
    Object.freeze(this);
  }

  outboxRow() {
    return outboxRow(this);
  }

  /** Otherwise, `publish(queue, message)` would silently lose the payload. */
  toJSON() {
    throw new TypeError('A Message cannot be a payload. It contains its queue, so call publish(message)');
  }

  [ENCODE](isFollowUp) {
    const encoded = { ...this.#fields };
    if (isFollowUp) {
      const unfit = ['delayMs', 'maxDelayMs', 'ttlMs', ON_CONFLICT[encoded.onConflict] === 'replace' && 'onConflict'];
      unfit.filter((field) => INHERITED.get(this)?.includes(field)).forEach((field) => delete encoded[field]);
    }
    encoded.headers = { ...encoded.headers }; // Each publish adds its own trace.
    if (this.#atMs !== undefined) {
      encoded.delayMs = Math.max(0, this.#atMs - Date.now());
    }
    return encoded;
  }
}

/** Returns the vez.v1.NewMessage for one publish of a Message. */
const encode = (message, isFollowUp = false) => {
  if (!message?.[ENCODE]) {
    throw new TypeError("A Message is required. Use a job type's message(payload), or new Message(queue, payload)");
  }
  return message[ENCODE](isFollowUp);
};

/** Applies the client's option `headers` to a vez.v1.NewMessage, except a schedule. Its own headers take precedence. */
const addHeaders = (message, headers) => {
  if (headers && !message.repeat) {
    const given = record('headers()', headers(), HEADERS_MAX, (field, value) =>
      value === undefined ? value : unicode(field, value),
    );
    const defined = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
    message.headers = record('headers', { ...defined, ...message.headers }, HEADERS_MAX, unicode);
  }
};

/** Returns the columns of vez_outbox for a Message, with a client's option `headers`, if any. */
const outboxRow = (message, headers) => {
  const { tenant, type = '', payload, ...options } = encode(message);
  addHeaders(options, headers);
  inject(options);
  const encoded = Buffer.from(NewMessage.encode(options).finish());
  return { queue: message.queue, tenant, type, payload: Buffer.from(payload), options: encoded };
};

/** Returns the Message for the arguments of `publish`: a message, or a queue, a payload and options. */
const messageOf = (first, ...rest) => {
  if (!first?.[ENCODE]) {
    validate.noMore('publish(queue, payload, options)', rest.slice(2));
    return new Message(first, ...rest);
  }
  validate.noMore('publish(message); set options when you create the message', rest);
  return first;
};

/** Returns the vez.v1.NewMessage that opens a batch. */
const encodeFollowUp = (message, options = {}) => {
  const encoded = encode(message, true);
  const { timeoutMs } = validate.options('batch options', options, { timeoutMs: WEEK_MS });
  if (encoded.idempotencyKey || ON_CONFLICT[encoded.onConflict] === 'replace') {
    throw new TypeError(
      "A batch cannot have idempotencyKey or onConflict: 'replace'. Use uniqueKey with onConflict: 'skip'",
    );
  }
  return {
    ...encoded,
    uniqueKey: encoded.uniqueKey || randomUUID({ disableEntropyCache: true }),
    batchTimeoutMs: number('timeoutMs', timeoutMs, 1_000, DURATION_MS_MAX),
  };
};

/** Gives a message the tenant of its job or batch, and makes it a member. */
const within = (tenant, encoded, batch) => {
  if (encoded.idempotencyKey) {
    throw new TypeError('idempotencyKey is not allowed in a chain or batch, which already publishes each message once');
  }
  return ['', tenant].includes(encoded.tenant)
    ? { ...encoded, tenant, batch }
    : fail('tenant', `${validate.show(tenant)}, the tenant of the job or batch`, encoded.tenant, RangeError);
};

module.exports = {
  INHERITED,
  Message,
  ON_CONFLICT,
  OPTIONS,
  addHeaders,
  checkOptions,
  encode,
  encodeFollowUp,
  labelAsJson,
  messageOf,
  outboxRow,
  within,
};
