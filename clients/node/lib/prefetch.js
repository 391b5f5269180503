// How many messages to fetch ahead for short jobs. See docs/reference/lifecycle.md. Times are in microseconds.
'use strict';

const { MILLISECOND } = require('./attempt.js');

const AHEAD_MAX = 256;
const HORIZON = 10 * MILLISECOND;

// A longer round trip means that the broker is busy, and more credit does not help.
const ROUND_TRIP_MAX = 250 * MILLISECOND;

// With jobs of this many round trips, prefetching would gain at most a tenth in throughput.
const SLOW_JOB_ROUND_TRIPS = 10;

class PrefetchWindow {
  jobTime = 0; // A moving average; 0 until a job has succeeded.
  #succeededAt = [];
  #roundTrip = 0; // Close to the recent minimum.

  succeeded(duration, at) {
    this.jobTime = Math.max(1, Math.floor((7 * (this.jobTime || duration) + duration) / 8));
    if (this.#succeededAt.push(at) > AHEAD_MAX + 1) {
      this.#succeededAt.shift();
    }
  }

  answered(roundTrip) {
    this.#roundTrip = Math.min(roundTrip, Math.floor((31 * (this.#roundTrip || roundTrip) + roundTrip) / 32));
  }

  /** Returns how many messages may wait: as many as the handlers have just finished, unless the jobs are slow. */
  size(at) {
    const roundTrip = Math.min(this.#roundTrip, ROUND_TRIP_MAX);
    const since = at - Math.max(HORIZON, 2 * roundTrip);
    while (this.#succeededAt[0] < since) {
      this.#succeededAt.shift();
    }
    // A single job is no sign of a backlog.
    return this.jobTime < SLOW_JOB_ROUND_TRIPS * roundTrip ? Math.max(0, this.#succeededAt.length - 1) : 0;
  }
}

module.exports = { PrefetchWindow };
