// Converts typed payloads to JSON and back, and finds what JSON or a schema's coercion would change in silence.
// Errors name fields, but never contain values.
'use strict';

const { types } = require('node:util');
const { isObject } = require('./validate.js');
const { Decline } = require('./verdicts.js');

const UTF8 = new TextDecoder('utf-8', { fatal: true });
const TIME = /^(\d{4}-\d\d-\d\d)T([01]\d|2[0-3]):\d\d:\d\d(?:\.\d{1,3}0*)?(?:Z|[+-]\d\d:\d\d)$/i;
const DECIMAL = /^-?(0|[1-9]\d*)(\.\d+)?$/;
const NUMBER = /-?\d+(?:\.\d+)?(?:e[+-]?\d+)?/iy;

/** A part of the payload that would not arrive exactly. */
class Inexact extends Error {
  constructor(path, problem) {
    super(`${['payload', ...path.map((key) => String(key).slice(0, 60))].join('.')} ${problem}`);
  }
}

const kindOf = (value) =>
  value === null ? 'null' : typeof value === 'object' ? (value.constructor?.name ?? 'Object') : typeof value;

const digitsOf = (number) => /[1-9](?:\d*[1-9])?/.exec(number.replace(/\.|e.*/gi, ''))?.[0] ?? '';

/** Returns whether the nearest float has all digits of a number. */
const fitsFloat = (text) => {
  const value = Number(text);
  if (String(value) === text) {
    return true;
  }
  const digits = digitsOf(text);
  const has = (precision) => digitsOf(value.toExponential(precision)) === digits;
  return Number.isFinite(value) && (has() || (digits.length <= 100 && has(digits.length - 1)));
};

/** Like JSON.stringify, but writes a bigint as a number, and rejects what would become null or {}. */
const stringify = (given, path = []) => {
  const value = typeof given?.toJSON === 'function' && typeof given !== 'bigint' ? given.toJSON() : given;
  const part = (key) => stringify(value[key], [...path, key]);
  if (typeof value === 'string' && /\p{Surrogate}/u.test(value)) {
    throw new Inexact(path, 'must be valid Unicode without unpaired surrogates');
  } else if (typeof value === 'bigint') {
    return String(value);
  } else if (['string', 'boolean'].includes(typeof value) || Number.isFinite(value) || given === null) {
    return JSON.stringify(value);
  } else if (path.length > 500) {
    throw new Inexact(path.slice(0, 5), 'has a circular reference or is nested too deeply');
  } else if (Array.isArray(value)) {
    return `[${Array.from(value.keys(), part)}]`;
  } else if (isObject(value)) {
    const keys = Object.keys(value).filter((key) => value[key] !== undefined);
    return `{${keys.map((key) => `${stringify(key, path)}:${part(key)}`)}}`;
  }
  const what = typeof given === 'number' ? given : kindOf(given);
  throw new Inexact(path, `must be a value that JSON can represent, but is ${types.isDate(given) ? 'invalid' : what}`);
};

/**
 * Like JSON.parse, but rejects duplicate keys and numbers that would be rounded.
 * allowsBigInt: returns unsafe integers as bigints instead, so that a schema can accept, reject or ignore them.
 */
const parse = (text, allowsBigInt) => {
  const root = { value: JSON.parse(text) };
  const open = [{ container: root, key: 'value' }]; // The enclosing objects and arrays, with their current keys.
  const fail = (problem) => {
    const path = open.slice(1).map(({ key }) => key);
    throw new Inexact(path, problem);
  };
  const containerOf = (parent, { key }) => (Object.hasOwn(Object(parent), key) ? parent[key] : undefined);
  for (let at = 0; at < text.length; at++) {
    const next = text[at];
    const top = open[open.length - 1];
    if (next === '{' || next === '[') {
      const container = containerOf(top.container, top);
      open.push(next === '{' ? { container, key: undefined, keys: new Set() } : { container, key: 0 });
    } else if (next === '}' || next === ']') {
      open.pop();
    } else if (next === ',') {
      top.key = top.keys ? undefined : top.key + 1;
    } else if (next === '"') {
      const start = at++;
      while (text[at] !== '"') {
        at += text[at] === '\\' ? 2 : 1;
      }
      if (top.key === undefined) {
        const key = text.slice(start + 1, at);
        top.key = key.includes('\\') ? JSON.parse(`"${key}"`) : key;
        if (top.keys.size === top.keys.add(top.key).size) {
          fail('occurs twice');
        }
      }
    } else if (next === '-' || (next >= '0' && next <= '9')) {
      NUMBER.lastIndex = at;
      const [number] = NUMBER.exec(text);
      at += number.length - 1;
      if (allowsBigInt && /^-?\d{16,1000}$/.test(number) && !Number.isSafeInteger(Number(number))) {
        if (containerOf(top.container, top) !== undefined) {
          top.container[top.key] = BigInt(number); // Otherwise, a duplicate key follows.
        }
      } else if (!fitsFloat(number)) {
        fail('would be rounded. Send it as a string, or read an integer with a schema such as z.coerce.bigint()');
      }
    }
  }
  return root.value;
};

