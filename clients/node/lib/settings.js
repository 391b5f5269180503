// Converts settings to vez.v1.Settings. The broker checks their ranges, but protobuf would silently convert wrong types.
'use strict';

const validate = require('./validate.js');

const whole = (max) => (field, value) => validate.integer(field, value, 0, max);
const count = whole(2 ** 31 - 1);
const largeCount = whole(Number.MAX_SAFE_INTEGER);
const milliseconds = (field, value) => validate.number(field, value, 0, Number.MAX_SAFE_INTEGER);
const decimal = (field, value) => (Number.isFinite(value) ? value : validate.fail(field, 'a finite number', value));
const { boolean, unicode } = validate;
const strings = (field, value) => validate.record(field, value, Infinity, unicode);

const names = (field, value) =>
  Array.isArray(value)
    ? Array.from(value, (name) => unicode(`each entry of ${field}`, name))
    : validate.fail(field, 'an array of strings', value);

/** Returns a function that checks an object of settings. It omits those that are undefined. */
const group =
  (checks, prefix = '') =>
  (field, value) => {
    const known = Object.fromEntries(Object.keys(checks).map((name) => [name, undefined]));
    const given = Object.entries(validate.options(field, value, known)).filter(([, each]) => each !== undefined);
    return Object.fromEntries(given.map(([name, each]) => [name, checks[name](prefix + name, each)]));
  };

const RATES = { concurrency: count, rate: decimal, burst: decimal };

const ofQueue = group({
  perTenant: group({ ...RATES, backlog: largeCount }, 'perTenant.'),
  perLane: group({ concurrency: count, rate: decimal }, 'perLane.'),
  requireTenant: boolean,
  sharedLimits: names,
  timeoutMs: milliseconds,
  visibilityTimeoutMs: milliseconds,
  maxAttempts: count,
  retryDelaysMs: validate.retryDelays,
  delayMs: milliseconds,
  ttlMs: milliseconds,
  fairBy: unicode,
  keepOrder: boolean,
  idempotencyScope: unicode,
  idempotencyWindowMs: milliseconds,
  deadLetterQueue: unicode,
  tags: strings,
  attributes: strings,
  onEnqueue: unicode,
  onFailure: unicode,
  paused: boolean,
});

/** Returns undefined without settings, so that the call only creates the queue. */
const queue = (value) => {
  const settings = ofQueue('settings', value);
  if (Object.keys(settings.perTenant ?? {}).length > 0) {
    settings.requireTenant ??= true; // A forgotten tenant would turn these limits into limits of the queue.
  }
  return Object.keys(settings).length > 0 ? settings : undefined;
};

const tenant = (value) => group({ ...RATES, backlog: largeCount, weight: count, paused: boolean })('settings', value);
const limit = (value) => group({ ...RATES, paused: boolean })('settings', value);

module.exports = { limit, queue, tenant };
