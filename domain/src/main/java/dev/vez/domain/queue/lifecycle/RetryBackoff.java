package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Setbacks;
import java.util.List;

/**
 * The delays that the broker chooses (backoff with jitter). They are random, so that messages that
 * have failed together are not all retried together. All replicas must compute the same delay, so
 * the jitter is derived from the message ID.
 */
final class RetryBackoff {

  private static final long DECLINE_MILLIS_MAX = 30_000;
  private static final long FIRST_LOSS_MILLIS = 2_000;
  private static final long LONG_MILLIS = 600_000;

  private RetryBackoff() {}

  /**
   * Returns the retry delay in milliseconds if no verdict has chosen one. It is up to a quarter
   * shorter than the delay for the attempt.
   *
   * @param message the message, whose last attempt is already counted
   * @param delays for the first retry, the second, and so on; the last one repeats
   */
  static long delayMillis(MessageMetadata message, List<Long> delays) {
    long delay = delays.get(Math.clamp(message.attempts() - 1L, 0, delays.size() - 1));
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
