package dev.vez.domain.record;

import dev.vez.domain.id.QueueId;
import org.jspecify.annotations.Nullable;

/** What a {@link Sweep} does with the messages of a queue. */
public sealed interface SweepTask {

  /** The only tenant affected; null for all. */
  default @Nullable String tenant() {
    return null;
  }

  /** The only lane of {@link #tenant} affected; empty for all. */
  default String lane() {
    return "";
  }

  /** The last error, or its pattern, of the only messages affected; null for all. */
  default @Nullable String error() {
    return null;
  }

  /**
   * Whether a running task empties the queue like {@code PurgeQueue} of SQS: it cancels the
   * messages of all tenants, ends their leases without a grace period, and invalidates the queue's
   * idempotency keys. Schedules remain.
   */
  default boolean isReset() {
    return false;
  }

  /** Returns a copy without texts, which are not needed after the end. */
  default SweepTask withoutTexts() {
    return this;
  }

  /**
   * Removes the pending and delayed messages that arrived before the purge started.
   *
   * @param tenant only removes messages of this tenant; null for all
   * @param publishedBeforeMillis only removes messages that were published before this wall-clock
   *     time in epoch milliseconds; {@link Long#MAX_VALUE} for all
   * @param isCancellation whether none of these messages may be delivered meanwhile, and leased
   *     ones are cancelled, too. Otherwise, leased messages remain
   * @param lane only removes messages of this lane of {@code tenant}; empty for all
   */
  record Purge(
      @Nullable String tenant,
      long publishedBeforeMillis,
      boolean isCancellation,
      String lane,
      @Nullable String error)
      implements SweepTask {

    /** Creates a purge of messages with any error, or none. */
    public Purge(
        @Nullable String tenant, long publishedBeforeMillis, boolean isCancellation, String lane) {
      this(tenant, publishedBeforeMillis, isCancellation, lane, null);
    }

    /** Creates a purge of all lanes, and of the messages without a lane. */
    public Purge(@Nullable String tenant, long publishedBeforeMillis, boolean isCancellation) {
      this(tenant, publishedBeforeMillis, isCancellation, "");
    }

    /** Creates a purge that leaves leased messages alone. */
    public Purge(@Nullable String tenant, long publishedBeforeMillis) {
      this(tenant, publishedBeforeMillis, false);
    }

    /** Returns the task for which {@link #isReset} is true. */
    public static Purge resetting() {
      return new Purge(null, Long.MAX_VALUE, true);
    }

    @Override
    public boolean isReset() {
      return isCancellation && tenant == null;
    }

    /** Returns the task that cancels all messages of a tenant. */
    public static Purge cancelling(String tenant) {
      return new Purge(tenant, Long.MAX_VALUE, true);
    }

    public Purge {
      if (publishedBeforeMillis < 0) {
        throw new IllegalArgumentException(
            "Expected a time of 0 or more, but got " + publishedBeforeMillis);
      }
    }

    @Override
    public Purge withoutTexts() {
      return new Purge(null, publishedBeforeMillis, isCancellation);
    }
  }

  /**
   * Moves the pending messages of a dead-letter queue back to their sources, if they arrived before
   * the redrive started: one tenant after another, the oldest message of each tenant first. A moved
   * message loses its failed attempts and keeps everything else.
   *
   * @param parent the queue that receives the messages that name no source, or {@link
   *     QueueId#NONE}. If it is deleted, the redrive ends
   * @param count maximum number of messages to move, 0 for all
   * @param tenant only moves messages of this tenant; null for all
   * @param error only moves messages whose last attempt failed with this error or error pattern;
   *     null for all
   * @param ratePerSecond maximum number of messages moved per second, 0 to {@link
   *     #RATE_PER_SECOND_MAX}; 0 for unlimited
   * @param isForAll whether the parent also receives the messages that name a source
   */
  record Redrive(
      QueueId parent,
      long count,
      @Nullable String tenant,
      @Nullable String error,
      int ratePerSecond,
      boolean isForAll,
      String lane)
      implements SweepTask {

    /** Maximum for {@code ratePerSecond}. */
    public static final int RATE_PER_SECOND_MAX = 1_000_000;

    /** Creates a redrive that returns each message to its source. */
    public Redrive(
        QueueId parent,
        long count,
        @Nullable String tenant,
        @Nullable String error,
        int ratePerSecond) {
      this(parent, count, tenant, error, ratePerSecond, false, "");
    }

    public Redrive {
      if (count < 0) {
        throw new IllegalArgumentException("Expected a count of 0 or more, but got " + count);
      }
      if (ratePerSecond < 0 || ratePerSecond > RATE_PER_SECOND_MAX) {
        throw new IllegalArgumentException(
            "Expected a rate from 0 to " + RATE_PER_SECOND_MAX + ", but got " + ratePerSecond);
      }
    }

    @Override
    public Redrive withoutTexts() {
      return new Redrive(parent, count, null, null, ratePerSecond, isForAll, "");
    }
  }

  /**
   * Ends the retry delays of failed messages: it makes delayed ones pending, and ends the pauses
   * that hold back pending ones if the queue keeps the order.
   */
  record Retry(@Nullable String tenant, String lane, @Nullable String error) implements SweepTask {

    @Override
    public Retry withoutTexts() {
      return new Retry(null, "", null);
    }
  }
}
