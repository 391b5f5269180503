// Chooses the node for each call, and fails over to another.
'use strict';

const { setTimeout: sleep } = require('node:timers/promises');
const grpc = require('@grpc/grpc-js');
const { Backoff } = require('./backoff.js');
const { LOOPBACK, credentialsOf, parseAddress } = require('./endpoints.js');
const { VezError, ofStatus } = require('./errors.js');
const { root } = require('./protocol.js');
const { Stream } = require('./stream.js');

// gRPC has no timeout for connecting, so a channel that has been without a connection for this time is replaced.
const CONNECT_MS = 10_000;

// The client clamps the broker's retry delay to this range.
const RETRY_AFTER_MS_MIN = 10;
const RETRY_AFTER_MS_MAX = 10_000;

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
    const { targets, isSecure } = parseAddress(addresses);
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
   * holds. Throws a VezError if no node has executed it in time, and the reason of the optional signal if it aborts.
   */
  async call(method, fields, timeoutMs, shouldRepeat, signal = undefined) {
    const [service, name] = method.split('/');
    const { resolvedRequestType: request, resolvedResponseType: response } = root
      .lookupService(service)
      .methods[name].resolve();
    const deadline = Date.now() + timeoutMs;
    const backoff = new Backoff();
    for (;;) {
      const node = this.#nodes[0];
      let call;
      const cancel = () => call.cancel();
      const answer = await new Promise((resolve) => {
        call = node.client().makeUnaryRequest(
          `/vez.v1.${method}`,
          (value) => request.encode(value).finish(),
          (bytes) => response.toObject(response.decode(bytes), { longs: Number, enums: String, defaults: true }),
          fields,
          this.#metadata,
          { deadline },
          (error, value) => resolve(error ? ofStatus(error) : value),
        );
        signal?.addEventListener('abort', cancel);
      });
      signal?.removeEventListener('abort', cancel);
      signal?.throwIfAborted();
      if (!(answer instanceof VezError)) {
        return answer;
      }
      const delay = this.delayAfter(answer, backoff);
      if (answer.code === 'UNAVAILABLE') {
        this.#failOver(node);
      }
      if (!shouldRepeat(answer)) {
        throw answer;
      }
      if (Date.now() + delay > deadline) {
        throw new VezError('DEADLINE_EXCEEDED', `${name} did not succeed within ${timeoutMs} ms: ${answer.message}`);
      }
      await sleep(delay, undefined, { signal }).catch(() => {}); // Its error only wraps the reason.
      signal?.throwIfAborted();
    }
  }

  /** Returns the delay before a call is repeated. Warns once if no broker is available for about a second. */
  delayAfter(error, backoff) {
    if (error.retryAfterMs !== undefined) {
      return Math.min(Math.max(error.retryAfterMs, RETRY_AFTER_MS_MIN), RETRY_AFTER_MS_MAX);
    }
    const delay = backoff.next();
    if (backoff.justReachedMax && error.code === 'UNAVAILABLE') {
      this.#warn(`No broker is available, retrying: ${error.message}`);
    }
    return delay;
  }

  /** Ends a stream. New calls go to another node. */
  failOver(stream) {
    stream.end();
    this.#failOver(stream.node);
  }

  #failOver(node) {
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

module.exports = { Nodes };
