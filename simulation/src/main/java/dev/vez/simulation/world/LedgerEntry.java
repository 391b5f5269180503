package dev.vez.simulation.world;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.simulation.world.MessageLedger.Standing;
import dev.vez.simulation.world.PublishReading.QueueKey;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link MessageLedger} knows about the current entry. It sees the states before and after
 * the entry, but none in between, so some answers only say what may have happened.
 */
interface LedgerEntry {
  /** Returns the log time of the entry, in microseconds. */
  long nowMicros();

  /** Returns the state of a message before the entry, or null if it was in no queue. */
  @Nullable Standing before(MessageId message);

  /** Returns the state of a message after the entry, or null if it is in no queue. */
  @Nullable Standing now(MessageId message);

  /** Returns the states of all messages before the entry, in any order. */
  Stream<Standing> allBefore();

  /**
   * Returns the states of the messages that had a key before the entry, even if they were replaced.
   */
  Stream<Standing> allBefore(QueueKey key);

  /** Whether an earlier entry has cancelled a message, or has begun to cancel its tenant. */
  boolean wasCancelled(Standing before);

  /** Whether this entry or an earlier one has begun to cancel the tenant of a message. */
  boolean isTenantCancelled(Standing message);

  /** Whether the entry may have ended a message without an ack. */
  boolean mayHaveDropped(Standing before);

  /** Whether a job in this state has neither expired, nor lost its batch or its tenant. */
  boolean mayStillRun(Standing now);

  /** Whether a purge that continues after the entry will remove a message in this state. */
  boolean isBeingPurged(Standing now);

  /** Whether a skip may have moved a message that had this state out of the reach of a purge. */
  boolean mayHaveEscapedPurge(Standing before);

  /** Whether the entry may have skipped a message, because this job holds its key. */
  boolean mayHaveSkippedFor(MessageId holder);

  /** Returns the backoffs in milliseconds that a queue has had for an attempt during the entry. */
  LongSummaryStatistics backoffMillis(QueueId queue, int attempts);

  /** Whether a purge, a stop or a cancellation may have ended a message. */
  boolean mayBeRemovedByAdmin(Standing before);

  /** Whether a message that is gone may have been without a lease at its end. */
  boolean mayHaveEndedWaiting(MessageId message);

  /** Returns the dead letters that the entry may have redriven, and that once had this key. */
  List<Standing> mayRegain(String uniqueKey);
}
