// The delays between retries.
'use strict';

/** Exponential backoff with jitter, so that clients do not all reconnect at once. */
class Backoff {
  static #INITIAL_MS = 20;
  static #MAX_MS = 1_000;

  // The backoff is reset after this time without a failure.
  static #RESET_MS = 10_000;

  /** Whether the delay has just reached its maximum, which callers log. */
  justReachedMax = false;

  #nextMs = Backoff.#INITIAL_MS;
  #failedAt = performance.now();

  /** Records a failure, and returns the delay before the next attempt in milliseconds. */
  next() {
    const now = performance.now();
    const delay = now - this.#failedAt > Backoff.#RESET_MS ? Backoff.#INITIAL_MS : this.#nextMs;
    this.#nextMs = Math.min(Backoff.#MAX_MS, 2 * delay);
    this.justReachedMax = delay < Backoff.#MAX_MS && this.#nextMs === Backoff.#MAX_MS;
    this.#failedAt = now;
    return (delay * (1 + Math.random())) / 2;
  }
}

module.exports = { Backoff };
