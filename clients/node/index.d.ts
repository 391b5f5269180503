/// <reference types="node" />

import type { Writable } from 'node:stream';
import type * as admin from './admin';

/** The requests and responses of `client.admin`. */
export type { admin };

/**
 * The calls of `VezAdmin`; see docs/guides/managing-jobs.md. An unknown field is a TypeError. A change is never executed twice:
 * after a broken connection, the VezError has the reason `OUTCOME_UNKNOWN`.
 */
export type Admin = admin.AdminCalls;

/** The options of a message. All strings must be valid Unicode, without unpaired surrogates. */
export interface MessageOptions {
  /** Whose message it is, 1 to 128 bytes. Tenants take turns, and can have limits of their own. */
  tenant?: string;

  /**
   * How much the message takes from shared limits: at most 16 amounts from 1 to 1,000,000,000, which are rounded up.
   * The queue's `sharedLimits` must allow the names.
   */
  limits?: Record<string, number>;

  /** At most 128. */
  headers?: Record<string, string>;

  /**
   * 1 to 128 bytes. If the queue has accepted a message of the same tenant with this key within the last 10 minutes, or
   * still contains it, the broker returns the ID of that message and discards the new one.
   */
  idempotencyKey?: string;

  /** Postpones the delivery by up to ten years. A negative delay counts as 0. By default, the queue decides. */
  delayMs?: number;

  /** Postpones the delivery until a time on this machine's clock, in place of `delayMs`. */
  at?: Date;

  /**
   * Removes the message if it has not been delivered this long after its delay has ended: up to ten years, or 0 for
   * never. By default, the queue decides.
   */
  ttlMs?: number;

  /** The job type of an untyped message: 1 to 128 bytes, without whitespace, control characters or brackets. */
  type?: string;

  /** Identifies one unfinished job within its queue and tenant, for `lookup` and `cancel`: 1 to 128 bytes. */
  uniqueKey?: string;

  /**
   * What happens if an unfinished message holds the `uniqueKey`. `fail`, the default, causes a VezError with the reason
   * `UNIQUE_KEY_CONFLICT`, `skip` keeps that message, and `replace` replaces it. A schedule always updates a schedule.
   * Between jobs of different types, or between a job, a schedule and a batch, a conflict always fails.
   */
  onConflict?: 'fail' | 'skip' | 'replace';

  /**
   * Whether `lookup` and `cancel` can find the message by its ID. False by default, because it costs throughput. A
   * `uniqueKey` implies it.
   */
  handle?: boolean;

  /**
   * With `onConflict: 'replace'`: the delay ends at most this long after the first of the replaced messages was
   * accepted. 0, the default, is no bound.
   */
  maxDelayMs?: number;

  /**
   * Up to 128 bytes. The lanes of a tenant take turns, and have the queue's `perLane` limits. A message that a job
   * publishes inherits the job's lane, unless it sets a lane, or `''` for none.
   */
  lane?: string;

  /**
   * For how long `lookup` returns the outcome and the result after the job has ended: 1,000 to 7 days. Progress
   * also requires it. It implies `handle`.
   */
  keepMs?: number;

  /** Makes the message a schedule with this interval, at least 1,000. A schedule needs a `uniqueKey`. */
  everyMs?: number;

  /** Makes the message a schedule with a cron expression of five fields. */
  cron?: string;

  /** The time zone of `cron`, such as `Europe/Berlin`; UTC by default. */
  zone?: string;

  /**
   * Delays each run of a schedule by a fixed offset below this duration, so that many schedules are not due at once.
   * At most a day, and at most the interval between runs.
   */
  jitterMs?: number;

  /**
   * A schedule makes up for the runs that it has missed within this time, in order and one at a time. By default, an
   * outage leaves one run.
   */
  catchUpMs?: number;
}

export interface BatchOptions {
  /**
   * If the open batch gets no new member for this time, its members are cancelled, and the follow-up becomes a dead
   * letter: at least 1,000; 7 days by default.
   */
  timeoutMs?: number;
}

