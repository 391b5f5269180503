// Connections to the nodes of a cluster.
'use strict';

const { readFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const grpc = require('@grpc/grpc-js');
const { VezError, noAnswer, ofStatus } = require('./errors.js');
const { root } = require('./protocol.js');
const validate = require('./validate.js');

/** Codes with which any stream ends if a retry cannot succeed. */
const REJECTED = ['UNAUTHENTICATED', 'PERMISSION_DENIED', 'UNIMPLEMENTED'];

/** Any broker accepts a message or a request of this size. */
const SAFE_REQUEST_BYTES = 32 * 1024;

const DEFAULT_MESSAGE_BYTES = 4 * 1024 * 1024;

const BATCH_ITEMS = 512;

const DEFAULT_PORT = 5555;

// A node that has not opened a stream after this time is replaced by another.
const OPEN_MS = 5_000;

// gRPC has no timeout for connecting, so a channel that has been without a connection for this time is replaced.
const CONNECT_MS = 10_000;

// The range in which the client follows the broker's advice on when to retry.
const ADVICE_MS_MIN = 10;
const ADVICE_MS_MAX = 10_000;

// Enough for gRPC to write a request.
const CANCEL_MS = 200;

const LOOPBACK = /^((.+\.)?localhost\.?|127(\.\d+){3}|\[::1\]):\d+$/i;

const OPTIONS = {
  'grpc.use_local_subchannel_pool': 1, // A new channel makes a new connection.
  'grpc.service_config_disable_resolution': 1, // Saves a DNS query, for which every call would wait.
  'grpc.max_receive_message_length': -1, // The broker enforces the size limit; gRPC's default of 4 MiB may be too low.
  // Without pings, consumers would never notice that the node hangs, or has lost its power or its network.
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 10_000,
  'grpc.keepalive_permit_without_calls': 1,
  // By default, gRPC waits for up to two minutes before it connects to a restarted node.
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
};

/** Exponential backoff with jitter, so that clients do not all reconnect at once. */
class Backoff {
  static #FIRST_MS = 20;
  static #LAST_MS = 1_000;

  // Without a failure for this time, the next delay is short again.
  static #CALM_MS = 10_000;

  /** Whether the next delay is the longest for the first time, so that a person should know. */
  hasPeaked = false;

  #nextMs = Backoff.#FIRST_MS;
  #failedAt = performance.now();

  /** Notes a failure, and returns the delay before the next attempt in milliseconds. */
  next() {
    const now = performance.now();
    const delay = now - this.#failedAt > Backoff.#CALM_MS ? Backoff.#FIRST_MS : this.#nextMs;
    this.#nextMs = Math.min(Backoff.#LAST_MS, 2 * delay);
    this.hasPeaked = delay < Backoff.#LAST_MS && this.#nextMs === Backoff.#LAST_MS;
    this.#failedAt = now;
    return (delay * (1 + Math.random())) / 2;
  }
}

/** A bidirectional streaming call. */
class Stream {
  hasEnded = false;
  #call;
  #responses;
  #method;
  #cancelTimer;

  constructor(node, method, metadata) {
    const request = root.lookupType(`vez.v1.${method}Request`);
    const response = root.lookupType(`vez.v1.${method}Response`);
    this.node = node;
    this.#method = method;
    this.#call = node.client().makeBidiStreamRequest(
      `/vez.v1.VezService/${method}`,
      (value) => request.encode(value).finish(),
      (bytes) => response.toObject(response.decode(bytes), { longs: Number, enums: String, defaults: true }),
      metadata,
    );
    this.#call.on('error', () => {}); // The status says the same.
    this.#responses = this.#call[Symbol.asyncIterator]();

    /** Why the stream has ended. */
    this.error = new Promise((resolve) => {
      this.#call.once('status', (status) => {
        this.hasEnded = true;
        clearTimeout(this.#cancelTimer);
        resolve(this.#cancelTimer ? noAnswer() : ofStatus(status));
      });
    });

    /** The response headers, which the broker sends as soon as the stream is open; undefined if it has ended. */
    this.headers = new Promise((resolve) => {
      const timer = setTimeout(() => this.cancel(), OPEN_MS);
      const end = (metadata) => {
        clearTimeout(timer);
        resolve(metadata);
      };
      this.#call.once('metadata', end);
      this.error.then(() => end());
    });
  }

  /** Waits for the broker's size limit. Returns its default if the header is invalid, and 0 if it has ended. */
  async bytesMax() {
    const headers = await this.headers;
    const stated = headers?.get('vez-max-message-bytes')[0];
    return headers ? Number(/^[1-9]\d{3,8}$/.test(stated) ? stated : DEFAULT_MESSAGE_BYTES) : 0;
  }

  /** Sends a request, unless the stream has ended. */
  send(request) {
    if (this.#call.writable) {
      this.#call.write(request);
    }
  }

  /** Returns the next response, or undefined if the stream has ended. */
  async receive() {
    try {
      return (await this.#responses.next()).value;
    } catch {
      return undefined;
    }
  }

  /** Sends no further requests. The broker answers the others and ends the call. */
  end() {
    this.#call.end();
  }

  /** Breaks the call off, with the same effect as a crash. */
  cancel() {
    if (this.#method !== 'Subscribe') {
      this.#call.cancel();
    } else if (!this.#cancelTimer && !this.hasEnded) {
      // Node.js half-closes a stream that it cancels, and the broker would release jobs that still run. So first make
      // the broker end the call, by opening the subscription a second time.
      this.send({ open: {} });
      this.#cancelTimer = setTimeout(() => this.#call.cancel(), CANCEL_MS);
    }
  }
}

/** Returns HOST:PORT of each node, and whether they use TLS. */
const parse = (addresses) => {
  if (/[=;]/.test(validate.unicode('address', addresses))) {
    throw new TypeError(
      'address: cells are no longer supported: list the nodes of one cluster, separated by commas, ' +
        'and scale out with Raft groups',
    );
  }
  const targets = [];
  const protocols = [];
  for (const part of addresses.split(',')) {
    const text = part.trim();
    const match = /^(?:(https?):\/\/)?(\[[^\]]+\]|[^:/?#@\s]+)(?::(\d+))?\/?$/.exec(text);
    if (!match || match[3] < 1 || match[3] > 65_535) {
      validate.fail('address', 'http://HOST:PORT or https://HOST:PORT', text);
    }
    const [, protocol = protocols.at(-1) ?? 'http', host, port = DEFAULT_PORT] = match;
    targets.push(`${host}:${port}`);
    protocols.push(protocol);
  }
  if (new Set(protocols).size > 1) {
    throw new TypeError(`Cannot mix http:// and https:// addresses: ${addresses}`);
  }
  return { targets, isSecure: protocols[0] === 'https' };
};

/** Returns the content of a PEM file, or the value itself if it is such content. Errors never contain a private key. */
const pem = (field, value) => {
  if (value === undefined || Buffer.isBuffer(value)) {
    return value;
  }
  if (typeof value !== 'string' || value === '') {
    throw new TypeError(`${field} must be the path or the contents of a PEM file`);
  }
  let content;
  try {
    content = value.includes('-----BEGIN') ? Buffer.from(value) : readFileSync(value);
  } catch (cause) {
    throw new Error(`Cannot read ${field}: ${cause.message}`, { cause });
  }
  if (!content.includes('-----BEGIN')) {
    throw new TypeError(`${field} must be a PEM file, but ${value} is not in PEM format`);
  }
  return content;
};

const credentialsOf = (tls, isSecure) => {
  const { ca, cert, key } = validate.options('tls', tls, { ca: undefined, cert: undefined, key: undefined });
  if (!isSecure) {
    if ([ca, cert, key].some((each) => each !== undefined)) {
      throw new TypeError('address must start with https:// because the tls option is set');
    }
    return grpc.credentials.createInsecure();
  }
  const trusted = pem('tls.ca', ca) ?? pem('VEZ_TLS_CA_CERT', process.env.VEZ_TLS_CA_CERT || undefined);
  return grpc.credentials.createSsl(trusted, pem('tls.key', key), pem('tls.cert', cert));
};

/** The channel to one node. */
class Node {
  #create;
  #client;
  #usableAt;

  constructor(target, credentials) {
    const options = { ...OPTIONS, 'grpc.enable_http_proxy': LOOPBACK.test(target) ? 0 : 1 };
    this.#create = () => new grpc.Client(`dns:${target}`, credentials, options);
  }

  /** Returns the gRPC client for the next call. */
  client() {
    const { IDLE, READY } = grpc.connectivityState;
    if ([IDLE, READY].includes(this.#client?.getChannel().getConnectivityState(false))) {
      this.#usableAt = performance.now();
    } else if (!this.#client || performance.now() - this.#usableAt > CONNECT_MS) {
      this.close();
      this.#client = this.#create();
      this.#usableAt = performance.now();
    }
    return this.#client;
  }

  close() {
    this.#client?.close();
  }
}

/**
 * The nodes of a cluster. New calls go to the same node until it fails, then to the next one.
 *
 * Each node has its own channel, because its certificate must match its own name. Channels connect lazily.
 */
class Nodes {
  #nodes;
  #metadata = new grpc.Metadata();
  #warn;

  constructor(addresses, apiKey, tls, warn) {
    const { targets, isSecure } = parse(addresses);
    const credentials = credentialsOf(tls, isSecure);
    if (typeof apiKey !== 'string' || /[^ -~]/.test(apiKey)) {
      throw new TypeError('apiKey must be a string of printable ASCII characters, without line breaks');
    }
    if (apiKey && !isSecure && !targets.every((target) => LOOPBACK.test(target))) {
      warn(`The API key is sent in clear text to ${addresses}. Use https:// to protect it`);
    }
    this.#warn = warn;
    this.#nodes = targets.map((target) => new Node(target, credentials));
    // So that clients with the same addresses use all nodes.
    this.#nodes.unshift(...this.#nodes.splice(Math.floor(Math.random() * this.#nodes.length)));
    if (apiKey) {
      this.#metadata.set('authorization', `Bearer ${apiKey}`);
    }
  }

  /** Opens a stream of the method `Publish` or `Subscribe`, without waiting. */
  open(method) {
    return new Stream(this.#nodes[0], method, this.#metadata);
  }

  /**
   * Makes a unary call of a method such as `VezService/Cancel`, and repeats it after errors for which `shouldRepeat`
   * holds. Throws a VezError if no node has executed it in time.
   */
  async call(method, fields, timeoutMs, shouldRepeat) {
    const [service, name] = method.split('/');
    const { resolvedRequestType: request, resolvedResponseType: response } = root
      .lookupService(service)
      .methods[name].resolve();
    const deadline = Date.now() + timeoutMs;
    const backoff = new Backoff();
    for (;;) {
      const node = this.#nodes[0];
      const answer = await new Promise((resolve) => {
        node.client().makeUnaryRequest(
          `/vez.v1.${method}`,
          (value) => request.encode(value).finish(),
          (bytes) => response.toObject(response.decode(bytes), { longs: Number, enums: String, defaults: true }),
          fields,
          this.#metadata,
          { deadline },
          (error, value) => resolve(error ? ofStatus(error) : value),
        );
      });
      if (!(answer instanceof VezError)) {
        return answer;
      }
      const delay = this.delayAfter(answer, backoff);
      if (answer.code === 'UNAVAILABLE') {
        this.#leave(node);
      }
      if (!shouldRepeat(answer)) {
        throw answer;
      }
      if (Date.now() + delay > deadline) {
        throw new VezError('DEADLINE_EXCEEDED', `${name} did not succeed within ${timeoutMs} ms: ${answer.message}`);
      }
      await sleep(delay);
    }
  }

  /** Returns the delay before a call is repeated. Warns once if no broker is available for about a second. */
  delayAfter(error, backoff) {
    if (error.retryAfterMs !== undefined) {
      return Math.min(Math.max(error.retryAfterMs, ADVICE_MS_MIN), ADVICE_MS_MAX);
    }
    const delay = backoff.next();
    if (backoff.hasPeaked && error.code === 'UNAVAILABLE') {
      this.#warn(`No broker is available, retrying: ${error.message}`);
    }
    return delay;
  }

  /** Ends a stream. New calls go to another node. */
  leave(stream) {
    stream.end();
    this.#leave(stream.node);
  }

  #leave(node) {
    if (this.#nodes[0] === node) {
      this.#nodes.push(this.#nodes.shift());
    }
  }

  close() {
    for (const node of this.#nodes) {
      node.close();
    }
  }
}

/** Removes and returns the first items, at least one if there is any, as far as their `bytes` fit into a request. */
const takeBatch = (items, bytesMax) => {
  let bytes = 0;
  const end = items.findIndex((item, index) => (bytes += item.bytes) > bytesMax || index === BATCH_ITEMS);
  return items.splice(0, end < 0 ? items.length : Math.max(1, end));
};

module.exports = { Backoff, Nodes, REJECTED, SAFE_REQUEST_BYTES, takeBatch };
