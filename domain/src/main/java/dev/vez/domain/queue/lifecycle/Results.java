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
import dev.vez.domain.record.NameRecord;
import dev.vez.domain.record.NameState;
import dev.vez.domain.record.PayloadRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress and the outcome of messages that have a {@link MessageTraits#keepMillis}. When such
 * a message ends, its name passes to a delayed row whose payload is the result or the error. The
 * row's timer removes both, so results need no heap.
 */
public final class Results {

  private final GroupState group;
  private final MessageNames names;

  public Results(GroupState group, MessageNames names) {
    this.group = group;
    this.names = names;
  }

  /** Returns the last progress of a message; empty for none. */
  public Bytes progressOf(MessageQueue queue, MessageMetadata message) {
    NameRecord name = nameOf(queue, message);
    return name != null && name.state() instanceof NameState.Progress(var progress)
        ? progress
        : Bytes.EMPTY;
  }

  /** Replaces the progress of a running job. */
  void setProgress(Lease lease, Bytes progress) {
    NameRecord name = nameOf(lease.flow.queue, lease.message);
    if (name != null) {
      names.setState(lease.flow.queue, name.name(), new NameState.Progress(progress));
    }
  }

  /**
   * Keeps the outcome of a message that has ended. A second call for the message changes nothing.
   *
   * @param report its result, or the error that made it a dead letter
   * @return whether the message's name now belongs to the outcome
   */
  boolean keep(MessageQueue queue, MessageMetadata message, Ending ending, Bytes report) {
    NameRecord name = nameOf(queue, message);
    NameState.Outcome outcome = name == null ? null : outcomeOf(ending);
    if (name == null || outcome == null) {
      return false;
    }
    if (name.state() instanceof NameState.Outcome) {
      return true;
    }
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
                new MessageTraits(name.name(), 0, 0).withCounts(message.traits().counts()),
                message.publishedAtMillis());
    Flow flow = queue.flowFor(name.tenant());
    Place place =
        new Place.Delayed(
            group.logTimeMicros() + message.traits().keepMillis() * 1_000, RowKind.RESULT);
    group.changes.putPayload(
        queue.sum, new PayloadRecord(queue.id, position, report), row.payloadHash());
    WaitingMessages.writeDelayed(group, new WaitingMessage(flow, place, position, row));
    names.put(flow, place, position, row);
    names.setState(queue, name.name(), outcome);
    return true;
  }

  /** Returns null if the message keeps nothing, or a newer message has its name. */
  private @Nullable NameRecord nameOf(MessageQueue queue, MessageMetadata message) {
    MessageTraits traits = message.traits();
    MessageNames.Named named = traits.keepMillis() == 0 ? null : names.find(queue, traits.name());
    return named != null && isNewest(named.record(), message) ? named.record() : null;
  }

  private static boolean isNewest(NameRecord name, MessageMetadata message) {
    return name.message().equals(message.id());
  }

  private static NameState.@Nullable Outcome outcomeOf(Ending ending) {
    return switch (ending) {
      case ACKED -> NameState.Outcome.SUCCEEDED;
      case DEAD_LETTERED -> NameState.Outcome.DEAD;
      case CANCELLED, PURGED -> NameState.Outcome.CANCELLED;
      case EXPIRED -> NameState.Outcome.EXPIRED;
      case REPLACED, REDRIVEN, FORGOTTEN -> null;
    };
  }
}
