// Follows each settlement until the broker has answered it, and derives the attempt's outcome from the answer.
'use strict';

const { State, usesAttempt } = require('./attempt.js');
const { ITEM_BYTES, REQUEST_BYTES } = require('./outbound.js');

const REFUSED = ['SETTLE_STATUS_LEASE_LOST', 'SETTLE_STATUS_NOT_FOUND'];

// A worker takes no more jobs while this many settlements are unconfirmed, plus two for each slot.
const UNCONFIRMED_MAX = 1_000;

// The same for nacks, plus one for each slot, so that a worker cannot outrun the queue's on_failure script.
const UNCONFIRMED_NACKS_MAX = 32;

// More messages than this are rarely late at the same time.
const LATE_ACKS_MAX = 1_000;

// For the job's type and the state machine's own errors.
const NACK_BYTES = 1_536;
const REJECTION_BYTES = 4_200;

const INVALID_ARGUMENT = 3;
const TEMPORARY_CODES = [8, 14]; // RESOURCE_EXHAUSTED and UNAVAILABLE.

const NACK_OUTCOMES = {
  NACK_RESULT_RETRYING: 'retrying',
  NACK_RESULT_POSTPONED: 'postponed',
  NACK_RESULT_DEAD: 'dead',
  NACK_RESULT_DROPPED: 'cancelled',
};

/** Only a job's first failure and its dead letter are errors, so that retries and verdicts raise no alerts. */
const isError = ({ nack, rejection, delivery, stopReason }, kind) => {
  if (kind === 'dead' || rejection) {
    return true;
  }
  if ((kind !== 'retrying' && kind !== 'unknown') || !nack || !usesAttempt(nack.verdict)) {
    return false;
  }
  if (kind === 'unknown' && (delivery.lastAttempt || nack.verdict?.permanent)) {
    return true;
  }
  const isDeliberate = nack.verdict?.retryAfter || nack.verdict?.pause || stopReason === 'cancelled';
  return !isDeliberate && delivery.message.metadata.attempts === 0;
};

class Settlements {
  unconfirmed = 0;
  #unconfirmedNacks = 0;
  #shell;
  #outbound;
  #acks = new Map(); // The unconfirmed ones, by message ID.
  #lateAcks = new Map(); // The broker may be delivering their messages to this worker again.

  constructor(shell, outbound) {
    this.#shell = shell;
    this.#outbound = outbound;
  }

  isBacklogged(concurrency) {
    return (
      this.unconfirmed >= UNCONFIRMED_MAX + 2 * concurrency ||
      this.#unconfirmedNacks >= UNCONFIRMED_NACKS_MAX + concurrency
    );
  }

  ack(attempt, ack, size, bytesMax) {
    const total = size + ITEM_BYTES;
    if ((ack.publish?.length > 0 || ack.result?.length > 0) && total > bytesMax) {
      const limit = `${bytesMax} bytes (server.max_message_bytes)`; // The broker would end the stream.
      this.#reject(attempt, ack, `the total size must be at most ${limit}, but is ${total}`);
    } else {
      this.#queue(attempt, ack, undefined, total);
    }
  }

  /** Acks a delivery if its job has succeeded here, but took longer than its lease. Returns whether it has. */
  ackAgain(delivery, now) {
    const { id } = delivery.message;
    const attempt = this.#acks.get(id) ?? this.#lateAcks.get(id);
    if (!attempt) {
      return false;
    }
    attempt.lease(delivery, now);
    attempt.timesSent = 0;
    if (attempt.state === State.ENDED) {
      this.#lateAcks.delete(id);
      this.#queue(attempt, attempt.ack, undefined, attempt.size);
    }
    return true;
  }

  nack(attempt, nack, size) {
    const type = attempt.delivery.message.type.slice(0, 128);
    nack.error = type ? `[${type}] ${nack.error}` : nack.error;
    this.#queue(attempt, undefined, nack, ITEM_BYTES + NACK_BYTES + size);
  }

  release(attempt) {
    this.#queue(attempt, undefined, undefined, ITEM_BYTES);
  }

