// Validates and copies the client's arguments. Each function returns the value to use, or throws a TypeError or a
// RangeError that names the field.
'use strict';

const { randomUUID } = require('node:crypto');
const { inspect, types } = require('node:util');

// Limits of the broker.
const DURATION_MS_MAX = 315_360_000_000;
const WEEK_MS = 604_800_000;
const HEADERS_MAX = 128;
const LIMITS_MAX = 16;
const USED_KEYS_MAX = 100;
const USED_BYTES_MAX = 32 * 1024;
const USED_MAX = 1_000_000_000;

const show = (value) => inspect(value, { depth: 0, breakLength: Infinity, maxStringLength: 60 }).slice(0, 200);

const fail = (field, expected, value, Type = TypeError) => {
  throw new Type(`${field} must be ${expected}, but is ${show(value)}`);
};

// Neither uses instanceof, which fails for objects from another context, as in Jest.
const isBinary = (value) => ArrayBuffer.isView(value) || types.isAnyArrayBuffer(value);
const isObject = (value) => Object.prototype.toString.call(value) === '[object Object]';

const unicode = (field, value) => {
  if (typeof value !== 'string') {
    fail(field, 'a string', value);
  }
  return /\p{Surrogate}/u.test(value) ? fail(field, 'valid Unicode without unpaired surrogates', value) : value;
};

const identifier = (field, value, bytesMax = 128) => {
  const bytes = Buffer.byteLength(unicode(field, value));
  return bytes >= 1 && bytes <= bytesMax ? value : fail(field, `1 to ${bytesMax} bytes long`, value, RangeError);
};

const queue = (value) => identifier('queue', value, 255);

/** Fractions are rounded up, so that a message is never early. */
const number = (field, value, min, max) => {
  if (!Number.isFinite(value)) {
    fail(field, 'a finite number', value);
  }
  if (value < min || value > max) {
    fail(field, value < min ? `at least ${min}` : `at most ${max}`, value, RangeError);
  }
  return Math.ceil(value);
};

const integer = (field, value, min, max) =>
  number(field, value, min, max) === value ? value : fail(field, 'an integer', value, RangeError);

const boolean = (field, value) => (typeof value === 'boolean' ? value : fail(field, 'true or false', value));

/** Returns the options with defaults for those that are undefined. An option without a default is unknown. */
const options = (field, value, defaults) => {
  if (!isObject(value)) {
    fail(field, 'an object', value);
  }
  const unknown = Object.keys(value).find((key) => !Object.hasOwn(defaults, key));
  if (unknown !== undefined) {
    const known = Object.keys(defaults).join(', ');
    throw new TypeError(`Unknown property ${show(unknown)} in ${field}; expected one of ${known}`);
  }
  const result = { ...defaults };
  for (const key in defaults) {
    if (value[key] !== undefined) {
      result[key] = value[key];
    }
  }
  return result;
};

/** Rejects further arguments, which other libraries take and which would have no effect here. */
const noMore = (signature, rest) => {
  const extra = rest.find((value) => value !== undefined);
  if (extra !== undefined) {
    throw new TypeError(`Unexpected extra argument ${show(extra)} for ${signature}`);
  }
};

/** Copies a plain object. Object.keys would miss the content of a Map, and the getters of a class. */
const record = (field, value, sizeMax, convert) => {
  if (!isObject(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) !== null) {
    fail(field, 'a plain object', value);
  }
  const keys = Object.keys(value);
  if (keys.length > sizeMax) {
    fail(`the number of entries in ${field}`, `at most ${sizeMax}`, keys.length, RangeError);
  }
  const copy = { ...value };
  for (const key of keys) {
    copy[unicode(`each key of ${field}`, key)] = convert(`${field}.${key.slice(0, 60)}`, copy[key]);
  }
  return copy;
};

/** Rejects what JSON.stringify would silently turn into null or {}, or omit. Properties may be undefined. */
const lossless = (field) =>
  function (key, value) {
    const isInvalidDate = value === null && types.isDate(this[key]);
    const isContainer = value === null || Array.isArray(value) || isObject(value);
    const isScalar = ['string', 'boolean'].includes(typeof value) || Number.isFinite(value);
    if (isInvalidDate || !(isContainer || isScalar || (value === undefined && key !== ''))) {
      fail(key ? `${key.slice(0, 60)} in the ${field}` : field, 'a value that JSON can represent', this[key]);
    }
    return value;
  };

