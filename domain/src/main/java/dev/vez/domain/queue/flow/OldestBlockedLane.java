package dev.vez.domain.queue.flow;

import dev.vez.domain.id.MessagePosition;
import org.jspecify.annotations.Nullable;

/**
 * Remembers one blocked lane of a queue: of the lanes that entries have changed, the one with the
 * oldest message. Lanes are only in the store, so a query could not find it among many others. Only
 * for queries: it is not stored, and replicas may differ.
 */
public final class OldestBlockedLane {

  /**
   * A blocked lane of a flow.
   *
   * @param sinceMillis when the first message of the lane was published, in epoch milliseconds
   * @param opensAtMicros log time from which the pause and the rate of the lane allow a delivery
   */
  public record Found(Flow flow, long sinceMillis, long opensAtMicros) {}

  private @Nullable Flow flow;
  private String name = "";
  private MessagePosition first = MessagePosition.NONE;

  OldestBlockedLane() {}

  /** Notes the state of a lane at the end of an entry. */
  void note(Flow ofLane, String lane, boolean isBlocked, MessagePosition position) {
    boolean isSame = flow == ofLane && name.equals(lane);
    if (isBlocked && (isSame || flow == null || position.compareTo(first) < 0)) {
      flow = ofLane;
      name = lane;
      first = position;
    } else if (isSame) {
      flow = null;
    }
  }

  /** Reads the lane from the store, between two entries. Returns null if none is known. */
  public @Nullable Found read(long nowMicros) {
    Lane lane = flow == null ? null : Lane.read(flow, name);
    return lane == null || lane.waiting.size() == 0
        ? null
        : new Found(
            lane.flow, lane.waiting.peekFirst().publishedAtMillis(), lane.opensAtMicros(nowMicros));
  }
}
