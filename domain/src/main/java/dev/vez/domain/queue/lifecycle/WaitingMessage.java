package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.Sweep;

/**
 * A message that has no lease.
 *
 * @param position its position in the flow or lane; if it is delayed, the position that orders it
 *     among the messages that are due at the same time
 */
public record WaitingMessage(
    Flow flow, Place place, MessagePosition position, MessageMetadata message) {

  /** Whether a cancellation of its tenant has begun, and has not reached the row yet. */
  public boolean isCancelledWithTenant() {
    Sweep cancellation = flow.queue.sweeps.cancellationOf(flow, position);
    return cancellation != null
        && !(cancellation.task().isReset() && place.kind().survivesPurge())
        && !message.traits().isDeclared();
  }

  StateRecord toRecord() {
    QueueId queue = flow.queue.id;
    return switch (place) {
      case Place.Pending _ -> new MessageRecord(queue, flow.tenant, position, message);
      case Place.Delayed(long dueMicros, RowKind kind) ->
          new DelayedMessageRecord(queue, flow.tenant, dueMicros, position, message, kind);
      case Place.InLane _ -> new LaneMessageRecord(queue, flow.tenant, message);
    };
  }

  static WaitingMessage of(Flow flow, DelayedMessageRecord record) {
    return new WaitingMessage(flow, record.place(), record.position(), record.message());
  }
}