/** An open batch of jobs, and the handle of its follow-up. */
export interface Batch<R = Promise<void>> extends Handle {
  readonly uniqueKey: string;

  /**
   * Adds a member at once, with the batch's tenant. Awaiting the call only keeps a fast producer from filling the
   * memory. If a member is not accepted, a later call throws, and the batch fails. A member cannot have an
   * `idempotencyKey`.
   */
  publish(message: Message): R;
  publish(queue: string, payload: unknown, options?: MessageOptions): R;
}

/** The members of a batch: `failed` became dead letters; `dropped` were cancelled, replaced, expired or purged. */
export interface Counts {
  unfinished: number;
  succeeded: number;
  failed: number;
  dropped: number;

  /** Whether the batch was closed and all members succeeded, including members of nested batches. */
  allSucceeded: boolean;
}

/**
 * The answer of `lookup`. Nothing checks the types of the result and the progress at run time. Their integers above
 * 2^53 are bigints.
 */
export interface Status<Result = unknown, Progress = unknown> {
  /** Only a message with `keepMs` ends in one of the last five states. Any other becomes `UNKNOWN`. */
  state:
    | 'UNKNOWN'
    | 'SCHEDULED'
    | 'PENDING'
    | 'RUNNING'
    | 'RETRYING'
    | 'WAITING_FOR_BATCH'
    | 'RECURRING'
    | 'SUCCEEDED'
    | 'DEAD'
    | 'CANCELLED'
    | 'EXPIRED'
    | 'REPLACED';

  /** The ID of the message; empty if it is unknown. */
  id: string;

  /** The number of failed attempts. */
  attempts: number;

  /** The time until the message is due, its open batch times out, or the schedule runs. */
  dueInMs: number;

  /** The last value of `job.setProgress`. */
  progress?: Progress;

  /** What the handler has returned, if the state is `SUCCEEDED`. */
  result?: Result;

  /** The error of the last failed attempt; empty for none. */
  error: string;

  /** For the follow-up of a batch. */
  counts?: Counts;
  isClosed: boolean;

  /** For a schedule. */
  everyMs?: number;
  cron?: string;
  zone?: string;
  jitterMs?: number;
  catchUpMs?: number;
  nextRun?: Date;
  lastRun?: Date;
  skippedRuns: number;
  isPaused: boolean;
}

/** A payload with its queue and options. It is immutable, and can be published any number of times. */
export class Message {
  /**
   * Creates an untyped message. Strings and binary data are sent unchanged, and any other payload as JSON, with the
   * header `content-type`. Copies the arguments, and throws a TypeError or a RangeError if one is invalid.
   */
  constructor(queue: string, payload: unknown, options?: MessageOptions);
  readonly queue: string;
  readonly type?: string;
  private readonly brand: unknown; // Keeps other objects with a queue from passing as messages.

  /**
   * Returns the values to insert into the table `vez_outbox`, by column (see docs/guides/outbox.md). The options include the
   * current trace. Insert the row at once, because a delay counts from the insert.
   */
  outboxRow(): OutboxRow;
}

/** The columns of `vez_outbox` that an application fills. `tenant` and `type` may be empty. */
export interface OutboxRow {
  queue: string;
  tenant: string;
  type: string;
  payload: Buffer;
  options: Buffer;
}

/** A synchronous Standard Schema (https://standardschema.dev), such as one from Zod, Valibot or ArkType. */
export interface Schema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly validate: (value: unknown) => unknown;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** The definition of a job type, with defaults for its messages. A message's headers and limits are merged in. */
export interface JobTypeOptions<Input = unknown, Output = Input> extends Omit<
  MessageOptions,
  'uniqueKey' | 'idempotencyKey' | 'at' | 'type'
