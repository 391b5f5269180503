package dev.vez.domain.record;

import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;

/**
 * A lease: a consumer's time-limited hold on a message. While it exists, the message has no {@link
 * MessageRecord}.
 *
 * @param queue the queue
 * @param id the lease ID
 * @param tenant the flow to which the message belongs
 * @param position the message's position in that flow, or in its lane if it has one, to which it
 *     can return
 * @param message the message without its payload
 * @param consumer the consumer
 * @param deadlineMicros deadline of the lease, as log time in microseconds
 * @param state what has happened to it
 * @param startMicros log time at which it started
 * @param chargedMicros worker time that its flow has been charged for it so far
 * @param fate whether the message was replaced or cancelled during the lease
 * @param stopMicros log time at which the lease ends at the latest, because its job was stopped or
 *     cancelled; {@link #NOT_STOPPED} otherwise
 * @param isClaimed whether its consumer has extended it, which shows every later leader that the
 *     job has started
 */
public record LeaseRecord(
    QueueId queue,
    LeaseId id,
    String tenant,
    MessagePosition position,
    MessageMetadata message,
    ConsumerId consumer,
    long deadlineMicros,
    State state,
    long startMicros,
    long chargedMicros,
    Fate fate,
    long stopMicros,
    boolean isClaimed)
    implements StateRecord {

  /** Value of {@code stopMicros} for a job that may run as long as its worker extends the lease. */
  public static final long NOT_STOPPED = Long.MAX_VALUE;

  /** How long a job that was stopped or cancelled can keep its lease, in microseconds. */
  public static final long STOP_GRACE_MICROS = 30_000_000;

  /** What happens to the message if the lease ends without an ack. */
  public enum Fate {
    /** The message returns to its queue, or becomes a dead letter. */
    KEPT,
    /**
     * The message is dropped, because a newer one has its unique key. Its job is not told to stop.
     */
    REPLACED,
    /** The message is dropped, because it was cancelled. */
    CANCELLED
  }

  /**
   * What has happened to a lease. The consumer can ack the message in every state, and extend the
   * lease until the attempt has failed.
   */
  public enum State {
    /** The consumer may be working on the message. */
    ACTIVE,
    /**
     * The lease has just expired. At the deadline, the leader decides whether this counts as a
     * failed attempt.
     */
    EXPIRED,
    /**
     * The connection broke while the consumer was working on the message. If the consumer does not
     * return before the deadline, the attempt has failed.
     */
    DISCONNECTED,
    /**
     * The attempt has failed because the lease expired, and the message waits for a verdict. At the
     * deadline, the leader is asked again.
     */
    FAILED_BY_EXPIRY,
    /** The same, but the attempt has failed because the connection broke. */
    FAILED_BY_DISCONNECT
  }

  /** Whether the message does not return to its queue, however the lease ends. */
  public boolean isLast() {
    return fate != Fate.KEPT;
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfLease(queue, id);
  }
}
