package dev.vez.domain.queue.flow;

import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LaneCounts;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SharedLimitRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A flow in memory: the messages of one tenant. It contains the fields of the flow record and a
 * cache of the first pending messages. {@link FlowState} says where it waits.
 *
 * <p>Every method that changes it marks it as dirty, so that its record is written at the end of
 * the entry, and updates the counts and rings of its queue.
 */
public final class Flow extends Ring.Link<Flow> {

  /** Approximate heap size of a flow without its key and its messages, in bytes. */
  private static final int BYTES = 384;

  /** Worker time that a turn allows for each message that it would allow otherwise. */
  private static final long MICROS_PER_MESSAGE = 1_000;

  /** A flow whose rate can never recover is checked after an hour, in case its limit changes. */
  private static final long CHECK_MICROS_MAX = 3_600_000_000L;

  /** Charge for the first message of a new flow. */
  private static final long FIRST_CHARGE_MICROS = 10_000;

  private static final long CHARGE_MICROS_MIN = 1_000;

  /** Maximum surplus of a flow, unless its turn is longer: a minute of worker time. */
  private static final long SURPLUS_MICROS_MAX = 60_000_000;

  /** The mean follows each new value by this fraction. */
  private static final int MEAN_FRACTION = 8;

  /** Maximum number of lanes that a query inspects to find one with waiting messages. */
  private static final int LANES_INSPECTED_MAX = 256;

  /** For this long after a flow was at one of its own limits, queries still name the limit. */
  private static final long RECENT_MICROS = 10_000_000;

  public final MessageQueue queue;
  public final String tenant;

  final FlowCache cache = new FlowCache(this);
  private FlowState state = FlowState.INACTIVE;

  private long pending;
  private long leased;
  private long delayed;
  private DelayedCounts kinds = DelayedCounts.NONE;
  private LaneCounts lanes = LaneCounts.NONE;
  private int weight = 1;
  private long deficit;
  private boolean isInTurn;

  /**
   * The round of its next turn if its queue is fair by time. Until its first turn after such a
   * change, it is 0.
   */
  private long round;

  /** The round in whose ring it is. It leaves that ring after {@link #round} has changed. */
  private long roundOfRing;

  /** Moving average of the worker time for its messages, 0 if it is not known. */
  private long meanMicros;

  // Positions and the digest are stored as primitive numbers. They change at every visit. As
  // objects, they would live until the next visit, which burdens the garbage collector.
  private long firstIndex;
  private long lastIndex;
  private long ringIndex;
  private int firstOrdinal;
  private int lastOrdinal;
  private int ringOrdinal;
  private long writtenHigh;
  private long writtenLow;

  /** The wait list that contains it; null unless it is {@link FlowState#THROTTLED}. */
  private @Nullable WaitList waitList;

  /** Log time until which nothing is delivered, 0 if it is not paused. */
  private long pausedUntilMicros;

  /** Log times at which something is due, by {@link FlowTimers.Kind}; 0 for never. */
  private final long[] dueMicros = new long[FlowTimers.Kind.values().length];

  /** No delay of its messages ends earlier; 0 if none is delayed. */
  private long delayedFromMicros;

  /** Token bucket of its tenant after the last delivery, null if its rate is not limited. */
  private @Nullable TokenBucket bucket;

  /**
   * Of the lanes seen with waiting messages, the one with the lowest position. Only for queries: it
   * is not stored, and replicas may differ.
   */
  private LaneRef oldestLane = LaneRef.NONE;

  /**
   * Log time at which it last left its concurrency limit, 0 for never. Only for queries: it is not
   * stored, and replicas may differ.
   */
  private long leftLimitMicros;

  private boolean isDirty;

  /** Settings of its own, null if only those for each key of the queue apply. */
  private @Nullable TenantSettings settings;

  public Flow(MessageQueue queue, String tenant) {
    this.queue = queue;
    this.tenant = tenant;
    settings = queue.tenantSettings.own(tenant);
  }