> {
  queue: string;

  /**
   * `message` sends the schema's output, and fails unless the schema restores exactly that from its JSON, such as a Date
   * from a string. Without a schema, the payload must be plain JSON, and only the compiler checks its shape.
   */
  schema?: Schema<Input, Output>;

  /**
   * At least 1. It can only lower the queue's setting, and does not apply to dead letters. With 1, a job does not start
   * again even if its worker was lost.
   */
  maxAttempts?: number;

  /** How long a handler may run before it gets the stop signal, at least 1. It can only lower the queue's setting. */
  timeoutMs?: number;

  /** The delays before the first retry, the second, and so on, in place of the queue's. */
  retryDelaysMs?: readonly number[];
}

/** A kind of job. Producers pass its schema's input, and handlers get the output. */
export interface JobType<Input = unknown, Output = Input> {
  readonly name: string;
  readonly queue: string;

  /** Creates a message. If the payload is invalid, throws a TypeError whose `issues` are those of the schema. */
  readonly message: (payload: Input, options?: Omit<MessageOptions, 'type'>) => Message;

  /** Creates a handler, which acts as a route with only this type. It declines a job with an invalid payload. */
  readonly handler: (work: (job: Job, payload: Output) => unknown) => Handler;
}

/**
 * Defines a job type. Its name is 1 to 128 bytes, without whitespace, control characters or brackets. Throws a TypeError
 * or a RangeError if an argument is invalid.
 */
export function jobType<Input = unknown, Output = Input>(
  name: string,
  options: JobTypeOptions<Input, Output>,
): JobType<Input, Output>;

/**
 * Returns a handler that passes each job to the handler of its type. One untyped handler may serve as the fallback.
 * Without a fallback, the worker declines other jobs (see `Decline`). A job of an unknown type is offered again until a
 * worker has a handler for it, and never becomes a dead letter.
 *
 * Throws a TypeError for an empty route, two handlers of one type, or two fallbacks.
 */
export function route<T>(...handlers: Handler<T>[]): Handler<T>;

/** Limits of a tenant or a shared limit. One that is not set is unlimited. */
export interface Limits {
  /** The maximum number of running jobs, 0 to 1,000,000. */
  concurrency?: number;

  /** Deliveries per second, or units per second if messages have amounts. */
  rate?: number;

  /** How much of the rate can be saved up and used at once; by default the rate, and at least 1. */
  burst?: number;
}

/** The limits of a tenant. */
export interface TenantLimits extends Limits {
  /** The maximum number of messages that are not running. Further ones are rejected with `TENANT_BACKLOG_FULL`. */
  backlog?: number;
}

/** The settings of a queue. */
export interface Settings {
  /** The limits of each tenant that has none of its own. */
  perTenant?: TenantLimits;

  /** The limits of each lane: 1 or more running jobs, and at least one delivery per hour. */
  perLane?: Pick<Limits, 'concurrency' | 'rate'>;

  /** Rejects messages without a tenant. By default, it is true if `perTenant` has a limit. */
  requireTenant?: boolean;

  /**
   * `llm:tokens` applies to every message, `customer:{tenant}` does so with the tenant inserted, and `endpoint:*` lets
   * messages name limits with this prefix.
   */
  sharedLimits?: readonly string[];

  /** How long a handler may run before it gets the stop signal; unlimited by default. */
  timeoutMs?: number;

  /** How long the jobs of a crashed worker stay leased: 1 second to 12 hours, 30 seconds by default. */
  visibilityTimeoutMs?: number;

  /** The number of failed attempts after which a message becomes a dead letter; 0 for no limit, 20 by default. */
  maxAttempts?: number;

  /**
   * The delays before the first retry, the second, and so on; the last one repeats. 1 to 16 delays of up to 7 days, by
   * default 1 s, 10 s, 1 min, 5 min and 10 min. The broker adds jitter.
   */
  retryDelaysMs?: readonly number[];

  /** The delay of messages that have none of their own. */
  delayMs?: number;

  /** The time to live of messages that have none of their own. */
  ttlMs?: number;

  /** What tenants share equally; `messages` by default. */
  fairBy?: 'messages' | 'time';

