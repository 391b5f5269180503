package dev.vez.engine.delivery;

import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The current positions of messages that have returned to their queues, so that a late ack can
 * remove a message until it is delivered again. Contains only the latest messages, and only those
 * that have returned since this node became the leader. Thread-safe.
 */
final class ReturnedMessages {

  private static final int MESSAGES_MAX = 10_000;

  /** The command that acks a message, and the log index at which the message has returned. */
  private record Returned(AckReturnedMessage ack, long index) {}

  private final Map<MessageId, Returned> latest =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<MessageId, Returned> eldest) {
          return size() > MESSAGES_MAX;
        }
      };

  /** Notes the messages that an entry has returned to their queues. */
  void note(LogEntry entry, ApplyResult applied) {
    // Messages that are released have no failed attempt that distinguishes them from new ones.
    boolean isReleasing =
        entry.proposal().commands().stream().anyMatch(ReleaseLeases.class::isInstance);
    for (Mutation mutation : applied.mutations()) {
      if (mutation instanceof Mutation.Put(StateRecord record, _)) {
        if (record instanceof MessageRecord(var queue, var tenant, var position, var message)
            && (isReleasing || message.isRetry())) {
          put(entry, pending(queue, tenant, position, message));
        } else if (record instanceof LaneMessageRecord(var queue, var tenant, var message)
            && (isReleasing || message.isRetry())) {
          put(entry, pending(queue, tenant, message.lane().position(), message));
        } else if (record instanceof DelayedMessageRecord delayed
            && delayed.message().isRetry()
            && delayed.kind().becomesPending()) {
          put(
              entry,
              new AckReturnedMessage(
                  delayed.queue(),
                  delayed.message().id(),
                  delayed.tenant(),
                  delayed.position(),
                  Place.of(delayed.dueMicros())));
        }
      }
    }
  }

  /** Uses the position in the lane, if any, which stays valid at the front of the lane. */
  private static AckReturnedMessage pending(
      QueueId queue, String tenant, MessagePosition position, MessageMetadata message) {
    return new AckReturnedMessage(
        queue,
        message.id(),
        tenant,
        message.lane().isActive() ? message.lane().position() : position,
        Place.pendingOf(message));
  }

  private synchronized void put(LogEntry entry, AckReturnedMessage message) {
    latest.remove(message.message()); // Re-inserted, so that it becomes the latest entry.
    latest.put(message.message(), new Returned(message, entry.index()));
  }

  /** Whether a message has returned to its queue since this lease began. */
  synchronized boolean contains(LeasedMessage message) {
    Returned found = latest.get(message.id());
    return found != null && found.index() > message.lease().index();
  }

  /**
   * Returns the command that acks a message, or null if the message has not returned to this queue
   * since its lease began.
   */
  synchronized @Nullable AckReturnedMessage find(QueueId queue, LeasedMessage message) {
    Returned found = latest.get(message.id());
    return found != null && found.ack().queue().equals(queue) && contains(message)
        ? found.ack()
        : null;
  }
}
