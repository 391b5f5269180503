/// <reference types="node" />

import type { Writable } from 'node:stream';

/** Text, which is encoded as UTF-8, or bytes. For other values, use `JSON.stringify`. */
export type Payload = string | ArrayBufferView | ArrayBufferLike;

/** A message to publish. All strings must be valid Unicode, without unpaired surrogates. */
export interface Message {
  /** The content, which the broker never interprets. */
  payload: Payload;

  /** At most 128. For example the tenant, from which the `on_enqueue` script of the queue derives the fairness key. */
  headers?: Record<string, string>;

  /**
   * 1 to 128 bytes. If a message with the same key was accepted for the same queue within the last 10 minutes, or is
   * still there, the broker returns its ID and does not enqueue this one.
   */
  idempotencyKey?: string;

  /** How long the message waits before it can be delivered, up to ten years. If negative, it is due now. */
  delayMs?: number;

  /** For how long it can be delivered after that, up to ten years; 0 for ever. An expired message is removed. */
  ttlMs?: number;

  /**
   * For replacing and cancelling it, unique in the queue, 1 to 128 bytes. If a message with this name waits, this
   * one replaces it.
   */
  name?: string;

  /**
   * However often messages replace each other, the delay ends at the latest this long after the first of them was
   * accepted; 0 for no limit.
   */
  maxDelayMs?: number;
}

/** A message that the broker has stored durably. */
export interface Published {
  /** The ID of the message, a UUID. */
  id: string;

  /** Whether the broker already had a message with this idempotency key. `id` is then the ID of that message. */
  duplicate: boolean;
}

/** A message that was delivered to a handler. */
export interface Job {
  /** The ID of the message, a UUID. */
  id: string;
  queue: string;
  payload: Buffer;
  headers: Record<string, string>;

  /** The number of failed attempts, 0 on first delivery. */
  attempts: number;

  /** The key under which the message was scheduled. */
  fairnessKey: string;

  /** When the broker accepted the message. */
  enqueuedAt: Date;

  /**
   * Amounts that the work has used, by throttle key, such as the tokens of a language model. Set them before the
   * handler ends. The broker then corrects its limits by the difference to the estimated amounts.
   *
   * At most 100 keys of 32 KiB together, with numbers from 0 to 1,000,000,000, which are rounded up. An invalid
   * report is logged and not sent.
   */
  used: Record<string, number>;
}

/** A call that failed, or whose outcome is unknown. */
export class VezError extends Error {
  /** The name of the gRPC status code, such as `NOT_FOUND`. */
  readonly code: string;

  /**
   * The broker's reason, such as `QUEUE_NOT_FOUND` or `OUTCOME_UNKNOWN` (`vez.v1.ErrorReason`). Empty if the broker
   * gave none, for example because it could not be reached.
   */
  readonly reason: string;

  /** How long to wait before repeating the call; undefined if the broker gives no such advice. */
  readonly retryAfterMs?: number;

  /** Whether the request was certainly not executed, and a retry may succeed. */
  readonly isRetryable: boolean;
}

export interface ClientOptions {
  /**
   * Such as `http://localhost:5555`, or `https://node1:5555,node2:5555` for some or all nodes of a cluster; by
   * default the environment variable `VEZ_ADDR`.
   */
  address?: string;

  /** By default the environment variable `VEZ_API_KEY`. */
  apiKey?: string;

  /**
   * PEM files, as paths or as their content: the CA certificates to trust, a client certificate for brokers that
   * require one, and its private key. Requires an `https://` address. By default, the client trusts the certificates in
   * `VEZ_TLS_CA_CERT`, or those that Node.js trusts.
   */
  tls?: { ca?: string | Buffer; cert?: string | Buffer; key?: string | Buffer };

  /** How long publishing or cancelling a message may take, with connecting and retries; 30 seconds by default. */
  timeoutMs?: number;

  /**
   * How long running jobs have to finish when their consumer stops; 20 seconds by default. Jobs that take longer are
   * abandoned: they are logged and never acked, and the broker delivers them again as after a crash.
   */
  shutdownTimeoutMs?: number;

