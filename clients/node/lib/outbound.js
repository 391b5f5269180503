// The settlements and extensions of a subscription, from when they are due until the broker has answered them.
'use strict';

const { SECOND } = require('./attempt.js');

// Any broker accepts a request of this size. A larger ack is sent alone.
const REQUEST_BYTES = 48 * 1024;

// An upper bound for a lease ID with its framing and numbers.
const ITEM_BYTES = 64;

// Minimum time between reports of a job's progress.
const PROGRESS_INTERVAL = SECOND;

/** A job that has ended without an ack needs one only to leave its last progress for the next attempt. */
const needsExtension = (attempt) => (attempt.hasSlot ? !attempt.isLost : attempt.hasNewProgress && !attempt.ack);

const extensionOf = (attempt, now) => {
  attempt.isExtensionQueued = false;
  attempt.extended(now.micros);
  const extension = { leaseId: attempt.leaseId, durationMs: attempt.visibilityMs };
  // Also if it is unchanged, because an extension can get lost.
  if (attempt.delivery.keepsResult && attempt.progress.length > 0) {
    extension.progress = attempt.progress;
    attempt.progressAt = now.micros + PROGRESS_INTERVAL;
  }
  attempt.sentProgress = attempt.progress;
  return extension;
};

/** Returns a field of vez.v1.SettleRequest, and the value to add to it. */
const settlementOf = (attempt) => {
  const { leaseId, ack, nack } = attempt;
  attempt.timesSent++;
  if (!ack) {
    return nack ? ['nacks', { ...nack, ...nack.verdict, leaseId }] : ['releases', leaseId];
  }
  return attempt.hasEffects || ack.used || ack.workedMs ? ['done', { ...ack, leaseId }] : ['acks', leaseId];
};

/** The fields of vez.v1.SettleRequest, in the order in which the broker answers them. */
const emptyFields = () => ({ acks: [], nacks: [], extends: [], done: [], releases: [] });

/** An item is `{ attempt, isExtension, leaseId }`. It gets its lease ID when it is sent. */
class Outbound {
  queued = [];
  unanswered = []; // `{ items, sentAt }` for each request, with the items in the order of their results.
  failed = []; // To send again after the next tick.

  settle(attempt) {
    this.queued.push({ attempt, isExtension: false, leaseId: undefined });
  }

  extend(attempt) {
    if (!attempt.isExtensionQueued) {
      attempt.isExtensionQueued = true;
      this.queued.push({ attempt, isExtension: true, leaseId: undefined });
    }
  }

  retryFailed() {
    this.queued.push(...this.failed.splice(0));
  }

  /** Takes back the settlements that a stream has not answered. A repeat is harmless: it names the lease. */
  requeue() {
    const sent = this.unanswered.splice(0).flatMap(({ items }) => items.filter(({ isExtension }) => !isExtension));
    this.queued = [...sent, ...this.failed.splice(0), ...this.queued];
  }

  /** Returns a vez.v1.SettleRequest with as many queued items as fit, or undefined if there are none. */
  take(now) {
    const request = emptyFields();
    const items = emptyFields();
    const extended = new Set();
    let size = 0;
    let taken = 0;
    for (; taken < this.queued.length; taken++) {
      const item = this.queued[taken];
      const { attempt, isExtension } = item;
      if (isExtension && !needsExtension(attempt)) {
        attempt.isExtensionQueued = false;
        continue;
      }
      const itemSize = isExtension ? ITEM_BYTES + attempt.progress.length : attempt.size;
      // The broker applies a nack before an extension of the same request, which would lose the last progress.
      if ((size > 0 && size + itemSize > REQUEST_BYTES) || extended.has(attempt)) {
        break;
      }
      size += itemSize;
      if (isExtension) {
        extended.add(attempt);
      }
      const [field, value] = isExtension ? ['extends', extensionOf(attempt, now)] : settlementOf(attempt);
      item.leaseId = attempt.leaseId;
      items[field].push(item);
      request[field].push(value);
    }
    this.queued.splice(0, taken);
    if (size === 0) {
      return undefined;
    }
    this.unanswered.push({ items: [].concat(...Object.values(items)), sentAt: now });
    return request;
  }
}

module.exports = { ITEM_BYTES, Outbound, REQUEST_BYTES };
