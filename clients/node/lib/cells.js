// Cells: independent brokers or clusters, each with every queue and a subset of the tenants.
'use strict';

const { createHash } = require('node:crypto');
const validate = require('./validate.js');

// Hashing takes as long as the rest of `publish`, so the cells of this many keys are remembered.
const CACHED_MAX = 10_000;

const entriesOf = (text) =>
  text
    .split(';')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');

const decode = (key) => {
  try {
    return decodeURIComponent(key);
  } catch {
    return '';
  }
};

/** Returns the address of each cell and the cell of each pinned key, and the names of the cells for workers. */
const parse = (address) => {
  const addresses = new Map();
  const pins = new Map();
  const references = []; // Entries, each with the name of a cell that must exist.
  let consumed;
  const fail = (expected, entry) => validate.fail('each entry of address', expected, entry);
  for (const entry of entriesOf(address)) {
    const [, encodedKey, pinned] = /^pin:\s*(.*?)\s*=\s*([^=]*)$/s.exec(entry) ?? [];
    const [, name, nodes] = /^(?!(?:pin|consume)\s*=)([\w.-]{1,64})\s*=\s*([^=]+)$/.exec(entry) ?? [];
    if (pinned !== undefined) {
      const key = decode(encodedKey);
      if (key === '' || encodedKey.includes(',') || pins.has(key)) {
        fail('a pin with a single, unique, percent-encoded key', entry);
      }
      pins.set(key, pinned);
      references.push([entry, pinned]);
    } else if (entry.startsWith('consume:') && !consumed) {
      consumed = Array.from(entry.slice('consume:'.length).split(','), (each) => each.trim());
      references.push(...consumed.map((each) => [entry, each]));
    } else if (name !== undefined && !addresses.has(name)) {
      addresses.set(name, nodes);
    } else {
      const forms = 'NAME=ADDRESSES with a unique name, pin:KEY=NAME, or a single consume:NAME,NAME';
      fail(`${forms}, separated by semicolons`, entry);
    }
  }
  if (addresses.size === 0) {
    validate.fail('address', 'a list with at least one cell, such as a=https://node1;b=https://node2', address);
  }
  for (const [entry] of references.filter(([, name]) => !addresses.has(name))) {
    fail(`limited to the cells ${[...addresses.keys()].join(', ')}`, entry);
  }
  return { addresses, pins, consumed };
};

/** Returns the API key of a cell, from a key for all cells or from a list `a=KEY;b=KEY`. Errors never contain a key. */
const apiKeyOf = (text, name, names) => {
  if (typeof text !== 'string' || !(text.includes(';') || names.some((each) => text.startsWith(`${each}=`)))) {
    return text;
  }
  const own = entriesOf(text).filter((entry) => entry.split('=')[0].trim() === name && entry.includes('='));
  if (own.length !== 1) {
    throw new TypeError(
      `apiKey must have exactly one ${name}=KEY entry (separated by semicolons), but has ${own.length}`,
    );
  }
  return own[0].slice(own[0].indexOf('=') + 1).trim();
};

/** The cells of a client. An address without names is a single cell. */
class Cells {
  #pins = new Map();
  #cached = new Map();

  /** connect: takes the address, API key, function for warnings and name of a cell, and returns its parts. */
  constructor(address, apiKey, warn, connect) {
    if (!/[=;]/.test(validate.unicode('address', address))) {
      this.all = this.consumed = [{ name: '', warn, checkStays: () => {}, ...connect(address, apiKey, warn) }];
      return;
    }
    const { addresses, pins, consumed } = parse(address);
    const names = [...addresses.keys()];
    this.all = names.map((name) => {
      const warnOfCell = (text, failure) => warn(`Cell ${name}: ${text}`, failure);
      const parts = connect(
        addresses.get(name),
        apiKeyOf(apiKey, name, names),
        warnOfCell,
        names.length > 1 ? name : '',
      );
      return {
        name,
        warn: warnOfCell,
        checkStays: (queue, message) => this.#checkStays(name, queue, message),
        ...parts,
      };
    });
    this.consumed = this.all.filter(({ name }) => consumed?.includes(name) ?? true);
    pins.forEach((name, key) => this.#pins.set(key, this.all[names.indexOf(name)]));
  }

  /** Returns the cell of a tenant, or of the queue if the tenant is empty. */
  of(queue, tenant) {
    if (this.all.length === 1) {
      return this.all[0];
    }
    const key = tenant || queue;
    return this.#pins.get(key) ?? this.#cached.get(key) ?? this.#hash(key);
  }

  /** Rendezvous hashing: the cell with the highest SHA-256 of its name, a zero byte and the key. */
  #hash(key) {
    const scores = this.all.map(({ name }) => createHash('sha256').update(`${name}\0${key}`).digest());
    const cell = this.all[scores.indexOf([...scores].sort(Buffer.compare).at(-1))];
    if (this.#cached.size >= CACHED_MAX) {
      this.#cached.clear();
    }
    this.#cached.set(key, cell);
    return cell;
  }

  /** Checks a message without a tenant that must be published in the cell of its job or batch. */
  #checkStays(here, queue, { uniqueKey, isKeyRandom }) {
    const home = this.of(queue, '').name;
    if (home !== here && uniqueKey && !isKeyRandom) {
      throw new RangeError(
        `queue ${queue} belongs to cell ${home}, but this message stays in cell ${here} with its job or batch, where ` +
          'its unique key would not be found. Pin both queues to one cell, or use a tenant',
      );
    }
  }

  /** Returns each cell for workers with its part of a concurrency. */
  divide(concurrency) {
    const count = this.consumed.length;
    if (concurrency < count) {
      throw new RangeError(
        `concurrency must be at least ${count}, one per cell, but is ${concurrency}. Raise it, or choose ` +
          'cells with consume:NAME in the address',
      );
    }
    const offset = Math.floor(Math.random() * count); // So that many workers spread their remainders evenly.
    return this.consumed.map((cell, index) => [cell, Math.floor((concurrency + ((index + offset) % count)) / count)]);
  }
}

module.exports = { Cells };
