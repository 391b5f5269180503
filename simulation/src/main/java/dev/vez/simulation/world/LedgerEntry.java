package dev.vez.simulation.world;

import dev.vez.domain.id.MessageId;
import dev.vez.simulation.world.MessageLedger.Standing;
import java.util.List;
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

  /** Whether an earlier entry has cancelled a message, or has begun to cancel its tenant. */
  boolean wasCancelled(Standing before);

  /** Whether the entry may have ended a message without an ack. */
  boolean mayHaveDropped(Standing before);

  /** Whether a purge, a stop or the cancellation of its tenant may have ended a message. */
  boolean mayBeRemovedByAdmin(Standing before);

  /** Whether a message that is gone may have been without a lease at its end. */
  boolean mayHaveEndedWaiting(MessageId message);

  /** Returns the dead letters that the entry may have redriven, and that once had this key. */
  List<Standing> mayRegain(String uniqueKey);
}
