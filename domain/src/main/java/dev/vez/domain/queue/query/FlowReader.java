package dev.vez.domain.queue.query;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.SharedLimit;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.StateReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers questions about one flow between two entries. Reads bypass the message cache. */
final class FlowReader {

  /** Maximum number of lanes that a query inspects to find waiting messages. */
  private static final int LANES_INSPECTED_MAX = 256;

  private FlowReader() {}

  /**
   * Reads the next message of a flow from the store. If lanes block the flow, that is the first
   * message of a lane that has waited long. Returns null if none is found.
   */
  static @Nullable MessageMetadata readNext(Flow flow) {
    StateReader reader = flow.queue.group.reader;
    QueueId queue = flow.queue.id;
    if (flow.pending() > 0) {
      List<MessageRecord> next = reader.readMessages(queue, flow.tenant, flow.first(), 1);
      return next.isEmpty() ? null : next.getFirst().message();
    }
    if (flow.isBlockedByLanes() && flow.oldestLane().name().isEmpty()) {
      for (LaneRecord lane : reader.readLanes(queue, flow.tenant, "", LANES_INSPECTED_MAX)) {
        flow.trackLane(lane.lane(), lane.waiting(), lane.first());
      }
    }
    LaneRef lane = flow.oldestLane();
    List<LaneMessageRecord> next =
        lane.name().isEmpty()
            ? List.of()
            : reader.readLaneMessages(queue, flow.tenant, lane.name(), lane.position(), 1);
    return next.isEmpty() ? null : next.getFirst().message();
  }

  /** Returns the position from which {@link #readNext} reads. */
  static MessagePosition nextPosition(Flow flow) {
    return flow.pending() > 0 ? flow.first() : flow.oldestLane().position();
  }

  /** Returns what the next message waits for, checked in the same order as for a delivery. */
  static WaitReason waitReason(Flow flow) {
    if (flow.isBlockedByLanes()) {
      return WaitReason.LANES;
    } else if (flow.pending() == 0) {
      return flow.delayedMessages() > 0 ? WaitReason.DELAY : WaitReason.NO_MESSAGES;
    }
    WaitReason own = flow.limits.blockedBy();
    SharedLimit shared = flow.blockingLimit();
    if (own != null) {
      return own;
    } else if (shared != null) {
      return shared.waitReason();
    }
    return flow.turns.isBehindOthers() ? WaitReason.WORKER_TIME : WaitReason.TURN;
  }

  /**
   * Returns the shared limit that slows a flow down, or null. Unlike {@link Flow#blockingLimit},
   * this also finds an exhausted limit while the flow waits for its turn.
   */
  static @Nullable SharedLimit scarceLimit(Flow flow) {
    GroupState group = flow.queue.group;
    if (flow.blockingLimit() != null
        || flow.pending() == 0
        || flow.queue.leased() == 0
        || !group.hasLimits()) {
      return flow.blockingLimit();
    }
    CachedMessage cached = flow.firstCached();
    MessageMetadata next = cached == null ? readNext(flow) : cached.toRecord(flow).message();
    for (String name : next == null ? List.<String>of() : next.sharedLimits()) {
      SharedLimit limit = group.limit(name);
      if (limit != null && limit.isUsedUp(group.logTimeMicros())) {
        return limit;
      }
    }
    return null;
  }

  /** Estimates how many pending messages the limits of a tenant and its lanes let start at once. */
  static long startable(Flow flow, long nowMicros) {
    long unblocked = flow.pending();
    if (flow.lanes().waiting() > 0) {
      long fronts = Math.min(flow.pending(), flow.lanes().lanes());
      long behindFronts = fronts * (Lanes.startsMax(flow.queue.settings()) - 1);
      unblocked = Math.min(flow.allPending(), unblocked + behindFronts);
    }
    return Math.clamp(flow.limits.capacity(nowMicros), 0, unblocked);
  }

  /** Whether the tenant is paused, by its settings or for a time. */
  static boolean isPaused(Flow flow) {
    return flow.limits.blockedBy() == WaitReason.PAUSED;
  }
}
