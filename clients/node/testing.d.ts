import type { Client, Counts, Handler, Job, Message, StopReason } from './index.js';

/** The state of a job. */
export interface JobState {
  /** The number of failed attempts; 0 by default. */
  attempts?: number;

  /** By default, true only for the last attempt that the job type allows. */
  isLastAttempt?: boolean;

  /** If set, the job has already received the stop signal for this reason. */
  stopReason?: StopReason;

  /** If set, the job is the follow-up of a batch. */
  counts?: Counts;

  /** What an earlier attempt has reported. */
  progress?: unknown;
}

/** How a handler ended. */
export interface HandlerResult {
  /** `ack` if the handler has returned, `retry` after an ordinary error, and otherwise the verdict that it has thrown. */
  verdict: 'ack' | 'retry' | 'retry_after' | 'snooze' | 'permanent' | 'pause';

  /** The delay or the duration of the verdict, in milliseconds. */
  durationMs?: number;

  /** The shared limit of a `Pause`. */
  limit?: string;

  /** True if the duration comes from a header, so that the backoff applies if it is longer. */
  isMinimum?: boolean;

  /** What the handler has thrown. */
  error?: unknown;

  /** What the handler has reported in `job.used`. */
  used: Record<string, number>;

  /** What the handler has returned. */
  result?: unknown;

  /** The last value of `job.setProgress`. */
  progress?: unknown;

  /** The messages of `job.chain` and `job.batch`, as the jobs of their handlers; empty after a failure. */
  published: Job[];
}

/** Returns the job that a handler would get for a message. Invalid arguments cause a TypeError. */
export function createJob<T>(message: Message, state?: JobState): Job<T>;

/**
 * Calls a handler with `createJob(message, state)`, without a broker. A job type's attempts apply, but not its timeout.
 * Rejects if the job is declined, for example because of its type or payload; the error's `cause` is the `Decline`.
 */
export function run<T>(handler: Handler<T>, message: Message, state?: JobState): Promise<HandlerResult>;

/** An empty broker on free ports of this machine. It ends with the process at the latest. */
export interface Broker {
  /** For the option `address` of a client. */
  address: string;

  /** The URL of the web console and the JSON API. */
  console: string;

  /** A client of this broker. */
  client: Client;

  /**
   * Processes the jobs of a queue one after the other until none can start now, and resolves to their number. It does
   * not wait for delays, retries, rates or pauses. Rejects if the queue does not exist, or is not drained after a minute.
   * Also rejects if a job is declined, or an assertion in the handler fails. Any other error only fails its job.
   */
  drain<T>(queue: string, handler: Handler<T>): Promise<number>;

  /** Closes the client and stops the broker, which removes its data. */
  close(): Promise<void>;
}

/** The context of a test of `node:test` or Vitest. */
export type TestContext =
  { after(cleanUp: () => Promise<void>): void } | { onTestFinished(cleanUp: () => Promise<void>): void };

/**
 * Runs `vez server --temporary` with further arguments, and resolves when the broker accepts calls, within a few
 * seconds. The command is the value of the environment variable `VEZ`, else that of the package `vez-server`, else
 * `vez` on the `PATH`. Rejects if there is none, or if the broker does not start within a minute.
 *
 * With the context of a test of `node:test` or Vitest, the broker is closed after that test. Jest has no such context:
 * call `close` in `afterAll`.
 */
export function broker(test?: TestContext, args?: string[]): Promise<Broker>;
