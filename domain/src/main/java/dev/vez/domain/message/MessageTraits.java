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
 */
public record MessageTraits(
    String uniqueKey,
    long sinceMicros,
    long expiresMicros,
    @Nullable BatchRef batch,
    @Nullable BatchCounts counts,
    long keepMillis,
    String source) {

  /** The message has no unique key and never expires. */
  public static final MessageTraits NONE = new MessageTraits("", 0, 0);

  /** Creates the traits of a message that belongs to no batch and keeps no outcome. */
  public MessageTraits(String uniqueKey, long sinceMicros, long expiresMicros) {
    this(uniqueKey, sinceMicros, expiresMicros, null, null, 0, "");
  }

  /** Returns the traits of a dead letter, which has no unique key. */
  public static MessageTraits ofDeadLetter(String source, long expiresMicros) {
    return source.isEmpty() && expiresMicros == 0
        ? NONE
        : new MessageTraits("", 0, expiresMicros, null, null, 0, source);
  }

  public MessageTraits withBatch(@Nullable BatchRef newBatch) {
    return new MessageTraits(
        uniqueKey, sinceMicros, expiresMicros, newBatch, counts, keepMillis, source);
  }

  public MessageTraits withCounts(@Nullable BatchCounts newCounts) {
    return new MessageTraits(
        uniqueKey, sinceMicros, expiresMicros, batch, newCounts, keepMillis, source);
  }

  /** Returns the approximate heap size in bytes, 0 for {@link #NONE}. */
  public int bytes() {
    return equals(NONE)
        ? 0
        : 80
            + uniqueKey.length()
            + source.length()
            + (batch == null ? 0 : 128 + batch.uniqueKey().length());
  }

  /** Whether a message has expired at this log time. */
  public boolean hasExpired(long nowMicros) {
    return expiresMicros != 0 && expiresMicros <= nowMicros;
  }
}