  /** Restores a flow, which is in no ring yet. */
  Flow(MessageQueue queue, FlowRecord record, Digest hash) {
    this(queue, record.tenant());
    pending = record.pending();
    leased = record.leased();
    delayed = record.delayed();
    kinds = record.kinds();
    setFirst(record.first());
    setLast(record.last());
    weight = record.weight();
    deficit = record.deficit();
    setRingPosition(record.ringPosition());
    isInTurn = record.visiting();
    round = record.round();

    meanMicros = record.meanMicros();
    delayedFromMicros = record.delayedFromMicros();
    FlowLimits limits = record.limits();
    pausedUntilMicros = limits.pausedUntilMicros();
    if (limits.refilledAtMicros() > 0) {
      bucket =
          new TokenBucket(
              0, 0, limits.tokensMicros(), limits.remainder(), limits.refilledAtMicros());
    }
    setWritten(hash);
    queue.pending += pending;
    lanes = record.lanes();
    queue.inLanes += lanes.waiting();
    noteIfBlockedByLanes();
    queue.delayed += delayed;
    queue.kinds = queue.kinds.plus(kinds);
    queue.group.checks.set(this, limits.checkAtMicros());
    queue.group.wakes.set(this, record.wakeMicros());
  }

  // State

  public FlowState state() {
    return state;
  }

  /** Returns its wait list; null unless it is {@link FlowState#THROTTLED}. */
  @Nullable WaitList waitList() {
    return waitList;
  }

  /** Returns the shared limit at which it waits; null unless it is {@link FlowState#THROTTLED}. */
  public @Nullable SharedLimit blockingLimit() {
    return waitList == null ? null : waitList.at.limit;
  }

  /** Whether it is in the ring of its queue. */
  boolean takesTurns() {
    return state == FlowState.ACTIVE || state == FlowState.IN_DEBT;
  }

  /** Moves it to the end of its round. A flow that has no round yet starts with the next one. */
  void activate() {
    FlowRing ring = queue.ring;
    if (ring.isByTime()) {
      round = round == 0 ? ring.round() + 1 : Math.max(round, ring.round());
    } else {
      forgetWorkerTime();
    }
    moveTo(FlowState.ACTIVE);
  }

  /** Interrupts its turn until its own limits allow another delivery. */
  public void park() {
    moveTo(FlowState.PARKED);
    scheduleCheck();
  }

  /** Activates it if it is parked and its own limits allow a delivery. */
  void release() {
    if (state == FlowState.PARKED) {
      scheduleCheck();
      if (!isBlocked()) {
        activate();
      }
    }
  }

  /** Interrupts its turn, and joins the flows that need the same shared limits. */
  void throttle(List<String> needed, SharedLimit blocking) {
    moveTo(FlowState.INACTIVE); // This may remove the last wait list at the same limit.
    setRingPosition(queue.group.entry.nextRingPosition());
    enter(FlowState.THROTTLED, queue.waitList(needed, blocking));
  }

  /**
   * Does nothing if it has pending messages. Otherwise it leaves its ring, unless it is in debt:
   * then it waits until other flows have used as much worker time.
   */
  public void restIfEmpty() {
    if (pending > 0) {
      return;
    }
    if (isInTurn) {
      closeTurn();
    }
    if (queue.ring.isByTime() && round > queue.ring.round() + 1) {
      moveTo(FlowState.IN_DEBT);
    } else {
      moveTo(FlowState.INACTIVE);
      round = 0;
      deficit = 0;
    }
  }

  /** Gives up its place, and takes the one that its messages and its balance call for. */
  void rejoin() {
    if (pending > 0) {
      activate();
    } else {
      restIfEmpty();
    }
  }

  private void moveTo(FlowState next) {
    markDirty();
    switch (state) {
      case INACTIVE -> {}
      case ACTIVE, IN_DEBT -> queue.ring.remove(this);
      case PARKED -> queue.parked.remove(this);
      case THROTTLED -> Objects.requireNonNull(waitList).remove(this);
    }
    setRingPosition(
        next == FlowState.INACTIVE ? RingPosition.NONE : queue.group.entry.nextRingPosition());
    enter(next, null);
  }

  /** Takes the last place of a state, with the ring position and the round that it has. */
  void enter(FlowState next, @Nullable WaitList list) {
    state = next;
    waitList = list;
    roundOfRing = round;
    switch (next) {
      case INACTIVE -> {}
      case ACTIVE, IN_DEBT -> queue.ring.addLast(this);
      case PARKED -> queue.parked.addLast(this);
      case THROTTLED -> Objects.requireNonNull(list).add(this);
    }
    queue.refreshRunnable();
  }

  long roundOfRing() {
    return roundOfRing;
  }

