package dev.vez.domain.queue.flow;

import dev.vez.domain.config.Setting;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.stats.DeliveryStatus.LimitStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.SharedLimitRecord;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limit of a shared limit, shared by all queues: a rate, a maximum number of messages in flight
 * (slots), or both. It can also be paused for some time.
 *
 * <p>A limit can be configured for the key itself, or for each key with the same prefix ({@code
 * tenant:*}). In the second case, it exists only while it differs from a new one.
 */
public final class SharedLimit {

  /** Orders limits by the time at which they need a tick, then by key. */
  static final Comparator<SharedLimit> BY_NEXT_TICK =
      Comparator.<SharedLimit>comparingLong(limit -> limit.registeredMicros)
          .thenComparing(limit -> limit.name);

  private static final int MICROS = SharedLimitRecord.MICROS;

  /** Follows every change of its capacity. */
  private final LimitMonitor monitor;

  final String name;

  /** The rate. Only meaningful unless {@link #hasNoRate}. */
  final TokenBucket bucket;

  boolean hasNoRate;

  /** Whether the rate is that of a pattern. */
  boolean isRateInherited;

  /** Index of the log entry since which the rate applies. Earlier leases have taken no tokens. */
  long rateSince;

  /** Maximum number of messages in flight, or {@link Setting#UNSET}. */
  long concurrency = Setting.UNSET;

  /** Whether {@link #concurrency} is that of a pattern. */
  boolean isConcurrencyInherited;

  /** Index of the log entry from which on leases occupy slots. */
  long slotsSince;

  /** Number of occupied slots. Not stored: recovery counts the leases. */
  long occupied;

  /** Log time until which nothing is delivered, 0 if it is not paused. */
  long pausedUntilMicros;

  /**
   * For a pattern that has changed: the last limit that has adopted the change, null if all have.
   */
  @Nullable String adoptedUpTo;

  /** Wait lists at this limit, by queue. */
  final TreeMap<QueueId, WaitListsAtLimit> waiting = new TreeMap<>();

  /**
   * Those of {@link #waiting} whose queue may be able to deliver. If {@link #nextAfter} finds that
   * it cannot, they are removed until it can.
   */
  private final TreeMap<QueueId, WaitListsAtLimit> ready = new TreeMap<>();

  /** See {@link #listed()}. */
  final SequencedSet<WaitListsAtLimit> listed = new LinkedHashSet<>();

  private QueueId turn = QueueId.NONE;

  /**
   * Number of messages that the current entry has delivered. {@link #refusals} counts how often a
   * flow had to wait.
   */
  int given;

  int refusals;

  /** Whether flows wait although there is capacity. */
  boolean eligible;

  /** Whether its capacity is kept for a starved wait list for the rest of the entry. */
  boolean isReserved;

  /** Log time at which it needs a tick, {@link Long#MAX_VALUE} if it needs none. */
  long registeredMicros = Long.MAX_VALUE;

  /** Hash of the last written record, zero if there is none. */
  Digest written = Digest.ZERO;

  boolean dirty;

  /** How many limits it counted as after the last entry that changed it. */
  long units;

  /** The queue for which it counted then. */
  QueueId user = QueueId.NONE;

  /** Whether it then existed only because its key was paused. */
  boolean isCountedAsPause;

  /** Creates a limit that limits nothing. */
  SharedLimit(LimitMonitor monitor, String name, long nowMicros) {
    this.monitor = monitor;
    this.name = name;
    this.bucket = new TokenBucket(0, 0, nowMicros);
    this.hasNoRate = true;
  }

  SharedLimit(LimitMonitor monitor, SharedLimitRecord record, Digest hash) {
    this.monitor = monitor;
    name = record.sharedLimit();
    bucket =
        new TokenBucket(
            record.rateMicros(),
            record.burstMicros(),
            record.tokensMicros(),
            record.remainder(),
            record.refilledAtMicros());
    turn = record.turn();
    hasNoRate = record.hasNoRate();
    isRateInherited = record.isRateInherited();
    rateSince = record.rateSince();
    concurrency = record.concurrency();
    isConcurrencyInherited = record.isConcurrencyInherited();
    slotsSince = record.slotsSince();
    pausedUntilMicros = record.pausedUntilMicros();
    adoptedUpTo = record.adoptedUpTo();
    written = hash;
  }

