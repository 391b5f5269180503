package dev.vez.domain.queue.backlog;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.OldestBlockedLane;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.statemachine.EntryTable;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lanes: turns, order and limits within a tenant.
 *
 * <p>The messages of a lane wait in the store, outside the flow of their tenant. Only the first
 * one, the <em>front</em>, is in the flow. When the front leaves, the lane <em>advances</em>: its
 * next message joins the end of the flow, as soon as the lane's limits allow it. So lanes take
 * turns, a blocked lane holds up nothing, and the scheduler still sees one flow for each tenant.
 *
 * <p>All other classes identify a message by its lane and its position there, whether or not it is
 * the front. Between entries, only the store has lanes, and recovery does not read them.
 */
public final class Lanes {
  private record LaneOf(Flow flow, String name) {}

  private static final long RECHECK_MICROS = 2_000_000;
  private static final long RECHECK_MICROS_PER_PEER = 2_000;

  private final GroupState group;
  private final Backlog backlog;

  private final EntryTable<LaneOf, Lane> lanes;

  public Lanes(GroupState group, Backlog backlog) {
    this.group = group;
    this.backlog = backlog;
    lanes =
        group.entry.table(key -> Lane.read(key.flow(), key.name()), (_, _, lane) -> write(lane));
  }

  /** Adds a message at its position in its lane. */
  public void put(Flow flow, MessageMetadata message) {
    change(flow, message.lane().name()).waiting.add(message);
  }

  /** Returns the pending message at a position of a lane, or null. Changes nothing. */
  public @Nullable MessageMetadata find(Flow flow, String name, MessagePosition position) {
    Lane lane = Objects.requireNonNull(lanes.get(new LaneOf(flow, name)));
    MessageRecord front = lane.frontAt(position);
    return front == null ? lane.waiting.find(position) : front.message();
  }

  /** Removes a pending message from its lane. */
  public void remove(Flow flow, MessageMetadata message) {
    Lane lane = change(flow, message.lane().name());
    MessageRecord front = lane.frontAt(message.lane().position());
    if (front == null) {
      lane.waiting.remove(message);
    } else {
      lane.clearFront();
      backlog.remove(flow, front);
    }
  }

  /** Replaces a pending message by one with the same position. A front keeps its turn. */
  public void replace(Flow flow, MessageMetadata earlier, MessageMetadata message) {
    Lane lane = change(flow, earlier.lane().name());
    MessageRecord front = lane.frontAt(earlier.lane().position());
    if (front == null) {
      lane.waiting.remove(earlier);
      lane.waiting.add(message);
    } else {
      lane.setFront(message, front.position());
      backlog.replace(flow, front, message);
    }
  }

  /**
   * Notes that the first message of a flow is about to be dropped. If it has a lane, the lane
   * advances at once, so that the flow keeps its turn.
   */
  public void dropFirst(Flow flow) {
    LaneRef first = backlog.peekFirst(flow).lane();
    if (first.isActive()) {
      leave(change(flow, first.name()));
    }
  }

  /**
   * Returns the first message of a flow to its lane if the lane no longer allows its delivery:
   * since the message became the front, the lane may have been paused or limited, or an older
   * message may have returned. This costs the flow as much as a delivery.
   *
   * @return whether the message has left the flow
   */
  public boolean holdBackFirst(Flow flow) {
    if (flow.lanes().lanes() == 0) {
      return false;
    }
    CachedMessage first = backlog.peekFirst(flow);
    if (!first.lane().isActive()) {
      return false;
    }
    Lane lane = change(flow, first.lane().name());
    if (lane.isOpen() && !lane.waiting.mayStartBefore(first.lane().position())) {
      return false;
    }
    lane.waiting.add(first.toRecord(flow).message());
    leave(lane);
    backlog.removeFirst(flow, /* isInTurn= */ true);
    return true;
  }

  /** Counts a new lease, whose message was the first of its flow. */
  public void delivered(Lease lease) {
    if (lease.message().lane().isActive()) {
      Lane lane = change(lease.flow, lease.message().lane().name());
      lane.addLease();
      leave(lane);
    }
  }

  /** Frees the slot of a lease in its lane. */
  public void release(Lease lease) {
    if (lease.message().lane().isActive()) {
      change(lease.flow, lease.message().lane().name()).removeLease();
    }
  }

  /** Pauses the lane of a lease, or its flow if it has no lane. Never shortens a pause. */
  public void pauseLaneOrFlow(Lease lease, long untilMicros) {
    if (lease.message().lane().isActive()) {
      change(lease.flow, lease.message().lane().name()).pauseUntil(untilMicros);
    } else {
      lease.flow.limits.pauseUntil(untilMicros);
    }
  }

