// Streaming calls to one node, and the size of their requests.
'use strict';

const { noAnswer, ofStatus } = require('./errors.js');
const { root } = require('./protocol.js');

/** Codes with which any stream ends if a retry cannot succeed. */
const FATAL_CODES = ['UNAUTHENTICATED', 'PERMISSION_DENIED', 'UNIMPLEMENTED'];

/** Any broker accepts a message or a request of this size. */
const SAFE_REQUEST_BYTES = 32 * 1024;

const DEFAULT_MESSAGE_BYTES = 4 * 1024 * 1024;

const BATCH_ITEMS = 512;

// A node that has not opened a stream after this time is replaced by another.
const OPEN_MS = 5_000;

// Enough for gRPC to write a request.
const CANCEL_MS = 200;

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

/** Removes and returns the first items, at least one if there is any, as far as their `bytes` fit into a request. */
const takeBatch = (items, bytesMax) => {
  let bytes = 0;
  const end = items.findIndex((item, index) => (bytes += item.bytes) > bytesMax || index === BATCH_ITEMS);
  return items.splice(0, end < 0 ? items.length : Math.max(1, end));
};

module.exports = { FATAL_CODES, SAFE_REQUEST_BYTES, Stream, takeBatch };
