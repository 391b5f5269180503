// Fetching ahead for short jobs. See docs/reference/lifecycle.md.
'use strict';

const AHEAD_MAX = 256;
const HORIZON_MS = 10;

// A longer round trip means that the broker is busy, and more credit does not help.
const ROUND_TRIP_MS_MAX = 250;

// With jobs of this many round trips, prefetching would gain at most a tenth in throughput.
const SLOW_JOB_ROUND_TRIPS = 10;

/** The option of `consume` with which `drain` turns prefetching off. */
const NO_PREFETCH = Symbol('no prefetch');

/** The deliveries that wait for a free handler, and how many of them a consumer should ask for. */
class Prefetch {
  #waiting = []; // `{ delivery, tick }` in the order of delivery.
  #tick = 0; // Waits are counted in timer ticks, so that a short pause of the process releases nothing.
  #takenTick = 0;
  #succeededAt = []; // Of the latest jobs.
  #jobMs; // A moving average.
  #roundTripMs = 0; // Close to the recent minimum.

  get size() {
    return this.#waiting.length;
  }

  /** Whether a message has waited for a whole tick, or no handler has become free for that long. */
  get isStale() {
    return this.size > 0 && this.#tick - Math.min(this.#waiting[0].tick, this.#takenTick) >= 2;
  }

  tick() {
    this.#tick++;
  }

  add(delivery) {
    this.#waiting.push({ delivery, tick: this.#tick });
  }

  take() {
    this.#takenTick = this.#tick;
    return this.#waiting.shift().delivery;
  }

  /** Removes the deliveries whose lease IDs match, by default all. Returns these IDs. */
  remove(matches = () => true) {
    const leaseIds = this.#waiting.map(({ delivery }) => delivery.leaseId).filter(matches);
    this.#waiting = this.#waiting.filter(({ delivery }) => !matches(delivery.leaseId));
    return leaseIds;
  }

  succeeded(durationMs, now) {
    this.#jobMs ??= durationMs;
    this.#jobMs += (durationMs - this.#jobMs) / 8;
    if (this.#succeededAt.push(now) > AHEAD_MAX + 1) {
      this.#succeededAt.shift();
    }
  }

  answered(roundTripMs) {
    const known = this.#roundTripMs;
    this.#roundTripMs = known === 0 || roundTripMs < known ? roundTripMs : known + (roundTripMs - known) / 32;
  }

  /** Returns how many messages may wait: as many as the handlers have just finished, unless the jobs are slow. */
  wanted(now) {
    const roundTripMs = Math.min(this.#roundTripMs, ROUND_TRIP_MS_MAX);
    const since = now - Math.max(HORIZON_MS, 2 * roundTripMs);
    while (this.#succeededAt[0] < since) {
      this.#succeededAt.shift();
    }
    // A single job is no sign of a backlog.
    return this.#jobMs < SLOW_JOB_ROUND_TRIPS * roundTripMs ? Math.max(0, this.#succeededAt.length - 1) : 0;
  }
}

module.exports = { NO_PREFETCH, Prefetch };