  /** Whether it never blocks a message. */
  boolean limitsNothing() {
    return hasNoRate && concurrency == Setting.UNSET && pausedUntilMicros == 0;
  }

  /** Whether it is not configured for its own key, and exists only while it is used. */
  boolean isTemporary() {
    return (hasNoRate || isRateInherited)
        && (concurrency == Setting.UNSET || isConcurrencyInherited)
        && adoptedUpTo == null;
  }

  /** Whether a new limit would be the same. */
  boolean isRedundant() {
    return isTemporary()
        && waiting.isEmpty()
        && occupied == 0
        && pausedUntilMicros == 0
        && (hasNoRate || bucket.isFull());
  }

  /** Ends a pause that is over, and refills the bucket. */
  void advance(long nowMicros) {
    bucket.refill(nowMicros);
    if (pausedUntilMicros <= nowMicros) {
      pausedUntilMicros = 0;
    }
  }

  /** Whether another message could be delivered at the last {@link #advance}. */
  boolean hasCapacity() {
    return hasCapacityFor(1);
  }

  /** Whether this number of messages, which need one token each, could be delivered. */
  boolean hasCapacityFor(int messages) {
    return pausedUntilMicros == 0
        && (hasNoRate || bucket.hasTokens(messages))
        && (concurrency == Setting.UNSET || occupied + messages <= concurrency);
  }

  /** Whether it lacks a token, and will have capacity by this time if no lease ends before. */
  boolean gainsTokenBy(long micros) {
    return !hasNoRate && !bucket.hasToken() && nextCapacityMicros() <= micros;
  }

  /**
   * Returns when it will have capacity if no lease ends before, {@link Long#MAX_VALUE} for never.
   */
  public long nextCapacityMicros() {
    return nextCapacityMicros(1);
  }

  /** The same for this number of messages, which need one token each. */
  long nextCapacityMicros(int messages) {
    if (concurrency != Setting.UNSET && occupied + messages > concurrency) {
      return Long.MAX_VALUE;
    }
    return Math.max(pausedUntilMicros, hasNoRate ? 0 : bucket.nextTokensMicros(messages));
  }

  /** Returns when it will be redundant if it is not used before. */
  long nextRedundantMicros() {
    return occupied > 0
        ? Long.MAX_VALUE
        : Math.max(pausedUntilMicros, hasNoRate ? 0 : bucket.fullMicros());
  }

  /**
   * Takes tokens and a slot for a message.
   *
   * @param tokens number of tokens that the message needs
   */
  void take(QueueId taker, long tokens) {
    if (!hasNoRate) {
      bucket.take(tokens);
    }
    if (concurrency != Setting.UNSET) {
      occupied++;
    }
    turn = taker;
    given++;
    monitor.save(this);
  }

  /** Blocks its key until the given log time. Never shortens a pause. */
  void pause(QueueId queue, long untilMicros) {
    pausedUntilMicros = Math.max(pausedUntilMicros, untilMicros);
    if (turn.equals(QueueId.NONE)) {
      turn = queue;
    }
    monitor.save(this);
  }

  /** Returns the queue that was served last, {@link QueueId#NONE} if none was. */
  QueueId turn() {
    return turn;
  }

  /** Changes its tokens afterwards, because a message has used more or less than it has taken. */
  void correct(QueueId taker, long unused) {
    monitor.advance(this);
    bucket.give(unused);
    if (turn.equals(QueueId.NONE)) {
      turn = taker;
    }
    monitor.save(this);
  }

  void freeSlots(long slots) {
    occupied -= slots;
    monitor.update(this);
  }

  /** Whether this lease occupies a slot. */
  boolean isOccupiedBy(LeaseId lease) {
    return concurrency != Setting.UNSET && lease.index() >= slotsSince;
  }

  /** Returns the wait lists of a queue, which begins to wait here if it has none. */
  WaitListsAtLimit listsOf(MessageQueue queue) {
    WaitListsAtLimit lists = waiting.get(queue.id);
    if (lists == null) {
      lists = new WaitListsAtLimit(queue, this);
      waiting.put(queue.id, lists);
      ready.put(queue.id, lists);
      queue.waiting.addLast(lists);
    }
    return lists;
  }

