// The calls of the service VezAdmin.
'use strict';

const { OUTCOME_UNKNOWN, VezError } = require('./errors.js');
const { root } = require('./protocol.js');
const validate = require('./validate.js');

// A missing value must not widen these filters to all messages.
const FILTERS = ['tenant', 'lane', 'error'];

// Only gRPC's text shows that a request never left this process.
const NOT_SENT = /No connection established|Name resolution failed/;

const wasNotExecuted = (error) => error.isRetryable && (error.reason !== '' || NOT_SENT.test(error.message));

const valueOf = (path, { type, resolvedType }, value) => {
  if (resolvedType?.values) {
    const names = Object.keys(resolvedType.values);
    return names.includes(value)
      ? resolvedType.values[value]
      : validate.fail(path, `one of ${names.join(', ')}`, value);
  }
  if (resolvedType) {
    return requestOf(path, resolvedType, value);
  }
  if (type.includes('int')) {
    validate.integer(path, value, 0, type.endsWith('32') ? 2 ** 32 - 1 : Number.MAX_SAFE_INTEGER);
  }
  return type === 'string' ? validate.unicode(path, value) : value;
};

/** protobuf.js would ignore a misspelt filter, and so purge the messages of all tenants. */
const requestOf = (path, type, given) => {
  validate.options(path, given, type.fields);
  const request = {};
  for (const [name, value] of Object.entries(given)) {
    const field = type.fields[name].resolve();
    const convert = (each) => valueOf(`${path}.${name}`, field, each);
    if ((value !== undefined && value !== null) || FILTERS.includes(name)) {
      request[name] = field.map ? value : field.repeated && Array.isArray(value) ? value.map(convert) : convert(value);
    }
  }
  const problem = type.verify(request);
  if (problem) {
    throw new TypeError(`${path}.${problem}`);
  }
  return request;
};

const call = async (publisher, method, given = {}, ...rest) => {
  validate.noMore('an admin call, which takes one request', rest);
  const request = requestOf('request', method.resolve().resolvedRequestType, given);
  if (method.options?.idempotency_level === 'NO_SIDE_EFFECTS') {
    return publisher.query(`VezAdmin/${method.name}`, request);
  }
  return publisher.call(`VezAdmin/${method.name}`, request, wasNotExecuted).catch((error) => {
    const isUnknown = error.isRetryable && !wasNotExecuted(error);
    throw isUnknown ? new VezError(error.code, `outcome unknown: ${error.message}`, OUTCOME_UNKNOWN) : error;
  });
};

/** Returns `client.admin`. */
const adminOf = (publisher) => {
  const admin = {};
  for (const method of root.lookupService('vez.v1.VezAdmin').methodsArray) {
    admin[method.name.replace(/^./, (first) => first.toLowerCase())] = call.bind(null, publisher, method);
  }
  return admin;
};

module.exports = { adminOf };