  /**
   * Returns its position in the ring, among the parked flows or in the list of throttled flows,
   * {@link RingPosition#NONE} if it is in none of them.
   */
  RingPosition ringPosition() {
    return new RingPosition(ringIndex, ringOrdinal);
  }

  private void setRingPosition(RingPosition ringPosition) {
    ringIndex = ringPosition.index();
    ringOrdinal = ringPosition.ordinal();
  }

  // Messages

  /** Returns the number of messages in the flow itself, which has at most one of each lane. */
  public long pending() {
    return pending;
  }

  /** Returns the number of pending messages, including those that wait in lanes. */
  public long allPending() {
    return pending + lanes.waiting();
  }

  public LaneCounts lanes() {
    return lanes;
  }

  void setLanes(LaneCounts next) {
    markDirty();
    queue.inLanes += next.waiting() - lanes.waiting();
    lanes = next;
  }

  void noteLaneTimer(long micros) {
    setLanes(lanes.withTimersFrom(earlier(lanes.timersFromMicros(), micros)));
    queue.group.wakes.note(this, micros);
  }

  /** Notes the current state of a lane, for {@link #readNext}. */
  void noteLane(String name, long waiting, MessagePosition first) {
    if (name.equals(oldestLane.name())) {
      oldestLane = waiting == 0 ? LaneRef.NONE : new LaneRef(name, first);
    } else if (waiting > 0
        && (oldestLane.name().isEmpty() || first.compareTo(oldestLane.position()) < 0)) {
      oldestLane = new LaneRef(name, first);
    }
  }

  /** Whether it has pending messages, and all of them wait for the limits of their lanes. */
  public boolean isBlockedByLanes() {
    return pending == 0 && lanes.waiting() > 0;
  }

  /**
   * Reads its next message from the store, between two entries. If its lanes block it, that is the
   * first message of a lane that has waited long. Returns null if none is found.
   */
  public @Nullable MessageMetadata readNext() {
    if (pending > 0) {
      // Not through the cache, which contains what is delivered next.
      List<MessageRecord> next = queue.group.reader.readMessages(queue.id, tenant, first(), 1);
      return next.isEmpty() ? null : next.getFirst().message();
    }
    if (isBlockedByLanes() && oldestLane.name().isEmpty()) {
      for (LaneRecord lane :
          queue.group.reader.readLanes(queue.id, tenant, "", LANES_INSPECTED_MAX)) {
        noteLane(lane.lane(), lane.waiting(), lane.first());
      }
    }
    if (oldestLane.name().isEmpty()) {
      return null;
    }
    List<LaneMessageRecord> next =
        queue.group.reader.readLaneMessages(
            queue.id, tenant, oldestLane.name(), oldestLane.position(), 1);
    return next.isEmpty() ? null : next.getFirst().message();
  }

  /** Returns the position from which {@link #readNext} reads. */
  public MessagePosition nextPosition() {
    return pending > 0 ? first() : oldestLane.position();
  }

  private void noteIfBlockedByLanes() {
    if (isBlockedByLanes()) {
      queue.blockedByLanes.put(tenant, this);
    } else if (!queue.blockedByLanes.isEmpty()) {
      queue.blockedByLanes.remove(tenant);
    }
  }

  public long leased() {
    return leased;
  }

  /** Returns the number of delayed rows of all kinds, and of messages that wait for their keys. */
  public long delayed() {
    return delayed;
  }

  /** Returns the number of scheduled and retrying messages. */
  public long delayedMessages() {
    return delayed - kinds.notMessages();
  }

  public DelayedCounts kinds() {
    return kinds;
  }

  /** Returns a log time before which no delay ends; 0 if no message is delayed. */
  public long delayedFromMicros() {
    return delayedFromMicros;
  }

  /**
   * Sets the earliest due time of the stored delayed rows, 0 for none. Rows that the current entry
   * has added are not stored yet, so this method takes them into account.
   */
  public void setDelayedFromMicros(long micros) {
    markDirty();
    delayedFromMicros = earlier(micros, cache.addedFromMicros);
  }

  /** Returns the earlier one of two times, where 0 means never. */
  private static long earlier(long a, long b) {
    return a == 0 || b == 0 ? Math.max(a, b) : Math.min(a, b);
  }

  /** Returns the first pending message, or null if it is not cached. */
  public @Nullable CachedMessage firstCached() {
    return cache.peekFirst();
  }