  /** Makes a failed or snoozed message keep its position, and pauses its lane or else its tenant until the retry. */
  keepOrder?: boolean;

  /** Where idempotency keys are unique; `tenant` by default. */
  idempotencyScope?: 'tenant' | 'queue';

  /** A fixed time for which idempotency keys are remembered. */
  idempotencyWindowMs?: number;

  /** The queue that gets the dead letters; `QUEUE.dlq` by default. */
  deadLetterQueue?: string;

  /** Strings that the broker only stores. Any permission for the queue can read the attributes. */
  tags?: Record<string, string>;
  attributes?: Record<string, string>;

  /** A Lua script. If it is omitted, the queue keeps its script; an empty string removes it. */
  onEnqueue?: string;

  /** A Lua script, which is kept or removed like `onEnqueue`. */
  onFailure?: string;

  /** Stops deliveries. The queue still accepts messages. */
  paused?: boolean;
}

/** Identifies a job for `lookup` and `cancel`. It is plain data: another process can pass `{ queue, tenant, id }`. */
export interface Handle {
  readonly queue: string;

  /** The tenant with which the message was published. */
  readonly tenant?: string;

  /** Means one job, and never a newer job with the same key. Takes precedence over `uniqueKey`. */
  readonly id?: string;

  /** Undefined if the message has no key. */
  readonly uniqueKey?: string;
}

/** The result of a publish. */
export interface Published extends Handle {
  /** The ID of the message, a UUID. For `duplicate` and `skipped`, it is the ID of the existing message. */
  readonly id: string;

  /** `duplicate` means a known `idempotencyKey`; `skipped` and `replaced` result from `onConflict`. */
  readonly status: 'created' | 'duplicate' | 'skipped' | 'replaced';

  /** If false, `lookup` and `cancel` reject with a TypeError. See the option `handle`. */
  readonly hasHandle: boolean;
}

/** `DEAD` is only reported for a dead letter with `keepMs`. */
export type CancelResult = 'CANCELLED' | 'RUNNING' | 'NOT_FOUND' | 'DEAD';

/** Why a job should stop. The README says what becomes of its message. */
export type StopReason = 'cancelled' | 'timeout' | 'lease_lost' | 'shutdown';

/** A message that was delivered to a handler. `T` is the type of its JSON payload, which nothing checks at run time. */
export interface Job<T = unknown> {
  /** The ID of the message, a UUID. It is the same in every attempt. */
  id: string;
  queue: string;

  /** The tenant that the producer has named, else the one that the queue's script has chosen, else `default`. */
  tenant: string;
  payload: Buffer;
  headers: Record<string, string>;

  /** Decodes the payload. Throws `Decline` if it is not JSON. */
  json(): T;

  /** As the message was published. */
  type?: string;
  uniqueKey?: string;
  lane?: string;

  /** For the follow-up of a batch: how its members have ended. */
  counts?: Counts;

  /**
   * Publishes a message with the ack: exactly once if the job succeeds, and otherwise not at all. Returns at once.
   *
   * The message gets the job's tenant, and by default its lane. If the job is a member of a batch, the message joins that
   * batch, unless it is a schedule or `outsideBatch` is set. A job can publish 1,024 messages. If the broker permanently
   * rejects one, for example for a key conflict, the job becomes a dead letter. A cancelled job publishes nothing.
   * Throws `Permanent` for message 1,025, another tenant or an `idempotencyKey`, and an Error if the handler has ended.
   */
  chain(message: Message, options?: { outsideBatch?: boolean }): void;

  /**
   * Like `Client.batch`, but the ack publishes the follow-up and its members, as it does for `chain`. If `fill` throws,
   * the call rejects with that error, and the job publishes none of them. Resolves to the follow-up's handle.
   */
  batch(followUp: Message, fill: (batch: Batch<void>) => unknown, options?: BatchOptions): Promise<Handle>;

  /** The last value of `setProgress`, at first from an earlier attempt. */
  readonly progress: unknown;

