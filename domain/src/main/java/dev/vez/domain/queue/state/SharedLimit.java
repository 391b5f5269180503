package dev.vez.domain.queue.state;

import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.ThrottleDecisions;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.stats.DeliveryStatus.LimitStatus;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.statemachine.ChangeSet;
import dev.vez.domain.statemachine.DigestSum;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A limit that tenants and queues share: a rate, a maximum number of leases (slots), or both. It
 * can also be paused.
 *
 * <p>A limit is configured for its own name, or inherited from a pattern such as {@code tenant:*}.
 * An inherited limit exists only while it differs from a new one.
 */
public final class SharedLimit {

  /** Orders limits by their next tick, then by name. */
  static final Comparator<SharedLimit> BY_NEXT_TICK =
      Comparator.<SharedLimit>comparingLong(limit -> limit.tickMicros)
          .thenComparing(limit -> limit.name);

  private static final int MICROS = SharedLimitRecord.MICROS;

  /** Follows every change of its capacity. */
  private final LimitMonitor monitor;

  public final String name;
  public final LimitWaiters waiters;

  /** The rate. Only meaningful unless {@link #hasNoRate}. */
  private final TokenBucket bucket;

  private boolean hasNoRate;

  /** Whether the rate is that of a pattern. */
  private boolean isRateInherited;

  /** Index of the log entry since which the rate applies. Earlier leases have taken no tokens. */
  private long rateSince;

  /** Maximum number of messages in flight, or {@link Setting#UNSET}. */
  private long concurrency = Setting.UNSET;

  /** Whether {@link #concurrency} is that of a pattern. */
  private boolean isConcurrencyInherited;

  /** Index of the log entry from which on leases occupy slots. */
  private long slotsSince;

  /** Number of occupied slots. Not stored: recovery counts the leases. */
  private long occupied;

  /** Log time until which nothing is delivered, 0 if it is not paused. */
  private long pausedUntilMicros;

  private @Nullable String adoptedUpTo;

  private QueueId turn = QueueId.NONE;

  // Deliveries and refusals in the current entry, for metrics.
  private int given;
  private int refusals;

  /** Log time at which the limit needs a tick, {@link Long#MAX_VALUE} for never. */
  private long tickMicros = Long.MAX_VALUE;

  /** Hash of the last written record, zero if there is none. */
  private Digest written = Digest.ZERO;

  /** Creates a limit that limits nothing. */
  public SharedLimit(LimitMonitor monitor, String name, long nowMicros) {
    this.monitor = monitor;
    waiters = new LimitWaiters(this, monitor);
    this.name = name;
    this.bucket = new TokenBucket(0, 0, nowMicros);
    this.hasNoRate = true;
  }