  /** Counts a new pending message, and lets the flow take part in scheduling. */
  void addPending(MessagePosition position) {
    markDirty();
    if (pending == 0 || position.compareTo(first()) < 0) {
      setFirst(position);
    }
    if (pending == 0 || position.compareTo(new MessagePosition(lastIndex, lastOrdinal)) > 0) {
      setLast(position);
    }
    pending++;
    queue.pending++;
    if (state == FlowState.INACTIVE) {
      activate();
    } else if (state == FlowState.IN_DEBT) {
      state = FlowState.ACTIVE; // It keeps its place.
      queue.ring.inDebt--;
    }
  }

  /** Stops counting a pending message. No other one has a position before {@code first}. */
  void removePending(MessagePosition first) {
    markDirty();
    pending--;
    queue.pending--;
    if (pending > 0) {
      setFirst(first);
    } else {
      setFirst(MessagePosition.NONE);
      setLast(MessagePosition.NONE);
    }
  }

  /** Counts a message that is delayed or waits for its keys. */
  public void addDelayed(Place place, MessageMetadata message) {
    countDelayed(place, message, 1);
    if (place instanceof Place.Delayed(long due, _)) {
      delayedFromMicros = earlier(delayedFromMicros, due);
      cache.addedFromMicros = earlier(cache.addedFromMicros, due);
      queue.group.wakes.note(this, due);
    }
  }

  /** Reverts {@link #addDelayed} for the message at a position. */
  public void removeDelayed(Place place, MessagePosition position, MessageMetadata message) {
    countDelayed(place, message, -1);
    cache.noteRemoved(position);
  }

  private void countDelayed(Place place, MessageMetadata message, int change) {
    markDirty();
    delayed += change;
    queue.delayed += change;
    kinds = kinds.plus(place, message, change);
    queue.kinds = queue.kinds.plus(place, message, change);
  }

  /**
   * Whether the current entry has removed the message at a position, which the store still
   * contains.
   */
  public boolean hasRemoved(MessagePosition position) {
    return cache.removed != null && cache.removed.contains(position);
  }

  /** Returns the number of messages for which {@link #hasRemoved} is true. */
  public int removedCount() {
    return cache.removed == null ? 0 : cache.removed.size();
  }

  /** Counts a delivery, which costs balance, and a token if the rate of its tenant is limited. */
  void addLease() {
    payForMessage();
    leased++;
    bucket = bucket(queue.group.logTimeMicros);
    if (bucket != null) {
      bucket.take(1);
    }
  }

  void removeLease() {
    markDirty();
    if (leased == concurrencyMax()) {
      leftLimitMicros = queue.group.logTimeMicros;
    }
    leased--;
    release();
  }

  /** No pending message has an earlier position. */
  public MessagePosition first() {
    return new MessagePosition(firstIndex, firstOrdinal);
  }

  private void setFirst(MessagePosition position) {
    firstIndex = position.index();
    firstOrdinal = position.ordinal();
  }

  private void setLast(MessagePosition position) {
    lastIndex = position.index();
    lastOrdinal = position.ordinal();
  }

  // Turns

  /** Sets the weight that its messages have chosen. */
  public void setWeight(int next) {
    markDirty();
    weight = next;
  }

  /**
   * Begins its turn, or continues the one that was interrupted.
   *
   * @return whether the turn is new
   */
  public boolean beginTurn() {
    markDirty();
    // Its balance has another unit if the queue has changed between fairness by time and by
    // messages.
    if (!queue.ring.isByTime()) {
      forgetWorkerTime();
    } else if (round == 0) {
      round = queue.ring.round();
    }
    if (isInTurn) {
      return false;
    }
    isInTurn = true;
    deficit += turn();
    return true;
  }

  /** Whether its turn allows another message. */
  public boolean hasBalance() {
    return deficit > 0;
  }

  /** Ends its turn, and waits for the next one. */
  public void endTurn() {
    closeTurn();
    activate();
  }

  /** Its next turn is in the next round, or later if it is in debt. */
  private void closeTurn() {
    isInTurn = false;
    if (queue.ring.isByTime()) {
      round = Math.max(round, queue.ring.round()) + 1;
      balance();
    }
  }

  /** Returns what its next message costs: one message, or worker time. */
  long cost() {
    if (!queue.ring.isByTime()) {
      return 1;
    }
    return meanMicros == 0 ? FIRST_CHARGE_MICROS : Math.max(CHARGE_MICROS_MIN, meanMicros);
  }

