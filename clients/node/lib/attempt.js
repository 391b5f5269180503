// What the worker state machine knows about one job. Times without a unit are microseconds of the monotonic clock.
// `now` is `{ micros, wallMs }`. Unlike the monotonic clock, the wall clock advances while the machine is suspended.
'use strict';

const MILLISECOND = 1_000;
const SECOND = 1_000_000;

// Maximum time between extensions. When a connection breaks, the broker ends its leases after 10 seconds, but it may
// notice this long after the client has extended them over a new connection.
const EXTEND_MS = 5_000;

// The range of a queue's visibility timeout.
const VISIBILITY_MS_MIN = 1_000;
const VISIBILITY_MS_MAX = 43_200_000;

const State = Object.freeze({
  PREFETCHED: 0, // Waits for a slot.
  STARTING: 1, // Has a slot, and waits for the shell to call its handler.
  CONFIRMING: 2, // Has a slot, and waits for an extension to confirm its lease.
  RUNNING: 3,
  STOPPING: 4, // Its handler has the stop signal.
  SETTLING: 5, // Waits for the broker's answer.
  ENDED: 6,
});

/** A message from its delivery until the broker has answered its settlement. Only the state machine changes it. */
class Attempt {
  execution; // The shell's own data about the job.
  state = State.PREFETCHED;
  arrivalTick = 0;
  isSingle = false; // Whether its queue or its type allows only one attempt.
  needsClaim = false; // Whether it must not start before the broker has confirmed an extension.
  startedAt = 0; // When it was handed to the shell, and then when its handler was called.
  hasBegun = false; // Whether its handler has been called.
  timeoutAt = Infinity;
  isLastOfType = false; // The broker does not know this, so a failure must be made permanent.
  backoffMs; // The retry delay of its type.
  stopReason; // The first one, except that any other replaces lease_lost.
  graceEndsAt = Infinity;
  isAbandoned = false; // Whether it was settled while its handler still ran.
  isExtensionQueued = false;
  progressAt = 0; // When the next report of its progress may be sent.
  ack; // A vez.v1.Done. A release has neither an ack nor a nack.
  nack; // A vez.v1.Nack, with the field of its oneof inside `verdict`.
  size = 0; // An upper bound for the encoded settlement, in bytes.
  timesSent = 0; // Of the settlement.
  rejection = ''; // Why its ack was turned into a nack.
  hasOutcome = false;

  constructor(delivery, now) {
    this.id = delivery.message.id;
    this.lease(delivery, now);
  }

  /** Continues under the lease of a delivery. docs/reference/clients.md has the rule for late deliveries. */
  lease(delivery, now) {
    if (!this.hasBegun) {
      this.delivery = delivery;
      this.progress = this.sentProgress = delivery.progress;
    }
    this.leaseId = delivery.leaseId;
    this.isLost = false;
    const statedMs = delivery.visibilityTimeoutMs || delivery.leaseMs;
    const visibilityMs = (this.visibilityMs = Math.min(Math.max(statedMs, VISIBILITY_MS_MIN), VISIBILITY_MS_MAX));
    const claimedMs = delivery.clientDeadlineMs - now.wallMs;
    const leftMs = claimedMs >= 0 && claimedMs <= visibilityMs ? Math.min(claimedMs, delivery.leaseMs) : 0;
    // If the connection breaks, the broker takes an unstarted message back before its deadline.
    this.startByMs = now.wallMs + leftMs - (visibilityMs - this.#extendMs);
    const leasedAt = now.micros - Math.min(visibilityMs - leftMs, Math.floor(visibilityMs / 2)) * MILLISECOND;
    this.confirmed(leasedAt);
    this.extended(leasedAt);
  }

  get #extendMs() {
    return Math.min(Math.floor(this.visibilityMs / 2), EXTEND_MS); // The other half of the lease is for delays.
  }

  confirmed(at) {
    this.expiresAt = at + this.visibilityMs * MILLISECOND;
  }

  extended(at) {
    this.extendAt = at + this.#extendMs * MILLISECOND;
  }

  /** Whether the lease is known to be valid. The upper bound detects a clock that was set back. */
  mayStart(now) {
    const leftMs = this.startByMs - now.wallMs;
    return leftMs > 0 && leftMs <= this.visibilityMs;
  }

  limitTime(timeoutMs) {
    if (timeoutMs > 0) {
      this.timeoutAt = Math.min(this.timeoutAt, this.startedAt + timeoutMs * MILLISECOND);
    }
  }

  get hasSlot() {
    return this.state > State.PREFETCHED && this.state < State.SETTLING;
  }

  get hasNewProgress() {
    return this.delivery.keepsResult && !this.progress.equals(this.sentProgress) && !this.isLost;
  }

  /** Whether it matters that the broker knows exactly if this job was running when its worker was lost. */
  get mustReportStart() {
    const { lastAttempt, message } = this.delivery;
    return this.needsClaim || lastAttempt || message.metadata.attempts > 0;
  }

  /** Whether its ack publishes messages or stores a result. */
  get hasEffects() {
    return this.ack?.publish?.length > 0 || this.ack?.result?.length > 0;
  }
}

/** Whether a failure with the `verdict` of a nack counts as an attempt. */
const usesAttempt = (verdict) => !(verdict?.snooze || verdict?.decline || verdict?.pause?.limit);

module.exports = { Attempt, MILLISECOND, SECOND, State, usesAttempt };