  /**
   * Reports progress for `lookup` and for the next attempt: at most 1,024 bytes of JSON. The client sends the latest
   * value once a second, and when the attempt fails. The broker only stores it if the message has `keepMs`.
   */
  setProgress(value: unknown): void;

  /** The number of failed attempts, 0 on first delivery. */
  attempts: number;

  /** Whether the message becomes a dead letter if this attempt fails. */
  isLastAttempt: boolean;

  /** For a run of a schedule: its unique key, and the time for which the run was planned. */
  schedule?: string;
  plannedAt?: Date;

  /** When the broker accepted the message. */
  publishedAt: Date;

  /**
   * Is aborted when the handler should stop. A handler that gives up must throw, because returning still acks the
   * message. If it ignores the signal for 5 seconds, the worker settles the message as if it had thrown. Except after
   * `lease_lost`, the handler is then abandoned: it may still run, but no longer counts towards the concurrency.
   */
  readonly stop: AbortSignal;

  /** Undefined while the job may continue. */
  readonly stopReason: StopReason | undefined;

  /** Throws an `AbortError` if the job should stop. */
  checkStop(): void;

  /**
   * Amounts that the work has used, by shared limit, such as the tokens of a language model. Set them before the
   * handler ends. The broker then corrects its limits by the difference to the estimated amounts.
   *
   * At most 100 keys of 32 KiB together, with numbers from 0 to 1,000,000,000, which are rounded up. An invalid
   * report is logged and not sent.
   */
  used: Record<string, number>;
}

/** Processes a job. `Client.consume` says what its result means. */
export type Handler<T = unknown> = (job: Job<T>) => unknown;

/**
 * Runs around a handler. `next` resolves to the handler's result, or rejects with its error. A middleware must call it
 * once, or throw an error such as a verdict. It cannot change the result or suppress a failure.
 */
export type Middleware = (job: Job, next: () => Promise<unknown>) => unknown;

/** How an attempt has ended, as the broker has decided. */
export interface Outcome {
  /**
   * `retrying` means that the attempt has counted, and `postponed` that it has not, as after `Snooze` or `Decline`.
   * `cancelled` includes jobs that were replaced or have expired. A `released` job was returned to the queue, as during a
   * shutdown. `lost` means that the lease had ended, and `unknown` that the broker's answer is missing.
   */
  readonly kind: 'succeeded' | 'retrying' | 'postponed' | 'dead' | 'cancelled' | 'released' | 'lost' | 'unknown';

  /**
   * What the handler or a middleware has thrown; a `Permanent` if the broker has rejected the job's messages or result;
   * a `TimeoutError` if the handler was abandoned; otherwise undefined.
   */
  readonly error: unknown;

  /** Whether an error tracker should report it: a job's first unexpected failure, and its dead letter. */
  readonly isError: boolean;
}

/**
 * The duration of a verdict: amounts with their units, the Date at which it ends, or the text of the HTTP header
 * `Retry-After`. Anything else, such as a bare number or a missing header, causes a TypeError, so that the job is
 * retried with a backoff. A negative duration counts as 0, and one of more than 7 days as 7 days.
 *
 * If the attempt counts, a header's delay is a minimum: the backoff applies if it is longer.
 */
export type Duration =
  { days?: number; hours?: number; minutes?: number; seconds?: number; milliseconds?: number } | Date | string;

/**
 * A verdict: retries the message after a delay. The attempt counts, so the last attempt dead-letters the message.
 * With any verdict, the queue's `onFailure` does not run.
 */
export class RetryAfter extends Error {
  constructor(delay: Duration, options?: { cause?: unknown });

  /**
   * Returns the verdict for the value of the HTTP header `Retry-After`: seconds or a date. If the value is missing or
   * invalid, returns an ordinary error, so that the job is retried with a backoff.
   */
  static fromHeader(header: string | null | undefined, options?: { cause?: unknown }): Error;
}