  void payForMessage() {
    markDirty();
    deficit -= cost();
  }

  /** Charges worker time, or pays it back if {@code micros} is negative. */
  void charge(long micros) {
    markDirty();
    long earlier = round;
    deficit -= micros;
    if (state == FlowState.INACTIVE) {
      if (micros > 0) {
        closeTurn();
      }
      restIfEmpty();
      return;
    }
    if (!isInTurn) {
      balance();
    } else if (deficit <= 0) {
      closeTurn();
    }
    // While no other flow waits, rounds are skipped, so debts cost nothing. A refund for such a
    // debt
    // must not let the flow keep its turn for hours when others arrive.
    deficit = Math.min(deficit, Math.max(turn(), SURPLUS_MICROS_MAX));
    if (round != earlier && takesTurns()) {
      round = Math.max(round, queue.ring.round());
      moveTo(state);
    }
  }

  /** Moves its next turn: to a later round for a debt, to an earlier one for a surplus. */
  private void balance() {
    long turn = turn();
    long rounds = 0;
    if (deficit <= -turn) {
      rounds = -deficit / turn;
    } else if (deficit > 0) {
      long earliest = queue.ring.round() + 1;
      rounds = -Math.min((deficit + turn - 1) / turn, Math.max(0, round - earliest));
    }
    round += rounds;
    deficit += rounds * turn;
  }

  /** Adds the worker time of a message to the mean. */
  void noteWorkerTime(long micros) {
    markDirty();
    long mean = meanMicros == 0 ? FIRST_CHARGE_MICROS : meanMicros;
    meanMicros = Math.max(1, mean + (micros - mean) / MEAN_FRACTION);
  }

  /** Applies a lower weight to the current turn, too: it may have been very long. */
  void limitTurn() {
    if (deficit > turn()) {
      markDirty();
      deficit = turn();
    }
  }

  /** Discards the unused worker time of its turn, or its debt. */
  private void forgetWorkerTime() {
    if (round != 0) {
      round = 0;
      deficit = 0;
      isInTurn = false;
    }
  }

  /** Returns the weight for its next turn: the configured weight, or else its messages' weight. */
  public int turnWeight() {
    TenantSettings own = settings;
    return own == null || own.weight() == Setting.UNSET ? weight : (int) own.weight();
  }

  /**
   * Returns what its balance gains per turn: messages, or microseconds of worker time if its queue
   * is fair by time.
   */
  private long turn() {
    long messages = (long) turnWeight() * queue.group.settings().quantum();
    return queue.ring.isByTime() ? MICROS_PER_MESSAGE * messages : messages;
  }

  // Limits of its own

  void setSettings(@Nullable TenantSettings own) {
    settings = own;
  }

  /**
   * Delivers nothing until the given log time. Never shortens a pause. An active flow is parked
   * when its turn comes.
   */
  public void pauseUntil(long micros) {
    if (micros > pausedUntilMicros) {
      markDirty();
      pausedUntilMicros = micros;
      if (state == FlowState.PARKED) {
        scheduleCheck();
      }
    }
  }

  /** Ends a pause that {@link #pauseUntil} began. */
  void endPause() {
    if (pausedUntilMicros != 0) {
      markDirty();
      pausedUntilMicros = 0;
      if (dueMicros(FlowTimers.Kind.CHECK) != 0) {
        scheduleCheck();
      }
      release();
    }
  }

  private void scheduleCheck() {
    queue.group.checks.set(this, nextCheckMicros(queue.group.logTimeMicros));
  }

  /** Returns what its next message waits for, checked in the same order as for a delivery. */
  public WaitReason waitReason() {
    if (isBlockedByLanes()) {
      return WaitReason.LANES;
    } else if (pending == 0) {
      return delayedMessages() > 0 ? WaitReason.DELAY : WaitReason.NO_MESSAGES;
    } else if (isAtConcurrencyLimit()) {
      return settings != null && settings.isPaused() ? WaitReason.PAUSED : WaitReason.CONCURRENCY;
    } else if (isBlocked()) {
      return pausedUntilMicros > queue.group.logTimeMicros
          ? WaitReason.PAUSED
          : WaitReason.TENANT_RATE_LIMIT;
    } else if (waitList != null) {
      return waitList.at.limit.waitReason();
    }
    Flow first = queue.ring.isByTime() ? queue.ring.peekFirst() : null;
    return first != null && round > Math.max(first.round, queue.ring.round()) + 1
        ? WaitReason.WORKER_TIME
        : WaitReason.TURN;
  }

