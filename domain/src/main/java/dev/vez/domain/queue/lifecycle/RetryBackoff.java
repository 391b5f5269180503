package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.MessageMetadata;

/**
 * The retry delay if neither the worker nor a script has chosen one (exponential backoff with
 * jitter): none after the first failed attempt, and then 1, 2, 4 seconds and so on, up to a
 * maximum. Each delay is up to a quarter shorter, so that messages that have failed together are
 * not all retried together.
 */
final class RetryBackoff {

  private static final long FIRST_MILLIS = 1_000;
  private static final int DOUBLINGS_MAX = 32;

  private RetryBackoff() {}

  /**
   * Returns the delay in milliseconds.
   *
   * @param message the message, whose last attempt is already counted
   * @param maxMillis 0 or greater
   */
  static long delayMillis(MessageMetadata message, long maxMillis) {
    int delaysBefore = message.attempts() - 2;
    if (delaysBefore < 0) {
      return 0;
    }
    long delay = Math.min(FIRST_MILLIS << Math.min(delaysBefore, DOUBLINGS_MAX), maxMillis);
    // All replicas must compute the same delay, so the randomness is that of the message ID.
    long random = message.id().low() >>> (message.attempts() % Integer.SIZE) & 0xff;
    return delay - delay * random / (4 * 0x100);
  }
}
