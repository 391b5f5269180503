package dev.vez.domain.queue.state;

import dev.vez.domain.id.MessagePosition;
import org.jspecify.annotations.Nullable;

/**
 * Remembers one blocked lane of a queue: of the lanes that entries have changed, the one with the
 * oldest message. Lanes are only in the store, so a query could not find it among many others. Only
 * for queries: it is not stored, and replicas may differ.
 */
public final class OldestBlockedLane {

  private @Nullable Flow flow;
  private String name = "";
  private MessagePosition first = MessagePosition.NONE;

  OldestBlockedLane() {}

  /** Notes the state of a lane at the end of an entry. */
  public void note(Flow ofLane, String lane, boolean isBlocked, MessagePosition position) {
    boolean isSame = flow == ofLane && name.equals(lane);
    if (isBlocked && (isSame || flow == null || position.compareTo(first) < 0)) {
      flow = ofLane;
      name = lane;
      first = position;
    } else if (isSame) {
      flow = null;
    }
  }

  /** Returns the flow of the lane, or null if no lane is known. */
  public @Nullable Flow flow() {
    return flow;
  }

  public String name() {
    return name;
  }
}
