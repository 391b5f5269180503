package dev.vez.domain.message;

import org.jspecify.annotations.Nullable;

/**
 * The optional properties that are stored with a message. Most messages have {@link #NONE}. Times
 * are log times in microseconds.
 *
 * @param uniqueKey its unique key; empty for none
 * @param sinceMicros with a unique key: when the first of the messages was accepted that have
 *     replaced each other since the last delivery; otherwise 0
 * @param expiresMicros when it expires, 0 for never
 * @param batch the batch of which it is a member, or null
 * @param counts the final counts of its batch if it is a follow-up that no longer waits, or null
 * @param keepMillis for how long its outcome is kept after it has ended; 0 for not at all
 * @param source name of the queue in which a dead letter has failed; empty for other messages, and
 *     in the source's own {@code NAME.dlq}
 * @param released what a dead letter regains in a redrive; null for nothing
 * @param run the schedule that has started it, or null
 */
public record MessageTraits(
    String uniqueKey,
    long sinceMicros,
    long expiresMicros,
    @Nullable BatchRef batch,
    @Nullable BatchCounts counts,
    long keepMillis,
    String source,
    @Nullable ReleasedKey released,
    @Nullable Run run) {

  /**
   * Identifies a run of a schedule.
   *
   * @param schedule the schedule's unique key as its producer knows it, without the tenant
   * @param plannedMillis the planned time in epoch milliseconds
   */
  public record Run(String schedule, long plannedMillis) {}

  /**
   * The unique key that a message had before it became a dead letter, and its {@code keepMillis}.
   */
  public record ReleasedKey(String uniqueKey, long keepMillis) {}

  /** The message has no unique key and never expires. */
  public static final MessageTraits NONE = new MessageTraits("", 0, 0);

  /** Creates the traits of a message that belongs to no batch and keeps no outcome. */
  public MessageTraits(String uniqueKey, long sinceMicros, long expiresMicros) {
    this(uniqueKey, sinceMicros, expiresMicros, null, null, 0, "", null, null);
  }

  /** Returns the traits as a dead letter, which leaves its batch and releases its unique key. */
  public MessageTraits asDeadLetter(String newSource, long newExpiresMicros) {
    ReleasedKey key = uniqueKey.isEmpty() ? released : new ReleasedKey(uniqueKey, keepMillis);
    return new MessageTraits("", 0, newExpiresMicros, null, counts, 0, newSource, key, run)
        .canonical();
  }

  /** Returns the traits after a redrive at this log time, with a key or none. */
  public MessageTraits asRedriven(@Nullable ReleasedKey key, long nowMicros) {
    return key == null
        ? NONE.withCounts(counts).withRun(run).canonical()
        : new MessageTraits(
            key.uniqueKey(), nowMicros, 0, null, counts, key.keepMillis(), "", null, run);
  }

  /** Returns {@link #NONE} if it is equal. Most messages share that object, which saves memory. */
  public MessageTraits canonical() {
    return equals(NONE) ? NONE : this;
  }

  public MessageTraits withBatch(@Nullable BatchRef newBatch) {
    return new MessageTraits(
        uniqueKey, sinceMicros, expiresMicros, newBatch, counts, keepMillis, source, released, run);
  }

  public MessageTraits withCounts(@Nullable BatchCounts newCounts) {
    return new MessageTraits(
        uniqueKey, sinceMicros, expiresMicros, batch, newCounts, keepMillis, source, released, run);
  }

  public MessageTraits withRun(@Nullable Run newRun) {
    return new MessageTraits(
        uniqueKey, sinceMicros, expiresMicros, batch, counts, keepMillis, source, released, newRun);
  }

  /** Returns the approximate heap size in bytes, 0 for {@link #NONE}. */
  public int bytes() {
    return equals(NONE)
        ? 0
        : 80
            + uniqueKey.length()
            + source.length()
            + (run == null ? 0 : 64 + run.schedule().length())
            + (released == null ? 0 : 64 + released.uniqueKey().length())
            + (batch == null ? 0 : 128 + batch.uniqueKey().length());
  }

  /** Whether a message has expired at this log time. */
  public boolean hasExpired(long nowMicros) {
    return expiresMicros != 0 && expiresMicros <= nowMicros;
  }
}
