package dev.vez.domain.queue.backlog;

import dev.vez.domain.config.Setting;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.TokenBucket;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.LaneTimerRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.SharedLimitRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A lane and its limits, in memory for the duration of one entry or query. See {@link Lanes}. */
final class Lane {
  final Flow flow;
  final LaneMessages waiting;

  private final GroupState group;
  private final LaneRecord before;
  private final boolean isStored;

  private long leased;
  private long pausedUntilMicros;
  private long requestedUntilMicros;
  private @Nullable MessageId pausedBy;
  private LaneRecord.@Nullable Tokens tokens;
  private LaneRecord.@Nullable Front front;

  /** The message at the front, if it is not in the store yet or was read before. */
  private @Nullable MessageMetadata frontMessage;

  /**
   * @param stored null if the lane does not exist
   */
  Lane(Flow flow, String name, @Nullable LaneRecord stored) {
    this.flow = flow;
    group = flow.queue.group;
    isStored = stored != null;
    before = stored == null ? LaneRecord.empty(flow.queue.id, flow.tenant, name) : stored;
    waiting = new LaneMessages(flow, before);
    leased = before.leased();
    pausedUntilMicros = before.pausedUntilMicros();
    requestedUntilMicros = before.requestedUntilMicros();
    pausedBy = before.pausedBy();
    tokens = before.tokens();
    front = before.front();
  }

  /** Reads a lane as the last entry has left it. */
  static Lane read(Flow flow, String name) {
    return new Lane(
        flow,
        name,
        flow.lanes().lanes() == 0
            ? null
            : flow.queue.group.reader.readLane(flow.queue.id, flow.tenant, name).orElse(null));
  }

  boolean isStored() {
    return isStored;
  }

  // The front

  boolean hasFront() {
    return front != null;
  }

  /** Returns the front's record if the front is at this lane position; otherwise null. */
  @Nullable MessageRecord frontAt(MessagePosition position) {
    LaneRecord.Front at = front;
    if (at == null || !at.inLane().equals(position)) {
      return null;
    }
    if (frontMessage == null) {
      frontMessage =
          group
              .reader
              .readMessages(flow.queue.id, flow.tenant, at.inFlow(), 1)
              .getFirst()
              .message();
    }
    return new MessageRecord(flow.queue.id, flow.tenant, at.inFlow(), frontMessage);
  }

  void setFront(MessageMetadata message, MessagePosition inFlow) {
    front = new LaneRecord.Front(message.lane().position(), inFlow);
    frontMessage = message;
  }

  void clearFront() {
    front = null;
    frontMessage = null;
  }

  // Limits

  /** Whether its limits allow a delivery now. */
  boolean isOpen() {
    return hasSlot() && opensAtMicros(group.logTimeMicros()) <= group.logTimeMicros();
  }

  /** Takes a slot and a token. */
  void addLease() {
    leased++;
    TokenBucket bucket = bucket(group.logTimeMicros());
    if (bucket == null) {
      tokens = null;
    } else {
      bucket.take(1);
      tokens =
          new LaneRecord.Tokens(
              bucket.tokensMicros(), bucket.remainder(), bucket.refilledAtMicros());
    }
  }

  void removeLease() {
    leased--;
  }

  /** Delivers nothing until this log time. Never shortens a pause. */
  void pauseUntil(long micros) {
    requestedUntilMicros = Math.max(requestedUntilMicros, micros);
    pausedUntilMicros = Math.max(pausedUntilMicros, micros);
  }

  /** Like {@link #pauseUntil}, but {@link #endRetryPause} reverts it. */
  void pauseForRetry(long micros, MessageId message) {
    if (micros > pausedUntilMicros) {
      pausedUntilMicros = micros;
      pausedBy = message;
    }
  }

  void endPause() {
    pausedUntilMicros = 0;
    requestedUntilMicros = 0;
  }

  void resetLimits() {
    endPause();
    tokens = null;
  }

  boolean hasPause() {
    return pausedUntilMicros > group.logTimeMicros();
  }

  boolean hasRetryPause() {
    return pausedUntilMicros > Math.max(requestedUntilMicros, group.logTimeMicros());
  }

  boolean isPausedBy(MessageId message) {
    return message.equals(pausedBy) && hasRetryPause();
  }

  /** Returns its first message if that is a batch member for whose retry it waits; else null. */
  @Nullable MessageMetadata awaitedMember() {
    MessageMetadata first = hasRetryPause() && waiting.size() > 0 ? waiting.peekFirst() : null;
    return first != null && first.traits().cancelledWith() != null && isPausedBy(first.id())
        ? first
        : null;
  }

  void endRetryPause() {
    pausedUntilMicros = requestedUntilMicros;
  }

  private boolean hasSlot() {
    long max = flow.queue.settings().number(Setting.PER_LANE_CONCURRENCY);
    return max == Setting.UNSET || leased < max;
  }

  /** Returns the log time from which its pause and its rate allow a delivery. */
  long opensAtMicros(long nowMicros) {
    TokenBucket bucket = bucket(nowMicros);
    return Math.max(pausedUntilMicros, bucket == null ? 0 : bucket.nextTokensMicros(1));
  }