  /** Pauses the lane or flow of a message until its next attempt, to keep the order. */
  public void pauseForRetry(Flow flow, MessageMetadata message, long untilMicros) {
    if (message.lane().isActive()) {
      change(flow, message.lane().name()).pauseForRetry(untilMicros, message.id());
    } else {
      flow.limits.pauseForRetry(untilMicros, message.id());
      if (message.traits().cancelledWith() != null) {
        group.wakes.note(flow, recheckMicros(flow));
      }
    }
  }

  /**
   * Returns when a lane or flow that waits for the retry of a batch member checks whether the batch
   * was cancelled. Members have no index, so a cancellation cannot find them. The more lanes and
   * flows could be waiting, the later each checks, which bounds the work per second.
   */
  public static long recheckMicros(Flow flow) {
    long peers = flow.lanes().lanes() + flow.queue.parked.size();
    return flow.queue.group.logTimeMicros() + RECHECK_MICROS + peers * RECHECK_MICROS_PER_PEER;
  }

  /** Whether {@link #pauseForRetry} holds back the lane or flow of a message for this message. */
  public boolean isPausedBy(Flow flow, MessageMetadata message) {
    return message.lane().isActive()
        ? Objects.requireNonNull(lanes.get(new LaneOf(flow, message.lane().name())))
            .isPausedBy(message.id())
        : flow.limits.isPausedBy(message.id());
  }

  /** Reverts {@link #pauseForRetry} of a message, if that is in effect. Other pauses remain. */
  public void endRetryPause(Flow flow, MessageMetadata message) {
    if (!message.lane().isActive()) {
      flow.limits.endRetryPause(message.id());
    } else if (isPausedBy(flow, message)) {
      change(flow, message.lane().name()).endRetryPause();
    }
  }

  /**
   * Whether a lane, or the flow if there is no lane, has a pause that {@link #endPause} would end.
   */
  public boolean isPaused(Flow flow, LaneRef lane) {
    return lane.isActive()
        ? Objects.requireNonNull(lanes.get(new LaneOf(flow, lane.name()))).hasPause()
        : flow.limits.hasPause();
  }

  /** Ends any pause of a lane, or of the flow if the name is empty. */
  public void endPause(Flow flow, String lane) {
    if (lane.isEmpty()) {
      flow.limits.endPause();
    } else {
      change(flow, lane).endPause();
    }
  }

  /** Forgets the pause and the used tokens of a lane, which deletes the lane if it is empty. */
  public void resetLimits(Flow flow, String lane) {
    change(flow, lane).resetLimits();
  }

  public PauseDeliveries.Outcome pause(PauseDeliveries command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    if (command.millis() > 0
        && !group.quotas.allowsTenant(queue, command.tenant(), command.tenantBytesMax())) {
      return new PauseDeliveries.TooManyTenants();
    }
    Flow known = queue.flow(command.tenant());
    if (known != null) {
      endPause(known, command.lane());
    }
    if (command.millis() > 0) {
      Flow flow = queue.flowFor(command.tenant());
      long untilMicros = group.logTimeMicros() + command.millis() * 1_000;
      if (command.lane().isEmpty()) {
        flow.limits.pauseUntil(untilMicros);
      } else {
        change(flow, command.lane()).pauseUntil(untilMicros);
      }
    }
    return new PauseDeliveries.Changed();
  }

  /**
   * Lets up to {@code max} lanes of a flow advance whose timers are due. Timers change only at the
   * end of an entry, so the store contains them all.
   *
   * @param isCancelled whether a batch member was cancelled, so that its lane need not wait for it
   */
  public void wake(Flow flow, int max, Predicate<MessageTraits> isCancelled) {
    long fromMicros = flow.lanes().timersFromMicros();
    if (fromMicros == 0 || fromMicros > group.logTimeMicros()) {
      return;
    }
    List<LaneTimerRecord> timers = readDueTimers(flow, max);
    int due = 0;
    while (due < Math.min(max, timers.size())
        && timers.get(due).micros() <= group.logTimeMicros()) {
      Lane lane = change(flow, timers.get(due++).lane());
      MessageMetadata member = lane.awaitedMember();
      if (member != null && isCancelled.test(member.traits())) {
        lane.endRetryPause();
      }
    }
    flow.setLanes(flow.lanes().withTimersFrom(due == timers.size() ? 0 : timers.get(due).micros()));
  }