/** A verdict: delivers the message again after a delay of at least a second. The attempt does not count. */
export class Snooze extends Error {
  constructor(delay: Duration, options?: { cause?: unknown });

  /** Like `RetryAfter.fromHeader`. */
  static fromHeader(header: string | null | undefined, options?: { cause?: unknown }): Error;
}

/** A verdict: makes the message a dead letter at once, with this text or error. */
export class Permanent extends Error {
  constructor(error?: unknown, options?: { cause?: unknown });
}

/**
 * A verdict: this worker cannot run the job, but a newer release may. The attempt does not count. The broker offers the
 * job again after a growing delay. After 200 declines, which take at least an hour, it becomes a dead letter with this
 * text or error.
 */
export class Decline extends Error {
  constructor(error?: unknown, options?: { cause?: unknown });
}

/**
 * A verdict: returns the message to its position, and pauses one of its shared limits for a second to ten minutes. The
 * attempt does not count. Without a limit, it pauses its lane or else its tenant, and the attempt counts.
 */
export class Pause extends Error {
  constructor(duration: Duration, limit?: string, options?: { cause?: unknown });

  /** Like `RetryAfter.fromHeader`. */
  static fromHeader(header: string | null | undefined, limit?: string, options?: { cause?: unknown }): Error;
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

  /** How long publishing a message or another call may take, with connecting and retries; 30 seconds by default. */
  timeoutMs?: number;

  /** How long running jobs may continue after their consumer has begun to stop; 20 seconds by default. */
  shutdownTimeoutMs?: number;

  /**
   * Whether the client uses safe retries; true by default. It then sends a message again if the outcome is unknown, for
   * at most an hour, and the broker accepts the message only once.
   */
  idempotent?: boolean;

  /**
   * Receives job failures and warnings; `console` by default. Without `error`, everything goes to `warn`. A job's fields
   * go to `child`, as in pino and winston, or else into a second argument.
   */
  logger?: { warn(message: string): unknown; error?(message: string): unknown };

  /** Runs around each handler. The first is the outermost. */
  middleware?: readonly Middleware[];

  /**
   * Is called once for each call of a handler, when the broker has answered, in the async context in which the handler
   * was called. An error of the hook is only logged. It may be async, and holds no slot, but a consumer starts no jobs
   * while more than 1,000 calls are pending. A consumer that stops waits for them for up to `timeoutMs`.
   */
  onOutcome?: (job: Job, outcome: Outcome) => unknown;

  /**
   * Returns headers for all messages except schedules, such as a request ID. It runs in the caller's context.
   * Undefined values are omitted, and the message's own headers take precedence.
   */
  headers?: () => Record<string, string | undefined>;

  /** How operators see this worker, 1 to 128 bytes; `host:pid` by default. */
  workerName?: string;
}

/** A running consumer of one queue. */
export interface Consumer {
  /**
   * Resolves when the consumer has stopped. Rejects with a VezError if the broker has rejected the subscription, for
   * example because the API key was revoked. Its reason is `HANDLERS_HUNG` if the consumer has stopped because it has as
   * many abandoned handlers as slots, and at least four. The client also logs both.
   */
  readonly ended: Promise<void>;

  /**
   * Starts no further jobs, and resolves when the running ones have finished or were stopped (`shutdownTimeoutMs`).
   * A handler may await this; it then does not wait for the end of the consumer.
   */
  stop(): Promise<void>;
}

/**
 * A client of a broker or cluster. Create one client and share it. It connects lazily to one of the
 * nodes, and fails over to another if that node goes down.
 *
 * Invalid arguments and unknown options cause a TypeError or a RangeError, and nothing is sent. The client copies its
 * arguments, so the caller may reuse buffers and objects as soon as a call returns.
 */
export class Client {
  constructor(options?: ClientOptions);

