package dev.vez.simulation.audit;

import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What a script should decide on failed attempts of a message.
 *
 * @param delayMillis delay before the next attempt, or duration of the pause: 0 or greater, or
 *     {@link #BACKOFF}
 * @param deadFromAttempts number of failed attempts that makes the message a dead letter, 0 for
 *     never
 * @param paused what pauses instead of the message: {@link #TENANT} or a shared limit, null for
 *     nothing
 */
public record FailurePlan(long delayMillis, int deadFromAttempts, @Nullable String paused) {

  /** Value of {@link #paused} for the tenant of the message. */
  public static final String TENANT = "";

  /** Immediate retries without a limit. */
  public static final FailurePlan NONE = new FailurePlan(0, 0, null);

  /** Value of {@link #delayMillis} if the script chooses no delay. */
  public static final long BACKOFF = -1;

  /** What the broker does if a queue has no script, or if the script fails. */
  public static final FailurePlan NO_SCRIPT = new FailurePlan(BACKOFF, 0, null);

  /** The backoff of the audited queues, in milliseconds. It starts short, so that runs drain. */
  public static final List<Long> RETRY_DELAYS =
      LongStream.of(0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600)
          .mapToObj(it -> it * 1_000)
          .toList();

  /** Shortest delay after a worker has abandoned a job, in milliseconds. */
  public static final long ABANDONED_MILLIS_MIN = 60_000;

  /** Returns the longest delay after this number of declines, in milliseconds. */
  public static long declineMillisMax(int declines) {
    return declines < 200 ? Math.min(1_000L * declines, 30_000) : 600_000;
  }

  /** Returns the longest delay after this number of losses, in milliseconds. */
  public static long lossMillisMax(int losses) {
    return Math.min(Math.round(2_000 * Math.pow(3, losses - 1)), 600_000);
  }

  /** Returns the shortest delay after this number of failed attempts, in milliseconds. */
  public long delayMillisMin(int attempts) {
    return delayMillis == BACKOFF
        ? RETRY_DELAYS.get(Math.min(attempts, RETRY_DELAYS.size()) - 1) * 3 / 4
        : delayMillis;
  }

  /** Whether the message is a dead letter after this number of failed attempts. */
  public boolean isDeadAfter(int attempts) {
    return deadFromAttempts > 0 && attempts >= deadFromAttempts;
  }
}