  /** Returns at least the first {@code max} due timers, and the timer after them. */
  private List<LaneTimerRecord> readDueTimers(Flow flow, int max) {
    for (int limit = 2; ; limit *= 4) { // Usually, few are due.
      List<LaneTimerRecord> timers =
          group.reader.readLaneTimers(
              flow.queue.id, flow.tenant, flow.lanes().timersFromMicros(), limit);
      if (limit > max
          || timers.size() < limit
          || timers.getLast().micros() > group.logTimeMicros()) {
        return timers;
      }
    }
  }

  /**
   * Advances the lanes that the entry has changed.
   *
   * @return whether a message has joined a flow
   */
  public boolean advance() {
    boolean hasAdvanced = false;
    for (Lane lane : lanes.changedValues()) {
      hasAdvanced |= !isDeleted(lane) && advance(lane);
    }
    return hasAdvanced;
  }

  private boolean advance(Lane lane) {
    if (lane.hasFront() || lane.waiting.size() == 0 || !lane.isOpen()) {
      return false;
    }
    MessageMetadata message = lane.waiting.takeFirst();
    MessagePosition inFlow = group.entry.nextPosition();
    lane.setFront(message, inFlow);
    backlog.put(lane.flow, inFlow, message);
    return true;
  }

  /** Notes that the front of a lane leaves the flow. */
  private void leave(Lane lane) {
    lane.clearFront();
    advance(lane);
  }

  private Lane change(Flow flow, String name) {
    LaneOf key = new LaneOf(flow, name);
    Lane lane = Objects.requireNonNull(lanes.get(key));
    if (lanes.replace(key, lane, lane) && !lane.isStored()) {
      flow.setLanes(flow.lanes().plus(1, 0));
    }
    return lane;
  }

  /**
   * Describes lanes of a flow between two entries.
   *
   * @param from name of the first lane, or a text before it
   * @param max maximum number of lanes, 1 or greater
   */
  public static LanePage list(Flow flow, String from, int max, long nowMicros, long wallMillis) {
    List<LaneRecord> records =
        flow.lanes().lanes() == 0
            ? List.of()
            : flow.queue.group.reader.readLanes(flow.queue.id, flow.tenant, from, max + 1);
    return new LanePage(
        records.stream()
            .limit(max)
            .map(each -> new Lane(flow, each.lane(), each).status(nowMicros, wallMillis))
            .toList(),
        records.size() > max ? records.getLast().lane() : "",
        flow.lanes().lanes());
  }

  /** Returns how many jobs the settings of a queue allow one lane to start at once. */
  public static long startsMax(Settings queue) {
    long rateMicros = queue.number(Setting.PER_LANE_RATE);
    return Math.min(
        queue.has(Setting.PER_LANE_CONCURRENCY)
            ? queue.number(Setting.PER_LANE_CONCURRENCY)
            : Integer.MAX_VALUE,
        rateMicros == Setting.UNSET
            ? Integer.MAX_VALUE
            : Lane.burstMicros(rateMicros) / SharedLimitRecord.MICROS);
  }

  /**
   * A blocked lane of a flow.
   *
   * @param sinceMillis when the first message of the lane was published, in epoch milliseconds
   * @param opensAtMicros log time from which the pause and the rate of the lane allow a delivery
   */
  public record Blocked(Flow flow, long sinceMillis, long opensAtMicros) {}

  /** Reads the {@link OldestBlockedLane} of a queue between two entries; null if none is known. */
  public static @Nullable Blocked oldestBlocked(MessageQueue queue, long nowMicros) {
    Flow flow = queue.oldestBlockedLane.flow();
    Lane lane = flow == null ? null : Lane.read(flow, queue.oldestBlockedLane.name());
    return lane == null || lane.waiting.size() == 0
        ? null
        : new Blocked(
            lane.flow, lane.waiting.peekFirst().publishedAtMillis(), lane.opensAtMicros(nowMicros));
  }

  /** Describes one lane between two entries, whether or not it exists. */
  public static LanePage describe(Flow flow, String name, long nowMicros, long wallMillis) {
    return new LanePage(
        List.of(Lane.read(flow, name).status(nowMicros, wallMillis)), "", flow.lanes().lanes());
  }

  private void write(@Nullable Lane lane) {
    if (lane != null && !isDeleted(lane)) {
      lane.flush();
    }
  }

  private boolean isDeleted(Lane lane) {
    return group.queue(lane.flow.queue.id) == null;
  }
}
