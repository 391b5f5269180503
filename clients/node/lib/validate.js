// Validates and copies the client's arguments. Each function returns the value to use, or throws a TypeError or a
// RangeError that names the field.
'use strict';

const { inspect, types } = require('node:util');

// Limits of the broker.
const DURATION_MS_MAX = 315_360_000_000;
const RETRY_DELAYS_MAX = 16;
const RETRY_DELAY_MS_MAX = 604_800_000;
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

const retryDelays = (field, value) => {
  if (!Array.isArray(value) || value.length < 1 || value.length > RETRY_DELAYS_MAX) {
    const Type = Array.isArray(value) ? RangeError : TypeError;
    fail(field, `an array of 1 to ${RETRY_DELAYS_MAX} delays, such as [0] to retry at once`, value, Type);
  }
  return Array.from(value, (each, index) => number(`${field}[${index}]`, each, 0, RETRY_DELAY_MS_MAX));
};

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

const optional = (field, value) => (value === undefined ? '' : identifier(field, value));

const type = (value) =>
  /[\p{White_Space}\p{Cc}[\]]/u.test(identifier('type', value))
    ? fail('type', 'a name without whitespace, control characters or brackets', value, RangeError)
    : value;

const fill = (value) =>
  typeof value === 'function'
    ? value
    : fail('the second argument of batch', 'a function that publishes the members', value);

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
const handler = (value, parameters = ['job']) => {
  if (typeof value !== 'function' || types.isGeneratorFunction(value)) {
    fail('handler', 'a function that is not a generator', value);
  }
  if (value.length > parameters.length) {
    throw new TypeError(
      `handler must take only (${parameters.join(', ')}). Return a promise instead of calling a callback`,
    );
  }
  return value;
};

module.exports = {
  DURATION_MS_MAX,
  USED_MAX,
  boolean,
  fail,
  fill,
  handler,
  identifier,
  integer,
  isBinary,
  isObject,
  json,
  noMore,
  number,
  optional,
  options,
  queue,
  record,
  retryDelays,
  show,
  type,
  unicode,
  used,
};