  /** Removes the wait lists of a queue. */
  void remove(WaitListsAtLimit lists) {
    lists.unlist();
    waiting.remove(lists.queue.id);
    ready.remove(lists.queue.id);
    lists.queue.waiting.remove(lists);
    monitor.update(this);
  }

  /**
   * Returns the wait lists whose turn it is. They belong to the next queue that can deliver, after
   * the queue that was served last. Returns null if no waiting queue can deliver.
   */
  @Nullable WaitListsAtLimit next() {
    return nextAfter(turn);
  }

  /**
   * Returns the wait lists of the next queue after this one that can deliver, or null if no waiting
   * queue can.
   */
  @Nullable WaitListsAtLimit nextAfter(QueueId last) {
    while (!ready.isEmpty()) {
      Map.Entry<QueueId, WaitListsAtLimit> higher = ready.higherEntry(last);
      WaitListsAtLimit next = (higher == null ? ready.firstEntry() : higher).getValue();
      if (next.queue.deliverable) {
        return next;
      }
      ready.remove(next.queue.id);
      next.queue.passedOver.add(next);
    }
    return null;
  }

  /** Whether the turn of a queue comes before that of another one. */
  boolean isBefore(QueueId queue, QueueId other) {
    boolean isThisRound = queue.compareTo(turn) > 0;
    return isThisRound == (other.compareTo(turn) > 0) ? queue.compareTo(other) < 0 : isThisRound;
  }

  /** Returns the wait lists that are in {@link MessageQueue#eligible}. */
  List<WaitListsAtLimit> listed() {
    return List.copyOf(listed);
  }

  /** Considers wait lists again that {@link #nextAfter} has removed. */
  void resume(WaitListsAtLimit lists) {
    if (waiting.get(lists.queue.id) == lists) {
      ready.put(lists.queue.id, lists);
      lists.list();
    }
  }

  /** Whether all slots are occupied. */
  boolean lacksSlot() {
    return concurrency != Setting.UNSET && occupied >= concurrency;
  }

  /** Returns what the flows at this limit wait for. */
  public WaitReason waitReason() {
    if (hasCapacity()) {
      return WaitReason.TURN;
    } else if (pausedUntilMicros > 0) {
      return WaitReason.SHARED_LIMIT_PAUSED;
    }
    return lacksSlot() ? WaitReason.SHARED_LIMIT_CONCURRENCY : WaitReason.RATE_LIMIT;
  }

  /** Whether it has no free slot, or has gained at most one token since it was empty. */
  boolean isUsedUp(long nowMicros) {
    if (hasNoRate || lacksSlot()) {
      return lacksSlot();
    }
    long burstMicros = Math.max(bucket.burstMicros(), 2 * MICROS);
    TokenBucket copy =
        new TokenBucket(
            bucket.rateMicros(),
            burstMicros,
            bucket.tokensMicros(),
            bucket.remainder(),
            bucket.refilledAtMicros());
    copy.refill(nowMicros);
    return !copy.hasTokens(2);
  }

  /** Returns its status for people. */
  public LimitStatus status(long nowMicros) {
    long tokens = hasNoRate ? 0 : Math.floorDiv(counts(nowMicros).tokensMicros(), MICROS);
    long max = concurrency == Setting.UNSET ? Long.MAX_VALUE : concurrency;
    return new LimitStatus(name, tokens, occupied, max);
  }

  TokenBucketLevel counts(long nowMicros) {
    TokenBucket copy =
        new TokenBucket(
            bucket.rateMicros(),
            bucket.burstMicros(),
            bucket.tokensMicros(),
            bucket.remainder(),
            bucket.refilledAtMicros());
    copy.refill(nowMicros);
    return new TokenBucketLevel(
        name, copy.tokensMicros(), bucket.rateMicros(), bucket.burstMicros());
  }

  SharedLimitRecord toRecord() {
    return new SharedLimitRecord(
        name,
        bucket.rateMicros(),
        bucket.burstMicros(),
        bucket.tokensMicros(),
        bucket.remainder(),
        bucket.refilledAtMicros(),
        turn,
        hasNoRate,
        isRateInherited,
        rateSince,
        concurrency,
        isConcurrencyInherited,
        slotsSince,
        pausedUntilMicros,
        adoptedUpTo);
  }
}