  /**
   * Returns the shared limit that is slowing this flow down, or null. Unlike {@link
   * #blockingLimit}, this also finds an exhausted limit while the flow waits for its turn. May read
   * one message from the store.
   */
  public @Nullable SharedLimit scarceLimit() {
    SharedLimit waitedFor = blockingLimit();
    if (waitedFor != null
        || pending == 0
        || queue.leases.isEmpty()
        || queue.group.limits.isEmpty()) {
      return waitedFor;
    }
    CachedMessage cached = firstCached();
    // Not through the cache, which contains what is delivered next.
    List<String> names =
        cached != null
            ? cached.sharedLimits()
            : queue.group.reader.readMessages(queue.id, tenant, first(), 1).stream()
                .flatMap(next -> next.message().sharedLimits().stream())
                .toList();
    for (String name : names) {
      SharedLimit limit = queue.group.limits.get(name);
      if (limit != null && limit.isUsedUp(queue.group.logTimeMicros)) {
        return limit;
      }
    }
    return null;
  }

  /**
   * Returns the limit of its own that it has reached in the last seconds, or null. If all workers
   * are busy, a flow that uses up a limit waits for its turn whenever the limit allows a delivery.
   */
  public @Nullable WaitReason recentLimit() {
    long fromMicros = queue.group.logTimeMicros - RECENT_MICROS;
    if (leftLimitMicros > Math.max(0, fromMicros) && concurrencyMax() != Long.MAX_VALUE) {
      return WaitReason.CONCURRENCY;
    }
    TokenBucket last = bucket;
    TokenBucket then = last == null ? null : bucket(Math.max(fromMicros, last.refilledAtMicros()));
    return then == null || then.hasToken() ? null : WaitReason.TENANT_RATE_LIMIT;
  }

  /** Whether one of its own limits blocks it, whatever its next message. */
  public boolean isBlocked() {
    long nowMicros = queue.group.logTimeMicros;
    TokenBucket now = bucket(nowMicros);
    return isAtConcurrencyLimit()
        || pausedUntilMicros > nowMicros
        || (now != null && !now.hasToken());
  }

  /** Returns how many of its pending messages its own limits allow it to deliver at once. */
  long startable(long nowMicros) {
    TokenBucket now = bucket(nowMicros);
    long tokens = now == null ? Long.MAX_VALUE : now.tokensMicros() / SharedLimitRecord.MICROS;
    return pausedUntilMicros > nowMicros
        ? 0
        : Math.clamp(Math.min(tokens, concurrencyMax() - leased), 0, unblocked());
  }

  /** Estimates how many pending messages could start now within the limits of their lanes. */
  private long unblocked() {
    return lanes.waiting() == 0
        ? pending
        : Math.min(
            allPending(),
            pending + Math.min(pending, lanes.lanes()) * (Lane.startsMax(queue.settings()) - 1));
  }

  /**
   * Returns when it must be checked if no lease ends before: when it may deliver again, or if it
   * has no messages, when it can be forgotten. Returns 0 if time does not matter.
   */
  public long nextCheckMicros(long nowMicros) {
    TokenBucket now = bucket(nowMicros);
    long next = pausedUntilMicros;
    if (now != null) {
      next = Math.max(next, isEmpty() ? now.fullMicros() : now.nextTokensMicros(1));
    }
    if (next <= nowMicros || (!isEmpty() && isAtConcurrencyLimit())) {
      return 0;
    }
    return Math.min(next, nowMicros + CHECK_MICROS_MAX);
  }

  /**
   * Returns the current state of its token bucket, or null if its rate is not limited. This is a
   * copy: a change of the limits applies from the last delivery on, on every replica, however often
   * the bucket is looked at.
   */
  private @Nullable TokenBucket bucket(long nowMicros) {
    if (!queue.tenantSettings.limitsRates()) {
      return null;
    }
    RateLimit limit = queue.tenantSettings.rate(settings);
    if (limit == null) {
      return null;
    }
    TokenBucket last = bucket;
    if (last == null) {
      return new TokenBucket(limit.rateMicros(), limit.burstMicros(), nowMicros);
    }
    TokenBucket now =
        new TokenBucket(
            limit.rateMicros(),
            limit.burstMicros(),
            Math.min(last.tokensMicros(), limit.burstMicros()),
            last.remainder(),
            last.refilledAtMicros());
    now.refill(nowMicros);
    return now;
  }