const isExactTime = (text) => {
  const day = typeof text === 'string' && TIME.exec(text)?.[1];
  return Boolean(day) && new Date(day).toJSON()?.startsWith(day); // Date takes February 30 for March 2.
};

/** Returns what the input should have been, if the output is a lossy result of Date(), Number() and so on. */
const expectedBy = (input, output) => {
  // An object from JSON may have a toString that is not a function.
  const plain = (each) => (isObject(each) ? {} : each);
  const value = Array.isArray(input) ? input.flat(Infinity).map(plain) : plain(input);
  const text = String(value);
  if (types.isDate(output)) {
    const isCoerced = typeof value !== 'bigint' && new Date(value).getTime() === output.getTime();
    return isCoerced && !isExactTime(value) && 'an RFC 3339 time with a time zone and at most milliseconds';
  }
  switch (typeof output) {
    case 'number':
      return Number(value) === output && !(DECIMAL.test(text) && fitsFloat(text)) && 'a number that a float can hold';
    case 'bigint':
      return Number(value) === Number(output) && text !== String(output) && 'an integer';
    case 'boolean':
      return Boolean(input) === output && ![String(output), String(Number(output))].includes(text) && 'a boolean';
    default:
      return text === output && (input === undefined || typeof input === 'object') && !input?.toJSON && 'a string';
  }
};

/** Rejects what z.coerce and its likes make of an unfit value, such as 1970 of null. Other transformations are allowed. */
const checkCoercion = (input, output, path = []) => {
  if ((isObject(input) && isObject(output)) || (Array.isArray(input) && Array.isArray(output))) {
    if (Object.hasOwn(input, '__proto__') && !Object.hasOwn(output, '__proto__')) {
      throw new Inexact(path, 'has the key __proto__, which the schema drops');
    }
    for (const key of input === output ? [] : Object.keys(output)) {
      if (input[key] !== output[key]) {
        checkCoercion(input[key], output[key], [...path, key]);
      }
    }
  } else if (kindOf(input) !== kindOf(output) && (input !== undefined || output === 'undefined')) {
    const expected = expectedBy(input, output);
    if (expected) {
      throw new Inexact(path, `must be ${expected}; the schema's coercion would change its value`);
    }
  }
};

/** Rejects the first part of a payload that differs from what a handler would get. */
const compare = (sent, arrived, path = []) => {
  const [kind, other] = [kindOf(sent), kindOf(arrived)];
  if (kind !== other) {
    throw new Inexact(path, `is a ${kind}, but would arrive as ${other}. Give the job type a schema that restores it`);
  } else if (typeof sent?.toJSON !== 'function' && (isObject(sent) || Array.isArray(sent))) {
    for (const key of new Set([...Object.keys(sent), ...Object.keys(arrived)])) {
      if (sent[key] !== arrived[key]) {
        compare(sent[key], arrived[key], [...path, key]);
      }
    }
  } else if (sent !== arrived && stringify(sent, path) !== stringify(arrived, path)) {
    throw new Inexact(path, 'changes when the worker parses it again. Transform it outside the schema');
  }
};

/** Throws a `Decline` unless the bytes are JSON that `parse` accepts. */
const decode = (bytes, allowsBigInt = false) => {
  try {
    return parse(UTF8.decode(bytes), allowsBigInt);
  } catch (error) {
    // The error of JSON.parse quotes the payload.
    throw new Decline(
      `invalid payload: ${error instanceof Inexact ? error.message : 'cannot decode the payload as JSON'}`,
    );
  }
};

module.exports = { Inexact, checkCoercion, compare, decode, parse, stringify };