  /**
   * Creates a queue and its dead-letter queue if they are missing, and declares the queue's settings. Any number of
   * processes may call it at each start. Requires admin permission for the queue.
   *
   * A declaration replaces the previous one, so a setting that it omits returns to its default. Without settings, the
   * call only creates the queue. An operator's overrides take precedence, and are logged. If a value is out of range,
   * nothing changes, and the VezError has the reason `INVALID_ARGUMENT`.
   */
  declareQueue(queue: string, settings?: Settings): Promise<void>;

  /**
   * Declares the settings of a tenant that differs from the others; `{}` removes the declaration. Its share is
   * proportional to its `weight`, 1 by default.
   */
  declareTenant(
    queue: string,
    tenant: string,
    settings: TenantLimits & { weight?: number; paused?: boolean },
  ): Promise<void>;

  /**
   * Declares a shared limit such as `llm:tokens`, or each limit with a prefix such as `customer:*`; `{}` removes the
   * declaration. Requires admin permission for all queues.
   */
  declareLimit(name: string, settings: Limits & { paused?: boolean }): Promise<void>;

  /**
   * Publishes a message, and resolves once it is durable. Rejects with a VezError if it was not
   * accepted, or if its outcome is unknown (reason `OUTCOME_UNKNOWN`).
   *
   * Concurrent publishes share a request. Messages for the same queue are sent in call order.
   *
   * The client sends a message again if it was certainly not accepted and a retry can help: while a cluster elects a
   * leader, a broker restarts, or a limit is reached. It also does so if the outcome is unknown, for example because a
   * connection breaks, and the broker accepts the message only once (see the option `idempotent`).
   */
  publish(message: Message): Promise<Published>;

  /** Short for `publish(new Message(queue, payload, options))`. */
  publish(queue: string, payload: unknown, options?: MessageOptions): Promise<Published>;

  /**
   * Publishes messages, and resolves once all are durable. Rejects if the broker has not accepted one; the others may
   * have been accepted.
   */
  publishAll(messages: readonly Message[]): Promise<Published[]>;

  /**
   * Runs a batch of jobs. `fill` publishes the members, which start at once. When it has finished and all members are
   * durable, the call closes the batch and resolves to the follow-up's handle. The follow-up is delivered when all members
   * have ended, and has their `job.counts`. It gets a random unique key by default, and cannot replace another batch. If
   * it is `skipped`, `fill` still runs, but no member is sent.
   *
   * While the tenant's backlog is full, each member waits up to the client's `timeoutMs`. If `fill` throws, or a member is
   * not accepted, the batch is cancelled, and the call rejects with that error. Members that have not started are then
   * dropped. If the batch times out, or is cancelled or purged, before it is closed, the reason is `BATCH_CLOSED`.
   */
  batch(
    followUp: Message,
    fill: (batch: Batch & Published) => unknown,
    options?: BatchOptions,
  ): Promise<Published & { uniqueKey: string }>;

  /**
   * Returns the state of one job, or of the newest job with this unique key and tenant. Waits up to `waitMs` for the job
   * to end, and then returns its state, whatever it is. The outcome is only known if the message has `keepMs`.
   * Rejects at once if `signal` aborts, with its reason, or if the client is closed.
   */
  lookup<Result = unknown, Progress = unknown>(
    handle: Handle,
    options?: { waitMs?: number; signal?: AbortSignal },
  ): Promise<Status<Result, Progress>>;
  lookup<Result = unknown, Progress = unknown>(
    queue: string,
    uniqueKey: string,
    options?: { tenant?: string; waitMs?: number; signal?: AbortSignal },
  ): Promise<Status<Result, Progress>>;

  /**
   * Cancels one job, schedule or batch, or all jobs with this unique key and tenant. None starts again, even after a
   * leader change. `RUNNING` means that its handler is signalled at once, but may still finish.
   * If an answer is lost, the client repeats the call, so `NOT_FOUND` does not prove that the job has run.
   */
  cancel(handle: Handle): Promise<CancelResult>;
  cancel(queue: string, uniqueKey: string, options?: { tenant?: string }): Promise<CancelResult>;

