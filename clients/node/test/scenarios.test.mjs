// Runs the scenarios that all clients share. clients/conformance/worker/README.md describes their language.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { WorkerStateMachine } from '../lib/state-machine.js';

const FOLDER = process.env.VEZ_SCENARIOS || fileURLToPath(new URL('../../conformance/worker', import.meta.url));

const FAILURES = {
  invalid: { code: 3, message: '' },
  unavailable: { code: 14, message: '' },
  retryable: { code: 9, message: '', retryable: true },
  internal: { code: 13, message: '' },
};
const VERDICTS = { retry_after: { retryAfter: {} }, pause_limit: { pause: { limit: 'api' } } };
const DECISIONS = ['retrying', 'postponed', 'dead', 'dropped'];
const KINDS = { acks: 'ack', nacks: 'nack', extends: 'extend', done: 'done', releases: 'release' };

const micros = (duration = '0s') => {
  const [, number, unit] = /^(-?\d+)(us|ms|s)$/.exec(duration);
  return number * { us: 1, ms: 1_000, s: 1_000_000 }[unit];
};
const millis = (duration) => Math.floor(micros(duration) / 1_000);
const joined = (words, separator = ' ') => words.filter(Boolean).join(separator);

/** Returns the first two words, and all but the first as options. */
const parse = (text) => {
  const [event, ...words] = text.trim().split(/ +/);
  return [event, words[0], Object.fromEntries(words.map((word) => [...word.split('='), true]))];
};

const deliveryOf = (lease, { type = '', attempts = 0, losses = 0, visibility = '30s', ...options }, now) => ({
  leaseId: Buffer.from(lease),
  message: {
    id: lease.split('#')[0],
    type,
    metadata: { attempts: Number(attempts) },
    timestamps: { publishedAt: { seconds: 0, nanos: 0 } },
  },
  losses: Number(losses),
  maxAttempts: Number(options.max_attempts ?? 0),
  leaseMs: millis(visibility),
  visibilityTimeoutMs: millis(visibility),
  clientDeadlineMs: now.wallMs + millis(visibility) - millis(options.age),
  timeoutMs: millis(options.timeout),
  lastAttempt: 'last' in options,
  timed: 'timed' in options,
  keepsResult: 'keep' in options,
  progress: Buffer.alloc(0),
});

const answerOf = (items, options) => {
  const answer = { results: [], failures: [], nackResults: [], failure: FAILURES[options.all] };
  for (const [index, { kind, lease }] of (options.all ? [] : items).entries()) {
    const result = options[lease] ?? (kind === 'nack' ? 'retrying' : 'settled');
    const status = result in FAILURES ? 'failed' : DECISIONS.includes(result) ? 'settled' : result;
    answer.results.push(`SETTLE_STATUS_${status.toUpperCase()}`);
    if (result in FAILURES) {
      answer.failures.push({ index, failure: FAILURES[result] });
    }
    if (kind === 'nack') {
      answer.nackResults.push(`NACK_RESULT_${DECISIONS.includes(result) ? result.toUpperCase() : 'UNSPECIFIED'}`);
    }
  }
  return answer;
};

const itemOf = (kind, value) => {
  const lease = String(value.leaseId ?? value);
  const verdict = ['snooze', 'permanent', 'pause', 'decline'].find((name) => value[name]);
  const notes = [value.retryAfter && 'retry_after', verdict, value.abandoned && 'abandoned', value.jobType];
  notes.push(value.backoffMs >= 0 && `after${value.backoffMs}ms`);
  notes.push(value.progress?.toString(), value.workedMs && `${value.workedMs}ms`);
  return { kind, lease, text: joined([`${kind}=${lease}`, ...notes], ':') };
};

