package dev.vez.domain.queue.backlog;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.WrongFlows;

/**
 * Deliberately wrong rules for lanes, which patched methods call. This class is in the package of
 * lanes to access its package-private members.
 */
public final class WrongLanes {

  private WrongLanes() {}

  /** Replaces the front by the next message, which keeps its old position in the flow. */
  static void advanceByAge(Backlog backlog, Lane lane) {
    lane.clearFront();
    if (lane.waiting.size() > 0 && lane.isOpen()) {
      MessageMetadata message = lane.waiting.takeFirst();
      lane.setFront(message, message.lane().position());
      backlog.put(lane.flow, message.lane().position(), message);
    }
  }

  /** Returns a new position for a message with a lane, and the wanted one for any other. */
  public static MessagePosition atEnd(Flow flow, MessagePosition wanted, MessageMetadata message) {
    return message.lane().isActive() ? WrongFlows.nextPosition(flow) : wanted;
  }

  /** Returns to a flow what it has paid for a message with a lane. */
  static void refund(Lease lease) {
    if (lease.message.lane().isActive()) {
      lease.flow.turns.charge(-1);
    }
  }
}