  /**
   * Cancels all messages that a tenant has in a queue, and signals its running jobs to stop. Resolves to the number of
   * removed messages, without running jobs. Waits while the queue is being purged. Requires admin permission for it.
   *
   * If an answer is lost, the client repeats the call. The number is then too low, and messages that were published
   * meanwhile are cancelled too. If `timeoutMs` expires, a cancellation that has begun continues.
   */
  cancelAll(queue: string, tenant: string): Promise<number>;

  /**
   * Declares the schedules of an existing queue as a set: up to 1,000 messages with `cron` or `everyMs`. Schedules of
   * the previous declaration end unless they are in this one. Those from `publish` are not affected, and neither
   * `publish` nor `cancel` can change declared ones. Requires admin permission for the queue.
   *
   * The client holds the declaration until it is closed or declares the queue again. The newest declaration that a live
   * process holds applies, so an old release that restarts only logs a warning. With `force`, which is for deployment
   * scripts, the declaration applies in any case, and is not held.
   */
  declareSchedules(queue: string, schedules: readonly Message[], options?: { force?: boolean }): Promise<void>;

  /** The calls that list, retry, redrive and stop jobs, with this client's API key, timeout and failover. */
  readonly admin: Admin;

  /**
   * Returns a stream in object mode for `Message`s. It takes them only as fast as the broker accepts
   * them, for example with `pipeline`. It fails if a message is not accepted.
   */
  writable(): Writable;

  /** Like `message.outboxRow()`, but adds this client's `headers`. It does not connect. */
  outboxRow(message: Message): OutboxRow;

  /**
   * Calls a handler for each message of a queue, until the consumer is stopped.
   *
   * If the handler returns, the message is acked. The client first awaits a returned promise, or array of promises. If
   * the handler throws, or returns an Error or unfinished work (a function, generator, timer, child process or writable
   * stream), this is a failed attempt: the broker delivers the message again later, and after 20 attempts moves it to
   * the dead-letter queue `QUEUE.dlq`. A verdict such as `RetryAfter` changes this. A message stays leased as long as
   * its handler runs and the event loop is not blocked. Handlers with a callback are rejected.
   *
   * If the message has `keepMs`, what the handler returns is stored as its result: at most 64 KiB of JSON. A result that
   * cannot be stored makes the message a dead letter.
   *
   * If the queue does not exist, the consumer logs a warning and waits for it. It also warns about a job type that
   * belongs to another queue.
   *
   * `concurrency` is the number of handlers that run in parallel, 1 to 10,000, by default 1. While jobs are short, the
   * consumer also prefetches about 10 ms of work.
   *
   * Each job starts with its own copy of the async context of this call. Throws if the environment variable
   * `VEZ_HEARTBEAT_FILE` names a file that cannot be written.
   */
  consume<T>(queue: string, handler: Handler<T>, options?: { concurrency?: number }): Consumer;

  /**
   * A liveness check: throws a VezError if this process should be restarted, but never because the broker is down. The
   * reason is `HANDLERS_HUNG` if a consumer has too many abandoned handlers, `WORKER_STALLED` if it has been blocked for
   * 30 seconds, or the broker's reason if that has rejected it. While all consumers of the process are healthy, the client
   * also touches the file in `VEZ_HEARTBEAT_FILE` every second.
   */
  health(): void;

  /**
   * Waits for SIGTERM or Ctrl-C, then finishes the running jobs and closes the client. Also ends if the client is
   * closed, or its last consumer has stopped. Rejects with a VezError if a consumer has failed; see `Consumer.ended`.
   *
   * After `HANDLERS_HUNG`, it also sets `process.exitCode` to 1, and ends the process if that still runs 5 seconds later.
   * It ends the process in the same way if abandoned handlers keep it alive after SIGTERM or Ctrl-C.
   */
  run(): Promise<void>;

  /**
   * Stops all consumers as `Consumer.stop` does, waits for the results of all published messages, and closes the
   * connections. Pending lookups and other queries reject instead of delaying it. Calling it again is harmless.
   */
  close(): Promise<void>;
}
