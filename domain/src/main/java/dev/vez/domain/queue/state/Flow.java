package dev.vez.domain.queue.state;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.message.LaneRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.LaneCounts;
import dev.vez.domain.record.RecordKey;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one tenant in one queue, as the scheduler sees them. {@link FlowState} says where
 * the flow waits, {@link FlowTurns} how much it may deliver, and {@link TenantLimits} what blocks
 * it.
 *
 * <p>Every change marks the flow as dirty, and updates the counts and rings of its queue.
 */
public final class Flow extends Ring.Link<Flow> {

  /** Approximate heap size of a flow without tenant name and messages, in bytes. */
  private static final int BYTES = 384;

  public final MessageQueue queue;
  public final String tenant;

  public final FlowTurns turns = new FlowTurns(this);
  public final TenantLimits limits;
  final FlowCache cache = new FlowCache(this);
  private FlowState state = FlowState.INACTIVE;

  private long pending;
  private long leased;
  private long delayed;
  private DelayedCounts kinds = DelayedCounts.NONE;
  private LaneCounts lanes = LaneCounts.NONE;

  /** The round whose ring holds the flow. It can lag behind the round of the next turn. */
  private long roundOfRing;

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

  /** The flow's wait list; null unless {@link FlowState#THROTTLED}. */
  private @Nullable WaitList waitList;

  // Log times of the timers in FlowTimers; 0 for never.
  private long checkMicros;
  private long wakeMicros;

  /** Lower bound of the next due time; 0 if nothing is delayed. */
  private long delayedFromMicros;

  /** Of the lanes seen with waiting messages, the oldest. For queries; not replicated. */
  private LaneRef oldestLane = LaneRef.NONE;

  private boolean isDirty;

  public Flow(MessageQueue queue, String tenant) {
    this.queue = queue;
    this.tenant = tenant;
    limits = new TenantLimits(this);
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
    turns.restore(record);
    setRingPosition(record.ringPosition());

    delayedFromMicros = record.delayedFromMicros();
    setWritten(hash);
    queue.pending += pending;
    lanes = record.lanes();
    queue.inLanes += lanes.waiting();
    markIfBlockedByLanes();
    queue.delayed += delayed;
    queue.kinds = queue.kinds.plus(kinds);
    limits.restore(record.limits());
    queue.group.wakes.set(this, record.wakeMicros());
  }

  // State

  public FlowState state() {
    return state;
  }

  /** Returns the flow's wait list; null unless {@link FlowState#THROTTLED}. */
  public @Nullable WaitList waitList() {
    return waitList;
  }

  /** Returns the limit that blocks the flow; null unless {@link FlowState#THROTTLED}. */
  public @Nullable SharedLimit blockingLimit() {
    return waitList == null ? null : waitList.at.limit;
  }

  /** Whether the flow is in the queue's ring. */
  public boolean takesTurns() {
    return state == FlowState.ACTIVE || state == FlowState.IN_DEBT;
  }

  /** Moves the flow to the end of its round. */
  public void activate() {
    turns.joinRound();
    moveTo(FlowState.ACTIVE);
  }

  /** Parks the flow until the tenant's limits allow another delivery. */
  public void park() {
    moveTo(FlowState.PARKED);
    limits.scheduleCheck();
  }

  /** Unparks the flow if the tenant's limits allow a delivery. */
  public void unpark() {
    if (state == FlowState.PARKED) {
      limits.scheduleCheck();
      if (!limits.isBlocked()) {
        activate();
      }
    }
  }

  /** Suspends the flow's turn, and joins the wait list for its shared limits. */
  public void throttle(List<String> needed, SharedLimit blocking) {
    moveTo(FlowState.INACTIVE); // This may remove the last wait list at the same limit.
    setRingPosition(queue.group.entry.nextRingPosition());
    enter(FlowState.THROTTLED, queue.waitList(needed, blocking));
  }

  /**
   * Does nothing if it has pending messages. Otherwise it leaves its ring, unless it is in debt:
   * then it waits until other flows have used as much worker time.
   */
  public void restIfEmpty() {
    if (pending == 0) {
      moveTo(turns.rest() ? FlowState.IN_DEBT : FlowState.INACTIVE);
    }
  }

  /** Forgets the pause, the debt and all usage, unless the flow has a message to work on. */
  public void resetIfIdle() {
    if (pending == 0 && leased == 0) {
      moveTo(FlowState.INACTIVE);
      turns.reset();
      limits.reset();
    }
  }