  /** Whether no further message may be in flight. */
  private boolean isAtConcurrencyLimit() {
    return leased >= concurrencyMax();
  }

  /** Returns the maximum number of messages in flight, {@link Long#MAX_VALUE} for no limit. */
  public long concurrencyMax() {
    TenantSettings own = settings;
    if (own != null && own.isPaused()) {
      return 0;
    }
    return own == null || own.concurrency() == Setting.UNSET
        ? queue.tenantSettings.concurrency
        : own.concurrency();
  }

  // Record

  public FlowCounts counts() {
    return new FlowCounts(tenant, allPending(), deficit, turnWeight());
  }

  /** Returns the memory that it uses, without that for its messages. */
  int bytes() {
    return BYTES + tenant.length();
  }

  long dueMicros(FlowTimers.Kind kind) {
    return dueMicros[kind.index];
  }

  void setDueMicros(FlowTimers.Kind kind, long micros) {
    markDirty();
    dueMicros[kind.index] = micros;
  }

  /** Whether it has no messages of any kind, and a new flow would be the same. */
  public boolean isGone() {
    return isEmpty() && state == FlowState.INACTIVE && dueMicros(FlowTimers.Kind.CHECK) == 0;
  }

  /** Whether it has no messages of any kind, and no lanes. */
  private boolean isEmpty() {
    return pending == 0 && leased == 0 && delayed == 0 && lanes.lanes() == 0;
  }

  void markDirty() {
    if (!isDirty) {
      isDirty = true;
      queue.group.dirtyFlows.add(this);
    }
  }

  void markClean() {
    isDirty = false;
    cache.endEntry();
  }

  /** Writes its record. If it is gone, removes it from the store and from its queue. */
  void flush() {
    GroupState group = queue.group;
    if (isEmpty()) {
      scheduleCheck(); // Its rate limit and pause apply to the next message, too.
      group.wakes.set(this, 0);
    }
    if (delayed == 0) {
      delayedFromMicros = 0;
    }
    noteIfBlockedByLanes();
    Digest written = new Digest(writtenHigh, writtenLow);
    if (isGone()) {
      queue.flows.remove(tenant);
      group.fairLimits.remove(this);
      group.changes.removeReplaced(queue.sum, written, new RecordKey.OfFlow(queue.id, tenant));
    } else {
      setWritten(group.changes.replace(queue.sum, written, toRecord()));
    }
    markClean();
  }

  private void setWritten(Digest hash) {
    writtenHigh = hash.high();
    writtenLow = hash.low();
  }

  private FlowRecord toRecord() {
    return new FlowRecord(
        queue.id,
        tenant,
        pending,
        leased,
        delayed,
        first(),
        new MessagePosition(lastIndex, lastOrdinal),
        weight,
        deficit,
        ringPosition(),
        isInTurn,
        waitsAt(),
        state == FlowState.PARKED,
        limits(),
        round,
        meanMicros,
        dueMicros(FlowTimers.Kind.WAKE),
        delayedFromMicros,
        kinds,
        lanes);
  }

  /**
   * Returns the limit at which it waits. All flows of a list that needs several limits move
   * together, so only the record of the first one contains it.
   */
  private String waitsAt() {
    WaitList list = waitList;
    return list == null || (list.needed.size() > 1 && list.first() != this)
        ? ""
        : list.at.limit.name;
  }

  private FlowLimits limits() {
    WaitList list = waitList != null && waitList.needed.size() > 1 ? waitList : null;
    TokenBucket last = bucket;
    if (list == null
        && last == null
        && dueMicros(FlowTimers.Kind.CHECK) == 0
        && pausedUntilMicros == 0) {
      return FlowLimits.NONE;
    }
    WaitList ofFirst = list != null && list.first() == this ? list : null;
    return new FlowLimits(
        list == null ? List.of() : list.needed,
        ofFirst == null ? 0 : ofFirst.futileMoves,
        ofFirst != null && ofFirst.isStarved,
        dueMicros(FlowTimers.Kind.CHECK),
        pausedUntilMicros,
        last == null ? 0 : last.tokensMicros(),
        last == null ? 0 : last.remainder(),
        last == null ? 0 : last.refilledAtMicros(),
        ofFirst == null ? 0 : ofFirst.keptUntilMicros);
  }
}