  /** Dead-letters a job whose ack cannot be applied, because a retry would repeat its work. */
  #reject(attempt, { used, workedMs }, why) {
    attempt.rejection = `cannot publish the job's messages or store its result: ${why.slice(0, 1_024)}`;
    const nack = { error: attempt.rejection, verdict: { permanent: {} }, used, workedMs };
    // With a report of usage, it is sent alone, so that its size need not be known.
    this.nack(attempt, nack, Object.keys(used ?? {}).length > 0 ? REQUEST_BYTES : REJECTION_BYTES);
  }

  #queue(attempt, ack, nack, size) {
    if (attempt.state === State.SETTLING) {
      this.#forget(attempt); // It replaces one that has failed.
    }
    attempt.state = State.SETTLING;
    attempt.ack = ack;
    attempt.nack = nack;
    attempt.size = size;
    attempt.timesSent = 0;
    this.unconfirmed++;
    this.#unconfirmedNacks += nack ? 1 : 0;
    if (ack) {
      this.#acks.set(attempt.id, attempt);
    }
    this.#outbound.settle(attempt);
  }

  #forget(attempt) {
    this.unconfirmed--;
    this.#unconfirmedNacks -= attempt.nack ? 1 : 0;
    if (attempt.ack) {
      this.#acks.delete(attempt.id);
    }
  }

  answered(item, status, nackResult, failure, now) {
    const { attempt } = item;
    if (status === 'SETTLE_STATUS_FAILED') {
      this.#failed(item, failure ?? { message: '' });
    } else if (REFUSED.includes(status)) {
      this.#refused(item, status, now);
    } else if (!attempt.ack) {
      this.#conclude(attempt, attempt.nack ? (NACK_OUTCOMES[nackResult] ?? 'unknown') : 'released');
    } else {
      if (status === 'SETTLE_STATUS_CANCELLED') {
        this.#shell.log('not_published', attempt);
      }
      this.#conclude(attempt, 'succeeded');
    }
  }

  #refused({ attempt, leaseId }, status, now) {
    const isLateAck = attempt.ack && status === 'SETTLE_STATUS_LEASE_LOST';
    if (!leaseId.equals(attempt.leaseId)) {
      this.#outbound.settle(attempt); // The message has been delivered to this worker again.
    } else if (attempt.timesSent <= 1 || isLateAck) {
      this.lose(attempt);
      this.#conclude(attempt, 'lost');
      if (isLateAck) {
        this.#rememberLateAck(attempt);
      }
    } else if (attempt.expiresAt <= now.micros) {
      this.lose(attempt);
      this.#conclude(attempt, 'unknown');
    } else {
      // Under a valid lease, a repeat is refused because the first one was applied.
      this.#conclude(attempt, attempt.ack ? 'succeeded' : attempt.nack ? 'unknown' : 'released');
    }
  }

  #rememberLateAck(attempt) {
    // Frees the payload. A decoded Buffer is a view of its whole response.
    attempt.delivery = { message: { id: attempt.id, type: '' } };
    attempt.execution = attempt.leaseId = attempt.progress = attempt.sentProgress = undefined;
    if (this.#lateAcks.set(attempt.id, attempt).size > LATE_ACKS_MAX) {
      this.#lateAcks.delete(this.#lateAcks.keys().next().value);
    }
  }

  #failed(item, { retryable, code, message }) {
    const { attempt } = item;
    const { nack } = attempt;
    if (retryable || TEMPORARY_CODES.includes(code)) {
      this.#outbound.failed.push(item);
    } else if (attempt.hasEffects) {
      this.#reject(attempt, attempt.ack, message);
    } else if (nack?.verdict && code === INVALID_ARGUMENT) {
      this.#shell.log('invalid_verdict', attempt, message);
      nack.verdict = attempt.isLastOfType && !nack.verdict.permanent ? { permanent: {} } : undefined;
      this.#queue(attempt, undefined, nack, attempt.size);
    } else {
      if (attempt.hasBegun) {
        this.#shell.log('unsettled', attempt, message);
      }
      this.#conclude(attempt, 'unknown');
    }
  }

  /** Notes that the broker no longer knows a job's lease. */
  lose(attempt) {
    if (attempt.hasBegun && !attempt.isLost) {
      attempt.isLost = true;
      this.#shell.log('lease_lost', attempt);
    }
  }

  /** Returns the started jobs with an unconfirmed settlement. Call it only while there is no stream. */
  awaitingOutcome() {
    return this.#outbound.queued.flatMap(({ attempt, isExtension }) =>
      attempt.hasBegun && !isExtension ? attempt : [],
    );
  }

  giveUp() {
    const unconfirmed = this.awaitingOutcome();
    if (unconfirmed.length > 0) {
      this.#shell.log('unconfirmed', undefined, unconfirmed.map(({ id }) => id).join(', '));
    }
    unconfirmed.forEach((attempt) => this.#conclude(attempt, 'unknown'));
  }

  #conclude(attempt, kind) {
    this.#forget(attempt);
    attempt.state = State.ENDED;
    if (attempt.hasBegun && !attempt.hasOutcome) {
      attempt.hasOutcome = true;
      this.#shell.outcome(attempt, kind, isError(attempt, kind));
    }
  }
}

module.exports = { REFUSED, Settlements };