  /** Re-enters the ring, or goes idle. */
  public void rejoin() {
    if (pending > 0) {
      activate();
    } else {
      restIfEmpty();
    }
  }

  void moveTo(FlowState next) {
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

  /** Appends the flow to a state's list, keeping its ring position and round. */
  public void enter(FlowState next, @Nullable WaitList list) {
    state = next;
    waitList = list;
    roundOfRing = turns.round();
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
  public RingPosition ringPosition() {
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

  public void setLanes(LaneCounts next) {
    markDirty();
    queue.inLanes += next.waiting() - lanes.waiting();
    lanes = next;
  }

  public void trackLaneTimer(long micros) {
    setLanes(lanes.withTimersFrom(earlier(lanes.timersFromMicros(), micros)));
    queue.group.wakes.note(this, micros);
  }

  /** Notes the current state of a lane, for {@link #oldestLane}. */
  public void trackLane(String name, long waiting, MessagePosition first) {
    if (name.equals(oldestLane.name())) {
      oldestLane = waiting == 0 ? LaneRef.NONE : new LaneRef(name, first);
    } else if (waiting > 0
        && (oldestLane.name().isEmpty() || first.compareTo(oldestLane.position()) < 0)) {
      oldestLane = new LaneRef(name, first);
    }
  }

  /** Whether the flow has pending messages, all blocked by lane limits. */
  public boolean isBlockedByLanes() {
    return pending == 0 && lanes.waiting() > 0;
  }

  /** Returns the oldest lane that {@link #trackLane} has seen with waiting messages. */
  public LaneRef oldestLane() {
    return oldestLane;
  }

  private void markIfBlockedByLanes() {
    if (isBlockedByLanes()) {
      queue.blockedByLanes.put(tenant, this);
    } else if (!queue.blockedByLanes.isEmpty()) {
      queue.blockedByLanes.remove(tenant);
    }
  }

  public long leased() {
    return leased;
  }

  /** Returns the number of delayed rows of all kinds. */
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

  /** Counts a delayed row. */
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
    cache.markRemoved(position);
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

  /** Whether a position may hold a pending message that is in the store and not yet taken. */
  public boolean mayHaveStored(MessagePosition position) {
    return pending > 0 && position.compareTo(cache.takenFromStore) > 0;
  }

  /** Returns the number of messages for which {@link #hasRemoved} is true. */
  public int removedCount() {
    return cache.removed == null ? 0 : cache.removed.size();
  }

  /** Counts a delivery, which costs balance, and a token if the rate of its tenant is limited. */
  public void addLease() {
    turns.payForMessage();
    leased++;
    limits.takeToken();
  }

  public void removeLease() {
    markDirty();
    limits.onLeaseEnded();
    leased--;
    unpark();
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

  // Record

  public FlowCounts counts() {
    return new FlowCounts(tenant, allPending(), turns.deficit(), turns.effectiveWeight());
  }

  /** Returns the flow's heap size, excluding messages. */
  int bytes() {
    return BYTES + tenant.length();
  }

  long dueMicros(FlowTimers.Kind kind) {
    return kind == FlowTimers.Kind.CHECK ? checkMicros : wakeMicros;
  }

  void setDueMicros(FlowTimers.Kind kind, long micros) {
    markDirty();
    switch (kind) {
      case CHECK -> checkMicros = micros;
      case WAKE -> wakeMicros = micros;
    }
  }

  /** Whether the flow is empty and indistinguishable from a new one. */
  public boolean isGone() {
    return isEmpty() && state == FlowState.INACTIVE && checkMicros == 0;
  }

  /** Whether the flow has neither messages nor lanes. */
  boolean isEmpty() {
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

  /** Writes the flow's record, or deletes the flow if it is gone. */
  void flush() {
    GroupState group = queue.group;
    if (isEmpty()) {
      limits.scheduleCheck(); // Its rate limit and pause apply to the next message, too.
      group.wakes.set(this, 0);
    }
    if (delayed == 0) {
      delayedFromMicros = 0;
    }
    markIfBlockedByLanes();
    Digest written = new Digest(writtenHigh, writtenLow);
    if (isGone()) {
      queue.flows.remove(tenant);
      group.quotas.remove(this);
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
        turns.weight(),
        turns.deficit(),
        ringPosition(),
        turns.isInTurn(),
        waitList == null ? "" : waitList.storedLimitOf(this),
        state == FlowState.PARKED,
        limits.toRecord(),
        turns.round(),
        turns.meanMicros(),
        wakeMicros,
        delayedFromMicros,
        kinds,
        lanes);
  }
}
