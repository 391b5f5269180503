// Job types, which build messages and handlers with a checked payload.
'use strict';

const { dispatcher } = require('./job-router.js');
const { INHERITED, Message, OPTIONS, checkOptions, labelAsJson } = require('./message.js');
const exact = require('./payload.js');
const { LIMITS, singleAttemptTypes } = require('./type-limits.js');
const validate = require('./validate.js');
const { Decline } = require('./verdicts.js');

const ISSUES_SHOWN = 5;

const DEFINITION = {
  queue: undefined,
  schema: undefined,
  maxAttempts: undefined,
  timeoutMs: undefined,
  retryDelaysMs: undefined,
  ...OPTIONS,
};

/** Omits the issue's message, in which some libraries quote the payload. */
const describeIssue = ({ path = [], expected, code }) => {
  const field = ['payload', ...Array.from(path, (segment) => String(segment?.key ?? segment))].join('.');
  const rule = typeof expected === 'string' ? `expected ${expected}` : code;
  return typeof rule === 'string' ? `${field} (${rule})` : field;
};

/** Runs a check, and reports an inexact value as an `Invalid` error. */
const naming = (name, Invalid, check) => {
  try {
    return check();
  } catch (error) {
    throw error instanceof exact.Inexact
      ? new Invalid(`invalid payload for job type ${name}: ${error.message}`)
      : error;
  }
};

/** Returns the schema's output, or throws an `Invalid` error. */
const parse = (name, schema, value, Invalid, source = ', as decoded from JSON') => {
  let result;
  try {
    result = schema['~standard'].validate(value);
  } catch {
    result = { issues: [{ code: 'the schema threw an error' }] }; // That error may quote the payload.
  }
  if (typeof result.then === 'function') {
    result.then(undefined, () => {});
    throw new TypeError(`The schema of job type ${name} must be synchronous, and must not throw`);
  }
  if (result.issues) {
    const issues = Array.from(result.issues).slice(0, ISSUES_SHOWN).map(describeIssue).join(', ');
    const error = new Invalid(`invalid payload for job type ${name}${source}: ${issues}`);
    throw Object.defineProperty(error, 'issues', { value: result.issues }); // Not enumerable, so it is not logged.
  }
  naming(name, Invalid, () => exact.checkCoercion(value, result.value));
  return result.value;
};

/** Returns the JSON of the schema's output, from which a handler gets the same values. */
const encode = (name, schema, payload) =>
  naming(name, TypeError, () => {
    const sent = schema ? parse(name, schema, payload, TypeError, '') : payload;
    const text = exact.stringify(sent);
    const decoded = exact.parse(text, Boolean(schema));
    exact.compare(sent, schema ? parse(name, schema, decoded, TypeError) : decoded);
    return Buffer.from(text);
  });

/** Returns a message's options on top of its type's defaults. */
const merge = (defaults, own) => {
  const given = checkOptions('message options', own, defaults);
  if (given.type !== defaults.type) {
    validate.fail('type', 'omitted, because the job type sets it', given.type);
  }
  for (const field of ['headers', 'limits']) {
    given[field] = { ...defaults[field], ...validate.record(field, given[field], Infinity, (_, value) => value) };
  }
  if (own.at !== undefined) {
    given.delayMs = own.delayMs;
  }
  if (own.cron !== undefined || own.everyMs !== undefined) {
    for (const field of ['delayMs', 'maxDelayMs', 'keepMs', 'onConflict']) {
      given[field] = own[field]; // These defaults cannot apply to a schedule.
    }
  }
  labelAsJson(given.headers);
  return given;
};

/** Otherwise, a handler that mistakes the job for the payload would read undefined, and succeed. */
const guardPayloadFields = (job, payload) => {
  for (const field of Object.keys(payload).filter((key) => !(key in job) && key !== 'toJSON')) {
    Object.defineProperty(job, field, {
      configurable: true,
      get() {
        throw new TypeError(`A job has no property ${field}. The payload is the second argument: (job, payload)`);
      },
      set(value) {
        Object.defineProperty(this, field, { value, writable: true, enumerable: true });
      },
    });
  }
};

const jobType = (name, definition, ...rest) => {
  validate.noMore('jobType(name, options)', rest);
  validate.type(name);
  const { queue, schema, maxAttempts, timeoutMs, retryDelaysMs, ...given } = checkOptions(
    'job type options',
    definition,
    DEFINITION,
  );
  const misplaced = ['uniqueKey', 'idempotencyKey', 'at', 'type'].find((field) => given[field] !== undefined);
  if (misplaced) {
    throw new TypeError(`${misplaced} is an option of a single message, and cannot be a default of a job type`);
  }
  if (schema !== undefined && typeof schema?.['~standard']?.validate !== 'function') {
    validate.fail('schema', 'a Standard Schema, such as one from Zod or Valibot', schema);
  }
  new Message(queue, '', { ...given, uniqueKey: name }); // Validates the queue and the defaults.
  const defaults = { ...given, type: name, headers: { ...given.headers }, limits: { ...given.limits } };
  const limits = {
    name,
    maxAttempts: maxAttempts === undefined ? undefined : validate.integer('maxAttempts', maxAttempts, 1, 2 ** 32 - 1),
    timeoutMs:
      timeoutMs === undefined ? undefined : validate.number('timeoutMs', timeoutMs, 1, validate.DURATION_MS_MAX),
    retryDelaysMs: retryDelaysMs === undefined ? [] : validate.retryDelays('retryDelaysMs', retryDelaysMs),
    warned: new Set(),
  };
  if (limits.maxAttempts === 1) {
    singleAttemptTypes.add(name);
  }

  const message = (payload, options = {}, ...extra) => {
    validate.noMore('message(payload, options)', extra);
    const built = new Message(queue, encode(name, schema, payload), merge(defaults, options));
    const inherited = Object.keys(defaults).filter((field) => options[field] === undefined);
    INHERITED.set(built, inherited);
    return built;
  };

  const handler = (work, ...extra) => {
    validate.noMore('handler((job, payload) => ...)', extra);
    validate.handler(work, ['job', 'payload']);
    const typed = (job) => {
      job.isLastAttempt = job[LIMITS].restrict(limits) || job.isLastAttempt;
      const payload = schema ? parse(name, schema, exact.decode(job.payload, true), Decline) : job.json();
      if (work.length === 1 && validate.isObject(payload)) {
        guardPayloadFields(job, payload);
      }
      return work(job, payload);
    };
    return dispatcher([{ name, queue, handler: typed }]);
  };

  return Object.freeze({ name, queue, message, handler });
};

module.exports = { jobType };
