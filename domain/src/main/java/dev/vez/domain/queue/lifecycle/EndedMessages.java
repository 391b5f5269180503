package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.LeaseRecord;
import java.util.TreeMap;

/** Every message ends here, whatever the {@link Ending}. */
public final class EndedMessages {

  private final GroupState group;
  private final UniqueKeyIndex uniqueKeys;
  private final JobResults results;
  private final BatchMembers members;

  /** Number of messages that the current entry has dropped. */
  private final TreeMap<QueueId, TreeMap<MessagesDropped.Reason, Integer>> dropped =
      new TreeMap<>();

  public EndedMessages(
      GroupState group, UniqueKeyIndex uniqueKeys, JobResults results, BatchMembers members) {
    this.group = group;
    this.uniqueKeys = uniqueKeys;
    this.results = results;
    this.members = members;
  }

  /**
   * Removes the payload, the failure history and the unique key of a message that has no place and
   * no lease any more.
   */
  void end(MessageQueue queue, MessageMetadata message, Ending ending) {
    end(queue, message, ending, Bytes.EMPTY);
  }

  /** Ends a message with the result that its worker has returned. */
  void end(MessageQueue queue, MessageMetadata message, Ending ending, Bytes result) {
    group.changes.removePayload(queue.sum, queue.id, message);
    group.changes.removeFailures(queue.sum, queue.id, message);
    releaseKey(queue, message, ending, result);
    members.ended(message, ending);
    group.reportResolved(queue, message.id(), ending == Ending.ACKED);
    if (ending.reported != null) {
      dropped
          .computeIfAbsent(queue.id, _ -> new TreeMap<>())
          .merge(ending.reported, 1, Integer::sum);
    }
  }

  /** Passes a message's unique key to its kept outcome, or else removes the key. */
  void releaseKey(MessageQueue queue, MessageMetadata message, Ending ending, Bytes report) {
    if (!results.keep(queue, message, ending, report)) {
      uniqueKeys.remove(queue, message);
    }
  }

  /** Counts a member as failed, although only a later entry moves it to the dead-letter queue. */
  void leaveBatch(MessageMetadata message) {
    members.ended(message, Ending.DEAD_LETTERED);
  }

  /** Ends the message of a lease that its worker has acked. */
  void endAcked(Lease lease, Bytes result) {
    uniqueKeys.removeIfKnown(lease);
    end(lease.flow.queue, lease.message, Ending.ACKED, result);
  }

  /** Ends a message that was replaced or cancelled while a consumer had it. */
  void endSuperseded(Lease lease, MessageMetadata message) {
    boolean isReplaced = lease.fate() == LeaseRecord.Fate.REPLACED;
    end(lease.flow.queue, message, isReplaced ? Ending.REPLACED : Ending.CANCELLED);
  }

  /** Reports the messages that the entry has dropped. */
  public void report() {
    dropped.forEach(
        (queue, reasons) ->
            reasons.forEach(
                (reason, count) -> group.entry.effect(new MessagesDropped(queue, reason, count))));
    dropped.clear();
  }
}
