package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.record.UniqueKeyState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress and the outcome of messages that have a {@link MessageTraits#keepMillis}. When such
 * a message ends, its unique key passes to a delayed row whose payload is the result or the error.
 * The row's timer removes both, so results need no heap.
 */
public final class JobResults {

  private final GroupState group;
  private final UniqueKeyIndex uniqueKeys;

  public JobResults(GroupState group, UniqueKeyIndex uniqueKeys) {
    this.group = group;
    this.uniqueKeys = uniqueKeys;
  }

  /** Returns the last progress of a message; empty for none. */
  public Bytes progressOf(MessageQueue queue, MessageMetadata message) {
    UniqueKeyRecord record = recordOf(queue, message);
    return record != null && record.state() instanceof UniqueKeyState.Progress(var progress)
        ? progress
        : Bytes.EMPTY;
  }

  /** Replaces the progress of a running job. */
  void setProgress(Lease lease, Bytes progress) {
    UniqueKeyRecord record = recordOf(lease.flow.queue, lease.message);
    if (record != null) {
      uniqueKeys.setState(
          lease.flow.queue, record.uniqueKey(), new UniqueKeyState.Progress(progress));
    }
  }

  /**
   * Keeps the outcome of a message that has ended. A second call for the message changes nothing.
   *
   * @param report its result, or the error that made it a dead letter
   * @return whether the message's unique key now belongs to the outcome
   */
  boolean keep(MessageQueue queue, MessageMetadata message, Ending ending, Bytes report) {
    UniqueKeyRecord record = recordOf(queue, message);
    UniqueKeyState.Outcome outcome = record == null ? null : outcomeOf(ending);
    if (record == null || outcome == null) {
      return false;
    }
    if (record.state() instanceof UniqueKeyState.Outcome) {
      return true;
    }
    long untilMicros = group.logTimeMicros() + message.traits().keepMillis() * 1_000;
    put(queue.flowFor(record.tenant()), record.uniqueKey(), message, outcome, report, untilMicros);
    return true;
  }

  /** Stores the outcome of a message under a unique key, until a log time. */
  void put(
      Flow flow,
      String uniqueKey,
      MessageMetadata message,
      UniqueKeyState.Outcome outcome,
      Bytes report,
      long untilMicros) {
    MessageQueue queue = flow.queue;
    // A payload at the old position would keep the message's idempotency key valid.
    MessagePosition position = group.entry.nextPosition();
    MessageMetadata row =
        new MessageMetadata(
                message.id(),
                position,
                /* weight= */ 1,
                /* sharedLimits= */ List.of(),
                message.attempts(),
                message.publishedAtMillis(),
                XxHash64.of(report),
                /* failuresHash= */ 0)
            .with(
                new MessageTraits(uniqueKey, 0, 0).withCounts(message.traits().counts()),
                message.publishedAtMillis());
    Place place = new Place.Delayed(untilMicros, RowKind.RESULT);
    group.changes.putPayload(
        queue.sum, new PayloadRecord(queue.id, position, report), row.payloadHash());
    WaitingMessages.writeDelayed(group, new WaitingMessage(flow, place, position, row));
    uniqueKeys.put(flow, place, position, row);
    uniqueKeys.setState(queue, uniqueKey, outcome);
  }

  /** Returns null if the message keeps nothing, or a newer message has its unique key. */
  private @Nullable UniqueKeyRecord recordOf(MessageQueue queue, MessageMetadata message) {
    MessageTraits traits = message.traits();
    UniqueKeyIndex.Holder holder =
        traits.keepMillis() == 0 ? null : uniqueKeys.find(queue, traits.uniqueKey());
    return holder != null && isNewest(holder.record(), message) ? holder.record() : null;
  }

  private static boolean isNewest(UniqueKeyRecord record, MessageMetadata message) {
    return record.message().equals(message.id());
  }

  private static UniqueKeyState.@Nullable Outcome outcomeOf(Ending ending) {
    return switch (ending) {
      case ACKED -> UniqueKeyState.Outcome.SUCCEEDED;
      case DEAD_LETTERED -> UniqueKeyState.Outcome.DEAD;
      case CANCELLED, PURGED -> UniqueKeyState.Outcome.CANCELLED;
      case EXPIRED -> UniqueKeyState.Outcome.EXPIRED;
      case REPLACED, REDRIVEN, FORGOTTEN, ERASED -> null;
    };
  }
}