const json = (field, value, bytesMax = Infinity) => {
  let encoded;
  try {
    encoded = isBinary(value)
      ? fail(field, 'a value that JSON can represent', value)
      : Buffer.from(JSON.stringify(value, lossless(field)));
  } catch (cause) {
    const isOwn = `${cause?.message}`.includes(`${field} must be `);
    throw isOwn ? cause : new TypeError(`${field} must be serializable as JSON: ${cause}`, { cause });
  }
  return encoded.length <= bytesMax
    ? encoded
    : fail(field, `at most ${bytesMax} bytes of JSON`, encoded.length, RangeError);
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

const MESSAGE = {
  tenant: undefined,
  limits: {},
  headers: {},
  idempotencyKey: undefined,
  delayMs: undefined,
  at: undefined,
  ttlMs: undefined,
  name: undefined,
  maxDelayMs: 0,
  lane: undefined,
  keepMs: 0,
  everyMs: undefined,
  cron: undefined,
  zone: undefined,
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

const optional = (field, value) => (value === undefined ? '' : identifier(field, value));

/** Gives a message a random name if it has none. */
const named = (encoded) => (encoded.name ? encoded : { ...encoded, name: randomUUID(), isNameRandom: true });

/** Returns a vez.v1.NewMessage that shares nothing with the arguments. */
const message = (payload, messageOptions = {}) => {
  const given = options('message options', messageOptions, MESSAGE);
  const isJson = typeof payload !== 'string' && !isBinary(payload);
  const headers = record('headers', given.headers, HEADERS_MAX, unicode);
  if (isJson && !Object.keys(headers).some((name) => name.toLowerCase() === 'content-type')) {
    headers['content-type'] = 'application/json';
  }
  const encoded = {
    payload: isJson
      ? json('payload', payload)
      : isBinary(payload)
        ? bytes(payload)
        : Buffer.from(unicode('payload', payload)),
    headers,
    tenant: optional('tenant', given.tenant),
    limits: record('limits', given.limits, LIMITS_MAX, (field, amount) =>
      number(field, Number.isFinite(amount) ? Math.ceil(amount) : amount, 1, USED_MAX),
    ),
    idempotencyKey: optional('idempotencyKey', given.idempotencyKey),
    delayMs: delay(given),
    ttlMs: given.ttlMs === undefined ? undefined : number('ttlMs', given.ttlMs, 0, DURATION_MS_MAX),
    name: optional('name', given.name),
    maxDelayMs: number('maxDelayMs', given.maxDelayMs, 0, DURATION_MS_MAX),
    lane: optional('lane', given.lane),
    keepMs: number('keepMs', given.keepMs, 0, WEEK_MS) || undefined,
    repeat: repeat(given),
  };
  if (encoded.keepMs < 1_000) {
    fail('keepMs', '0, or at least 1000 milliseconds', given.keepMs, RangeError); // Seconds were probably meant.
  }
  return encoded.keepMs && !encoded.idempotencyKey ? named(encoded) : encoded;
};

/** A payload with options of its own, for `publishAll` and streams. */
class Message {
  constructor(payload, messageOptions = {}) {
    this.payload = payload;
    this.options = messageOptions;
  }
}

/** Returns a vez.v1.NewMessage for a payload or a Message. Its own options, headers and limits take precedence. */
const encode = (value, shared) => {
  if (value instanceof Message) {
    message('', shared); // Spreading would hide a wrong type.
    message('', value.options);
    const own = Object.fromEntries(Object.entries(value.options).filter(([, each]) => each !== undefined));
    const headers = { ...shared?.headers, ...own.headers };
    const limits = { ...shared?.limits, ...own.limits };
    return encode(value.payload, { ...shared, ...own, headers, limits });
  }
  const encoded = message(value, shared);
  if (!encoded.name && (encoded.keepMs || encoded.repeat)) {
    throw new TypeError('name is required for a schedule, and for a message with both keepMs and idempotencyKey');
  }
  return encoded;
};

/** Returns the message that opens a batch. */
const followUp = (payload, batchOptions = {}) => {
  const { timeoutMs, ...given } = options('batch options', batchOptions, { ...MESSAGE, timeoutMs: WEEK_MS });
  const encoded = encode(payload, given);
  if (encoded.idempotencyKey) {
    throw new TypeError(
      'idempotencyKey is not allowed for a batch. Use name, so that a new batch replaces the old one',
    );
  }
  const batchTimeoutMs = number('timeoutMs', timeoutMs, 1_000, DURATION_MS_MAX);
  return { ...named(encoded), batchTimeoutMs };
};

const fill = (value) =>
  typeof value === 'function'
    ? value
    : fail('the fourth argument of batch', 'a function that publishes the members', value);

/** Gives a message the tenant of its job or batch, and makes it a member. */
const within = (tenant, encoded, batch) =>
  ['', tenant].includes(encoded.tenant)
    ? { ...encoded, tenant, batch }
    : fail('tenant', `${show(tenant)}, the tenant of the job or batch`, encoded.tenant, RangeError);

/** The broker would reject an invalid report together with the acks of other jobs. */
const used = (value) => {
  const copy = record('job.used', value, USED_KEYS_MAX, (field, amount) => number(field, amount, 0, USED_MAX));
  const keys = Object.keys(copy);
  if (keys.includes('') || Buffer.byteLength(keys.join('')) > USED_BYTES_MAX) {
    fail('the set of keys in job.used', `non-empty and at most ${USED_BYTES_MAX} bytes in total`, keys, RangeError);
  }
  return copy;
};

/** Rejects handlers that return before they have done the job. */
const handler = (value) => {
  if (typeof value !== 'function' || types.isGeneratorFunction(value)) {
    fail('handler', 'a function that is not a generator', value);
  }
  if (value.length > 1) {
    throw new TypeError('handler must take only the job. Return a promise instead of calling a callback');
  }
  return value;
};

module.exports = {
  DURATION_MS_MAX,
  MESSAGE,
  Message,
  boolean,
  encode,
  fail,
  fill,
  followUp,
  handler,
  identifier,
  integer,
  isObject,
  json,
  message,
  noMore,
  number,
  optional,
  options,
  queue,
  record,
  show,
  unicode,
  used,
  within,
};
