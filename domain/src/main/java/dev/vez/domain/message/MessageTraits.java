package dev.vez.domain.message;

import java.util.Objects;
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
 * @param tracking null if it cannot be found by its ID. Never null for a stored message with a
 *     unique key or a kept outcome
 * @param cancelledWith the batch whose cancellation covers it, or null. This is {@code batch},
 *     unless it stands in for a job from outside that batch that was skipped or replaced. Then it
 *     is the innermost batch that encloses both jobs, which also waits for it
 */
public record MessageTraits(
    String uniqueKey,
    long sinceMicros,
    long expiresMicros,
    @Nullable BatchRef batch,
    @Nullable BatchCounts counts,
    long keepMillis,
    String source,
    @Nullable Released released,
    @Nullable Run run,
    @Nullable Tracking tracking,
    @Nullable BatchRef cancelledWith) {

  /**
   * Identifies a run of a schedule.
   *
   * @param schedule the schedule's unique key as its producer knows it, without the tenant
   * @param plannedMillis the planned time in epoch milliseconds
   */
  public record Run(String schedule, long plannedMillis) {}

  /** What a tracked message had before it became a dead letter. */
  public record Released(String uniqueKey, long keepMillis, Tracking tracking) {}

  /** The message has no unique key and never expires. */
  public static final MessageTraits NONE = new MessageTraits("", 0, 0);

  /** Creates the traits of a message that belongs to no batch and keeps no outcome. */
  public MessageTraits(String uniqueKey, long sinceMicros, long expiresMicros) {
    this(uniqueKey, sinceMicros, expiresMicros, null, null, 0, "", null, null, null, null);
  }

  /** Returns the traits as a dead letter, which leaves its batch and releases its unique key. */
  public MessageTraits asDeadLetter(String newSource, long newExpiresMicros) {
    Released had = tracking == null ? released : new Released(uniqueKey, keepMillis, tracking);
    return new MessageTraits(
            "", 0, newExpiresMicros, null, counts, 0, newSource, had, run, null, null)
        .canonical();
  }

  /** Returns the traits after a redrive at this log time. */
  public MessageTraits asRedriven(long nowMicros) {
    MessageTraits regained =
        released instanceof Released(var key, var keep, var tracked)
            ? new MessageTraits(key, key.isEmpty() ? 0 : nowMicros, 0)
                .withTracking(tracked)
                .withGuarantees(0, keep, null)
            : NONE;
    return regained.withCounts(counts).withRun(run).canonical();
  }

  /** Returns {@link #NONE} if it is equal. Most messages share that object, which saves memory. */
  public MessageTraits canonical() {
    return equals(NONE) ? NONE : this;
  }

  /** Whether it is a member that runs even if its own batch is cancelled. */
  public boolean outlivesBatch() {
    return !Objects.equals(batch, cancelledWith);
  }

  /** Whether it is a declared schedule. */
  public boolean isDeclared() {
    return tracking != null && tracking.isDeclared();
  }

  public MessageTraits withBatch(@Nullable BatchRef newBatch) {
    return with(newBatch, counts, run, tracking)
        .withGuarantees(expiresMicros, keepMillis, newBatch);
  }

  public MessageTraits withCounts(@Nullable BatchCounts newCounts) {
    return with(batch, newCounts, run, tracking);
  }

  public MessageTraits withRun(@Nullable Run newRun) {
    return with(batch, counts, newRun, tracking);
  }

  public MessageTraits withTracking(@Nullable Tracking newTracking) {
    return with(batch, counts, run, newTracking);
  }

  /** Returns a copy with the properties that a skipped message passes on to its key's holder. */
  public MessageTraits withGuarantees(
      long newExpiresMicros, long newKeepMillis, @Nullable BatchRef newCancelledWith) {
    return new MessageTraits(
        uniqueKey,
        sinceMicros,
        newExpiresMicros,
        batch,
        counts,
        newKeepMillis,
        source,
        released,
        run,
        tracking,
        newCancelledWith);
  }

  private MessageTraits with(
      @Nullable BatchRef newBatch,
      @Nullable BatchCounts newCounts,
      @Nullable Run newRun,
      @Nullable Tracking newTracking) {
    return new MessageTraits(
        uniqueKey,
        sinceMicros,
        expiresMicros,
        newBatch,
        newCounts,
        keepMillis,
        source,
        released,
        newRun,
        newTracking,
        cancelledWith);
  }

  /**
   * Returns the approximate heap size in bytes, 0 for {@link #NONE}. For a tracked message, {@link
   * #withGuarantees} does not change it.
   */
  public int bytes() {
    return equals(NONE)
        ? 0
        : 80
            + uniqueKey.length()
            + source.length()
            + bytesOf(tracking)
            + (run == null ? 0 : 64 + run.schedule().length())
            + (released == null
                ? 0
                : 64 + released.uniqueKey().length() + bytesOf(released.tracking()))
            + (batch == null ? 0 : 128 + batch.uniqueKey().length());
  }

  private static int bytesOf(@Nullable Tracking tracking) {
    return tracking == null ? 0 : 96 + tracking.owner().length() + tracking.type().length();
  }

  /** Whether a message has expired at this log time. */
  public boolean hasExpired(long nowMicros) {
    return expiresMicros != 0 && expiresMicros <= nowMicros;
  }
}