  /**
   * Whether the client gives every message an idempotency key; false by default. It can then send a message again if
   * the outcome is unknown, and the broker accepts it only once. By default, the broker has room for the keys of 1,666
   * messages per second.
   */
  idempotent?: boolean;
}

/** A running consumer of one queue. */
export interface Consumer {
  /**
   * Resolves when the consumer has stopped. Rejects with a VezError if the broker has rejected the subscription, for
   * example because the API key was revoked. The client also logs that.
   */
  readonly ended: Promise<void>;

  /**
   * Starts no further jobs, and resolves when the running ones have finished or were abandoned (`shutdownTimeoutMs`).
   * A handler may await this; it then does not wait for the end of the consumer.
   */
  stop(): Promise<void>;
}

/**
 * A client of a broker or cluster. Create one client and share it. It connects with the first call, to one of the
 * nodes, and continues at another one if that node fails.
 *
 * Invalid arguments and unknown options cause a TypeError or a RangeError, and nothing is sent. The client copies its
 * arguments, so the caller may reuse buffers and objects as soon as a call returns.
 */
export class Client {
  constructor(options?: ClientOptions);

  /**
   * Publishes a message. Resolves once it is durable. Rejects with a VezError if the message was not
   * accepted, or if its outcome is unknown (reason `OUTCOME_UNKNOWN`).
   *
   * Messages that are published at the same time go out in batches, and those of a queue in the order of the calls.
   *
   * The client sends a message again if it was certainly not accepted and a retry can help: while a cluster elects a
   * leader, a broker restarts, or a limit is reached. If the outcome is unknown, for example because a connection
   * breaks, it does so only if the message has an idempotency key. Otherwise, the broker might store it twice.
   */
  publish(queue: string, message: Message | Payload): Promise<Published>;

  /**
   * Publishes a batch. Resolves once all messages are durable. Rejects if one was not accepted. The
   * others may have been accepted.
   */
  publishAll(queue: string, messages: readonly (Message | Payload)[]): Promise<Published[]>;

  /**
   * Cancels the message with a name. It is never delivered again, also after a leader change. `IN_FLIGHT` means that a
   * worker has the message and may finish it.
   */
  cancel(queue: string, name: string): Promise<'CANCELLED' | 'IN_FLIGHT' | 'NOT_FOUND'>;

  /**
   * Returns a stream in object mode for any number of messages. It takes them only as fast as the broker accepts
   * them, for example with `pipeline`. It fails if a message is not accepted.
   */
  writable(queue: string): Writable;

  /**
   * Calls a handler for each message of a queue, until the consumer is stopped.
   *
   * If the handler returns, the message is acked. The client first awaits a returned promise, or array of promises. If
   * the handler throws, or returns an Error or unfinished work (a function, generator, timer, child process or writable
   * stream), this is a failed attempt: the broker delivers the message again later, and after 20 attempts moves it to
   * the dead-letter queue `QUEUE.dlq`. A message stays leased as long as its handler runs and the event loop is not
   * blocked. Handlers with a callback are rejected.
   *
   * If the queue does not exist, the consumer logs a warning and waits for it.
   *
   * `concurrency` is the number of handlers that run in parallel, 1 to 10,000, by default 1. If they take only a few
   * milliseconds, use 10 or more, because each fetches its next message after it has finished the last one.
   */
  consume(queue: string, handler: (job: Job) => unknown, options?: { concurrency?: number }): Consumer;

  /**
   * Waits for SIGTERM or Ctrl-C, then finishes the running jobs and closes the client. Also ends if the client is
   * closed, or its last consumer has stopped. Rejects with a VezError if the broker has rejected a consumer.
   *
   * If jobs were abandoned after a signal, and the process still runs 5 seconds later, it exits with status 1.
   */
  run(): Promise<void>;

  /**
   * Stops all consumers as `Consumer.stop` does, waits for the results of all published messages, and closes the
   * connections. Calling it again is harmless.
   */
  close(): Promise<void>;
}