  public SharedLimit(LimitMonitor monitor, SharedLimitRecord record, Digest hash) {
    this.monitor = monitor;
    waiters = new LimitWaiters(this, monitor);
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

  // Configuration

  /** Sets an explicit rate. A new bucket is full, and an existing bucket keeps its tokens. */
  public void setRate(long rateMicros, long burstMicros, GroupState group) {
    if (hasNoRate) {
      bucket.renew(rateMicros, burstMicros, group.logTimeMicros);
      rateSince = group.entry.index();
    } else {
      bucket.change(rateMicros, burstMicros, group.logTimeMicros);
    }
    hasNoRate = false;
    isRateInherited = false;
  }

  /** Sets an explicit concurrency limit. Existing leases do not count. */
  public void setConcurrency(long max, GroupState group) {
    changeConcurrency(max, group.entry.index(), group);
    isConcurrencyInherited = false;
  }

  /** Lets the next {@link #inherit} replace the rate. Returns false if there is no rate. */
  public boolean clearOwnRate() {
    isRateInherited |= !hasNoRate;
    return !hasNoRate;
  }

  /** Lets the next {@link #inherit} replace the concurrency limit. */
  public void clearOwnConcurrency() {
    isConcurrencyInherited = true;
  }

  /**
   * Takes the rate and the concurrency limit from a pattern, unless the limit has its own.
   *
   * @param pattern null if no pattern matches the name
   * @return whether anything has changed
   */
  public boolean inherit(@Nullable SharedLimit pattern, GroupState group) {
    boolean isChanged = false;
    if (hasNoRate || isRateInherited) {
      if (pattern == null || pattern.hasNoRate) {
        isChanged = !hasNoRate;
        hasNoRate = true;
      } else if (hasNoRate
          || bucket.rateMicros() != pattern.bucket.rateMicros()
          || bucket.burstMicros() != pattern.bucket.burstMicros()) {
        setRate(pattern.bucket.rateMicros(), pattern.bucket.burstMicros(), group);
        rateSince = pattern.rateSince;
        isChanged = true;
      }
      isRateInherited = !hasNoRate;
    }
    if (concurrency == Setting.UNSET || isConcurrencyInherited) {
      long max = pattern == null ? Setting.UNSET : pattern.concurrency;
      if (concurrency != max) {
        changeConcurrency(max, pattern == null ? 0 : pattern.slotsSince, group);
        isChanged = true;
      }
      isConcurrencyInherited = max != Setting.UNSET;
    }
    if (isChanged) {
      monitor.touch(this);
    }
    return isChanged;
  }

  private void changeConcurrency(long max, long sinceIndex, GroupState group) {
    if (concurrency == Setting.UNSET) {
      slotsSince = sinceIndex;
    } else if (max == Setting.UNSET && occupied > 0) {
      occupied = 0;
      group.occupying.removeIf(
          queue -> {
            queue.slots.remove(name);
            return queue.slots.isEmpty();
          });
    }
    concurrency = max;
  }

  /** For a changed pattern: the last name that has adopted the change; null once all have. */
  public @Nullable String adoptedUpTo() {
    return adoptedUpTo;
  }

  public void setAdoptedUpTo(@Nullable String last) {
    adoptedUpTo = last;
  }

  public boolean hasRate() {
    return !hasNoRate;
  }

  /** Whether the limit has a rate or a concurrency limit. If not, only a pause can block. */
  public boolean isConfigured() {
    return !hasNoRate || concurrency != Setting.UNSET;
  }

  // Capacity

  /** Whether the limit was paused at the last {@link #advance}. */
  public boolean isPaused() {
    return pausedUntilMicros != 0;
  }

  public void endPause() {
    pausedUntilMicros = 0;
  }

  /** Ends the pause, and fills the bucket. */
  public void reset(long nowMicros) {
    endPause();
    bucket.renew(bucket.rateMicros(), bucket.burstMicros(), nowMicros);
  }

  /**
   * What a limit has left; {@link Long#MAX_VALUE} for unlimited.
   *
   * @param tokens whole tokens
   */
  public record Capacity(long slots, long tokens) {

    /** Returns how many messages with this amount it allows. One token is enough for any amount. */
    public long jobs(long amount) {
      return Math.clamp(Math.min(slots, Math.ceilDiv(tokens, amount)), 0, Integer.MAX_VALUE);
    }

    public Capacity after(long jobs, long amount) {
      long taken = Math.min(jobs, jobs(amount));
      return new Capacity(slots - taken, tokens - taken * amount);
    }
  }

  /** Returns what is left at a log time; with {@code isFresh}, what an unused copy would have. */
  public Capacity capacity(long nowMicros, boolean isFresh) {
    if (!isFresh && pausedUntilMicros > nowMicros) {
      return new Capacity(0, 0);
    }
    long tokensMicros = isFresh ? bucket.burstMicros() : level(nowMicros).tokensMicros();
    return new Capacity(
        concurrency == Setting.UNSET ? Long.MAX_VALUE : concurrency - (isFresh ? 0 : occupied),
        hasNoRate ? Long.MAX_VALUE : tokensMicros / MICROS);
  }

  /** Whether the limit has no explicit settings, and exists only while in use. */
  public boolean isTemporary() {
    return (hasNoRate || isRateInherited)
        && (concurrency == Setting.UNSET || isConcurrencyInherited)
        && adoptedUpTo == null;
  }

  /** Whether a new limit would be the same. */
  public boolean isRedundant() {
    return isTemporary()
        && waiters.byQueue.isEmpty()
        && occupied == 0
        && pausedUntilMicros == 0
        && (hasNoRate || bucket.isFull());
  }

  /** Ends a pause that is over, and refills the bucket. */
  public void advance(long nowMicros) {
    bucket.refill(nowMicros);
    if (pausedUntilMicros <= nowMicros) {
      pausedUntilMicros = 0;
    }
  }

  /** Whether another message could be delivered at the last {@link #advance}. */
  public boolean hasCapacity() {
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

  /** Returns when the limit becomes redundant if left unused. */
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
  public void take(MessageQueue taker, long tokens) {
    if (!hasNoRate) {
      bucket.take(tokens);
    }
    if (concurrency != Setting.UNSET) {
      occupy(taker);
    }
    turn = taker.id;
    given++;
    monitor.save(this);
  }

  /** Pauses the limit until a log time. Never shortens a pause. */
  public void pause(QueueId queue, long untilMicros) {
    pausedUntilMicros = Math.max(pausedUntilMicros, untilMicros);
    if (turn.equals(QueueId.NONE)) {
      turn = queue;
    }
    monitor.save(this);
  }

  /** Returns the queue that was served last, {@link QueueId#NONE} if none was. */
  public QueueId turn() {
    return turn;
  }

  /** Returns tokens that a lease has not used, or takes more if {@code unused} is negative. */
  public void correct(Lease lease, long unused) {
    if (!hasNoRate && lease.id.index() >= rateSince) {
      monitor.advance(this);
      bucket.give(unused);
      if (turn.equals(QueueId.NONE)) {
        turn = lease.flow.queue.id;
      }
      monitor.save(this);
    }
  }

  /** Occupies a slot for a lease of a queue. */
  public void occupy(MessageQueue queue) {
    occupied++;
    if (queue.slots.isEmpty()) {
      queue.group.occupying.add(queue);
    }
    queue.slots.merge(name, 1L, Long::sum);
  }

  /** Frees slots that leases of a queue have occupied. */
  public void free(MessageQueue queue, long slots) {
    queue.slots.computeIfPresent(name, (_, count) -> count == slots ? null : count - slots);
    occupied -= slots;
    monitor.update(this);
  }

  public void countRefusal() {
    refusals++;
  }

  /** Whether the current entry has counted a delivery or a refusal. */
  public boolean hasDecisions() {
    return given > 0 || refusals > 0;
  }

  /** Returns the counts of the current entry, and resets them. */
  public ThrottleDecisions takeDecisions() {
    ThrottleDecisions decisions = new ThrottleDecisions(name, given, refusals);
    given = 0;
    refusals = 0;
    return decisions;
  }

  long tickMicros() {
    return tickMicros;
  }

  void setTickMicros(long micros) {
    tickMicros = micros;
  }

  /** Whether this lease occupies a slot. */
  public boolean isOccupiedBy(LeaseId lease) {
    return concurrency != Setting.UNSET && lease.index() >= slotsSince;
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
  public boolean isUsedUp(long nowMicros) {
    if (hasNoRate || lacksSlot()) {
      return lacksSlot();
    }
    long burstMicros = Math.max(bucket.burstMicros(), 2 * MICROS);
    return !bucket.copyAt(nowMicros, bucket.rateMicros(), burstMicros).hasTokens(2);
  }

  /** Returns the display status. */
  public LimitStatus status(long nowMicros) {
    long tokens = hasNoRate ? 0 : Math.floorDiv(level(nowMicros).tokensMicros(), MICROS);
    long max = concurrency == Setting.UNSET ? Long.MAX_VALUE : concurrency;
    return new LimitStatus(name, tokens, occupied, max);
  }

  public TokenBucketLevel level(long nowMicros) {
    TokenBucket copy = bucket.copyAt(nowMicros, bucket.rateMicros(), bucket.burstMicros());
    return new TokenBucketLevel(
        name, copy.tokensMicros(), bucket.rateMicros(), bucket.burstMicros());
  }

  /** Writes the record of the limit, or removes it if {@code isDeleted}. */
  public void write(ChangeSet changes, DigestSum sum, boolean isDeleted) {
    if (isDeleted) {
      changes.removeReplaced(sum, written, new RecordKey.OfSharedLimit(name));
    } else {
      written = changes.replace(sum, written, toRecord());
    }
  }

  public boolean isStored() {
    return !written.equals(Digest.ZERO);
  }

  private SharedLimitRecord toRecord() {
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