/** Plays the shell, and checks the actions of each line. */
const play = ([header, ...lines]) => {
  const [attempts, names, starting] = [new Map(), new Map(), []];
  let [now, wallMs, isManual, unanswered, actions] = [{ micros: 0 }, 1e12, false, [], []];

  const act = (action, attempt, ...words) => {
    if (attempt && !names.has(attempt)) {
      names.set(attempt, String(attempt.leaseId));
      attempts.set(names.get(attempt), attempt);
    }
    actions.push(joined([action, names.get(attempt), ...words]));
  };
  const shell = {
    allowsOneAttempt: (type) => type === 'once',
    connect: (delay) => act(`connect ${delay / 1_000}ms`),
    disconnect: () => act('disconnect'),
    halfClose: () => act('half_close'),
    start(attempt) {
      starting.push(attempt);
      act('start', attempt);
    },
    signal: (attempt, reason) => act('signal', attempt, reason),
    abandon: (attempt) => act('abandon', attempt),
    outcome: (attempt, kind, isError) => act('outcome', attempt, kind, isError && 'error'),
    log: (notice, attempt) => act(`log ${notice}`, attempt),
    end: (failure) => act('end', undefined, failure),
  };
  const { concurrency, prefetch, reported = 256 } = parse(header)[2];
  const counts = { concurrency: +concurrency, prefetch: prefetch && +prefetch, reportedStarts: +reported };
  const machine = new WorkerStateMachine(shell, { ...counts, timeout: 5e6, shutdownTimeout: 20e6 }, now);

  const begin = (attempt, isQuiet) => {
    starting.splice(starting.indexOf(attempt), 1);
    const action = machine.begin(attempt, now) ? !isQuiet && 'call' : 'hold';
    return action && act(action, attempt);
  };
  const write = () => {
    const position = actions.length;
    const request = machine.writable(now);
    if (request) {
      const { settle = {}, started, abandonedHandlers: abandoned, credit } = request;
      const items = Object.keys(KINDS).flatMap((field) => settle[field]?.map((x) => itemOf(KINDS[field], x)) ?? []);
      unanswered.push(...(items.length > 0 ? [items] : []));
      const words = [started && `started=${started}`, abandoned >= 0 && `abandoned=${abandoned}`];
      words.push(credit && `credit=${credit}`);
      actions.splice(position, 0, joined(['send', ...items.map(({ text }) => text), ...words]));
    }
    return request;
  };
  const apply = (event, first, options, response) => {
    const [attempt, size, { verdict }] = [attempts.get(first), Number(options.bytes ?? 0), options];
    const nack = { error: 'error', verdict: verdict && (VERDICTS[verdict] ?? { [verdict]: {} }) };
    const events = {
      opened() {
        unanswered = [];
        machine.opened(size || 65_536);
      },
      closed: () => machine.closed(Number(first), 'error', now),
      deliver: () => response.deliveries.push(deliveryOf(first, options, now)),
      answer: () => response.settled.push(answerOf(unanswered.shift() ?? [], options)),
      stop: () => response.stopped.push(Buffer.from(first)),
      begin: () => begin(attempt, false),
      limit: () =>
        machine.limit(attempt, millis(options.timeout), 'last' in options, options.backoff && millis(options.backoff)),
      progress: () => machine.progress(attempt, Buffer.from(options.value)),
      return: () => machine.returned(attempt, { ack: { publish: options.publish ? [{}] : [] }, size }, now),
      fail: () => machine.returned(attempt, { nack, size }, now),
      tick: () => machine.tick(now),
      shutdown: () => machine.shutdown(micros(first), now),
      step: () => (wallMs += millis(first)),
      health: () => act(machine.isHealthy(now) ? 'healthy' : 'unhealthy'),
      manual: () => (isManual = true),
      auto: () => (isManual = false),
      writable: write,
    };
    events[event]();
  };

  for (const line of lines) {
    const [, time, events, expected = ''] = /^(\S+) +(.*?)(?:->(.*))?$/.exec(line);
    [now, actions] = [{ micros: micros(time), wallMs: wallMs + millis(time) }, []];
    const response = { settled: [], deliveries: [], stopped: [] };
    events.split(' + ').forEach((event) => apply(...parse(event), response));
    if (Object.values(response).flat().length > 0) {
      machine.response(response, now);
    }
    while (!isManual && (starting.length > 0 || write())) {
      [...starting].forEach((attempt) => begin(attempt, true));
    }
    assert.deepEqual({ line, actions: actions.join('; ') }, { line, actions: expected.trim() });
  }
};

const files = readdirSync(FOLDER).filter((name) => name.endsWith('.txt'));
assert.ok(files.length > 0, `There are no scenarios in ${FOLDER}`);
for (const file of files) {
  for (const scenario of readFileSync(join(FOLDER, file), 'utf8').trim().split('\n\n')) {
    const lines = scenario.split('\n');
    test(`${file}: ${lines[0].slice(2)}`, () => play(lines.filter((line) => !line.startsWith('#'))));
  }
}