  /** Returns a copy of its token bucket at a log time, or null if lanes have no rate. */
  private @Nullable TokenBucket bucket(long nowMicros) {
    long rateMicros = flow.queue.settings().number(Setting.PER_LANE_RATE);
    if (rateMicros == Setting.UNSET) {
      return null;
    }
    long burstMicros = burstMicros(rateMicros);
    if (!(tokens instanceof LaneRecord.Tokens(long micros, int remainder, long refilledAt))) {
      return new TokenBucket(rateMicros, burstMicros, nowMicros);
    }
    return new TokenBucket(0, 0, micros, remainder, refilledAt)
        .copyAt(nowMicros, rateMicros, burstMicros);
  }

  static long burstMicros(long rateMicros) {
    return Math.max(rateMicros, SharedLimitRecord.MICROS);
  }

  /** Returns the status at a log time and wall-clock time in epoch milliseconds. */
  LanePage.Status status(long nowMicros, long wallMillis) {
    long pending = waiting.size() + (front == null ? 0 : 1);
    long waitMicros = Math.max(0, opensAtMicros(nowMicros) - nowMicros);
    WaitReason reason;
    if (pausedUntilMicros > nowMicros) {
      reason = WaitReason.LANE_PAUSED;
    } else if (pending == 0 || !hasSlot()) {
      reason = pending == 0 ? WaitReason.NO_MESSAGES : WaitReason.LANE_CONCURRENCY;
      waitMicros = 0;
    } else {
      reason = waitMicros > 0 ? WaitReason.LANE_RATE : WaitReason.TURN;
    }
    MessageMetadata next = pending == 0 ? null : next();
    long waitedMillis = next == null ? 0 : Math.max(0, wallMillis - next.publishedAtMillis());
    boolean isBlocked = next != null && next.isRetry() && hasRetryPause();
    return new LanePage.Status(
        before.lane(),
        pending,
        leased,
        reason,
        waitMicros,
        waitedMillis,
        isBlocked,
        next != null && isBlocked ? next.attempts() : 0);
  }

  private MessageMetadata next() {
    LaneRecord.Front at = front;
    return at == null || waiting.mayStartBefore(at.inLane())
        ? waiting.peekFirst()
        : Objects.requireNonNull(frontAt(at.inLane())).message();
  }

  // Records

  private boolean isEmpty() {
    return front == null && waiting.size() == 0 && leased == 0;
  }

  /**
   * Returns when it can advance, or if it is empty, when it can be forgotten. Returns 0 if time
   * does not matter.
   */
  private long timerMicros() {
    long now = group.logTimeMicros();
    long micros = 0;
    if (isEmpty()) {
      micros = recoveredAtMicros();
    } else if (front == null && waiting.size() > 0 && hasSlot()) {
      micros = opensAtMicros(now);
      if (awaitedMember() != null) {
        micros =
            Math.min(
                micros,
                before.timerMicros() > now ? before.timerMicros() : Lanes.recheckMicros(flow));
      }
    }
    return micros > now ? micros : 0;
  }

  /** An empty lane keeps its token bucket. Otherwise, single messages would escape the rate. */
  private long recoveredAtMicros() {
    TokenBucket bucket = bucket(group.logTimeMicros());
    return Math.max(pausedUntilMicros, bucket == null ? 0 : bucket.fullMicros());
  }

  /** Writes its records, or deletes them if no state remains. */
  void flush() {
    MessageQueue queue = flow.queue;
    waiting.flush();
    flow.trackLane(before.lane(), waiting.size(), waiting.lowerBound());
    queue.oldestBlockedLane.note(
        flow, before.lane(), front == null && waiting.size() > 0, waiting.lowerBound());
    long timerMicros = timerMicros();
    if (timerMicros != before.timerMicros()) {
      if (before.timerMicros() != 0) {
        group.changes.remove(queue.sum, timerAt(before.timerMicros()));
      }
      if (timerMicros != 0) {
        group.changes.put(queue.sum, timerAt(timerMicros));
        flow.trackLaneTimer(timerMicros);
      }
    }

    if (isEmpty() && timerMicros == 0) {
      if (isStored) {
        group.changes.remove(queue.sum, before);
      }
      flow.setLanes(flow.lanes().plus(-1, 0));
      return;
    }
    LaneRecord after =
        new LaneRecord(
            queue.id,
            flow.tenant,
            before.lane(),
            waiting.size(),
            leased,
            waiting.lowerBound(),
            front,
            pausedUntilMicros > group.logTimeMicros() ? pausedUntilMicros : 0,
            tokens,
            timerMicros,
            requestedUntilMicros > group.logTimeMicros() ? requestedUntilMicros : 0,
            hasRetryPause() ? pausedBy : null);
    if (!after.equals(before)) {
      group.changes.replace(
          queue.sum, isStored ? group.changes.hashOf(before) : Digest.ZERO, after);
    }
  }

  private LaneTimerRecord timerAt(long micros) {
    return new LaneTimerRecord(flow.queue.id, flow.tenant, micros, before.lane());
  }
}
