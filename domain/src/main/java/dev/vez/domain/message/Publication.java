package dev.vez.domain.message;

import org.jspecify.annotations.Nullable;

/** What a publish creates, with validated options and the queue's defaults applied. */
public sealed interface Publication {

  /** Maximum of all durations in milliseconds: ten years. */
  long MILLIS_MAX = 315_360_000_000L;

  /** Longest time for which an outcome is kept, in milliseconds: seven days. */
  long KEEP_MILLIS_MAX = 604_800_000;

  /** Returns the unique key, which includes the tenant; empty for none. */
  String uniqueKey();

  /** Returns what happens if a message of the same kind holds the key. */
  OnConflict onConflict();

  /** Returns the batch to join, or null. */
  default @Nullable BatchRef batch() {
    return null;
  }

  /** Returns for how many milliseconds the outcome is kept. */
  default long keepMillis() {
    return 0;
  }

  /**
   * An ordinary message.
   *
   * @param delayMillis time until the message can be delivered
   * @param ttlMillis time to live, counted from the end of the delay; 0 for no limit
   * @param maxDelayMillis with a unique key: caps the total delay of messages that replace each
   *     other. At least {@code delayMillis}, or 0 for no limit
   * @param keepMillis how long the outcome is kept
   */
  record Message(
      long delayMillis,
      long ttlMillis,
      String uniqueKey,
      long maxDelayMillis,
      long keepMillis,
      @Nullable BatchRef batch,
      OnConflict onConflict)
      implements Publication {

    /** A message without any options. */
    public static final Message PLAIN = new Message(0, 0, "", 0);

    /** Creates a message that keeps no outcome and joins no batch. Its key, if any, replaces. */
    public Message(long delayMillis, long ttlMillis, String uniqueKey, long maxDelayMillis) {
      this(
          delayMillis,
          ttlMillis,
          uniqueKey,
          maxDelayMillis,
          0,
          null,
          uniqueKey.isEmpty() ? OnConflict.FAIL : OnConflict.REPLACE);
    }

    public Message withBatch(@Nullable BatchRef joined) {
      return new Message(
          delayMillis, ttlMillis, uniqueKey, maxDelayMillis, keepMillis, joined, onConflict);
    }

    public boolean isPlain() {
      return equals(PLAIN);
    }
  }

  /**
   * The follow-up of a new batch.
   *
   * @param timeoutMillis how long the open batch waits for a new member; positive
   * @param keepMillis how long the outcome is kept
   * @param batch the enclosing batch, or null
   * @param isSkippable whether it is skipped, instead of rejected, if another batch holds its key
   */
  record FollowUp(
      String uniqueKey,
      long timeoutMillis,
      long keepMillis,
      @Nullable BatchRef batch,
      boolean isSkippable)
      implements Publication {

    @Override
    public OnConflict onConflict() {
      return isSkippable ? OnConflict.SKIP : OnConflict.FAIL;
    }
  }

  /**
   * A recurring schedule.
   *
   * @param firstDelayMillis time until the first run
   * @param ttlMillis time to live of each run; -1 leaves it to the script and the queue
   */
  record Schedule(String uniqueKey, Recurrence rule, long firstDelayMillis, long ttlMillis)
      implements Publication {

    @Override
    public OnConflict onConflict() {
      return OnConflict.REPLACE;
    }
  }
}
