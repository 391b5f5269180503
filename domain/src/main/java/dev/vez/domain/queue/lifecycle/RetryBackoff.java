package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Setbacks;

/**
 * The delays that the broker chooses (backoff with jitter). They are random, so that messages that
 * have failed together are not all retried together. All replicas must compute the same delay, so
 * the jitter is derived from the message ID.
 */
final class RetryBackoff {

  private static final long FIRST_MILLIS = 1_000;
  private static final int DOUBLINGS_MAX = 32;

  private static final long DECLINE_MILLIS_MAX = 30_000;
  private static final long FIRST_LOSS_MILLIS = 2_000;
  private static final long LONG_MILLIS = 600_000;

  private RetryBackoff() {}

  /**
   * Returns the retry delay in milliseconds if neither the worker nor a script has chosen one: none
   * after the first failed attempt, and then 1, 2, 4 seconds and so on, each up to a quarter
   * shorter.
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
    long random = message.id().low() >>> (message.attempts() % Integer.SIZE) & 0xff;
    return delay - delay * random / (4 * 0x100);
  }

  /**
   * Returns the delay after a decline, in milliseconds. It grows slowly at first, because the job
   * may have to pass many old workers before it reaches a new one. It is at most a quarter shorter
   * than its upper bound, so {@link Setbacks#DECLINES_MAX} declines take more than an hour.
   *
   * @param declines declines for the same reason, 1 or greater
   */
  static long afterDecline(MessageId message, int declines) {
    long max =
        declines < Setbacks.DECLINES_MAX
            ? Math.min(200 + 15L * declines * declines, DECLINE_MILLIS_MAX)
            : LONG_MILLIS;
    return max - random(message, declines, max / 4);
  }

  /**
   * Returns the delay after a loss, in milliseconds. Any delay up to the bound is equally likely
   * (full jitter), which best separates a job that kills its worker from its neighbours.
   *
   * @param losses 1 or greater
   */
  static long afterLoss(MessageId message, int losses) {
    long max = FIRST_LOSS_MILLIS;
    for (int i = 1; i < losses && max < LONG_MILLIS; i++) {
      max = Math.min(3 * max, LONG_MILLIS);
    }
    return max - random(message, losses, max);
  }

  /** Returns a number from 0 to {@code bound - 1}, independent for each round (SplitMix64). */
  private static long random(MessageId message, int round, long bound) {
    long bits = message.low() + round * 0x9e3779b97f4a7c15L;
    bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return Math.floorMod(bits ^ (bits >>> 31), bound);
  }
}
