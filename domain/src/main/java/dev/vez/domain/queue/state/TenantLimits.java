package dev.vez.domain.queue.state;

import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.queue.stats.DeliveryStatus.WaitReason;
import dev.vez.domain.record.ExpiringCount;
import dev.vez.domain.record.FlowLimits;
import dev.vez.domain.record.SharedLimitRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The concurrency limit, rate limit and pause of one tenant in one queue. */
public final class TenantLimits {

  /** A flow whose rate can never recover is checked after an hour, in case its limit changes. */
  private static final long CHECK_MICROS_MAX = 3_600_000_000L;

  /** For this long after a flow was at a limit, queries still name the limit. */
  private static final long RECENT_MICROS = 10_000_000;

  private final Flow flow;

  /** Null if only the queue's settings for each tenant apply. */
  private @Nullable TenantSettings settings;

  /** Log time until which nothing is delivered, 0 if the tenant is not paused. */
  private long pausedUntilMicros;

  /** The part of the pause that is not a retry delay. */
  private long requestedUntilMicros;

  /** The message whose retry delay is the rest of the pause; null if there is no rest. */
  private @Nullable MessageId pausedBy;

  /** The token bucket after the last delivery, null without a rate limit. */
  private @Nullable TokenBucket bucket;

  /** Log time at which the flow last left its concurrency limit. For queries; not replicated. */
  private long leftLimitMicros;

  /** See {@link FlowLimits}. An empty flow stays until they have expired. */
  private ExpiringCount dedupKeys = ExpiringCount.NONE;

  private boolean hasBoundSchedules;

  TenantLimits(Flow flow) {
    this.flow = flow;
    settings = flow.queue.tenantSettings.own(flow.tenant);
  }

  void restore(FlowLimits record) {
    pausedUntilMicros = record.pausedUntilMicros();
    requestedUntilMicros = record.requestedUntilMicros();
    pausedBy = record.pausedBy();
    dedupKeys = record.dedupKeys().buckets().isEmpty() ? ExpiringCount.NONE : record.dedupKeys();
    hasBoundSchedules = record.hasBoundSchedules();
    if (record.refilledAtMicros() > 0) {
      bucket =
          new TokenBucket(
              0, 0, record.tokensMicros(), record.remainder(), record.refilledAtMicros());
    }
    flow.queue.group.checks.set(flow, record.checkAtMicros());
  }

  @Nullable TenantSettings settings() {
    return settings;
  }

  void setSettings(@Nullable TenantSettings own) {
    settings = own;
  }

  /** Delivers nothing until a log time. Never shortens a pause. The flow parks in its next turn. */
  public void pauseUntil(long micros) {
    if (micros > requestedUntilMicros) {
      flow.markDirty();
      requestedUntilMicros = micros;
    }
    if (micros >= pausedUntilMicros) {
      extendPause(micros, null);
    }
  }

  /** Like {@link #pauseUntil}, but {@link #endRetryPause} of the same message reverts it. */
  public void pauseForRetry(long micros, MessageId message) {
    if (micros > pausedUntilMicros) {
      extendPause(micros, message);
    }
  }

  private void extendPause(long micros, @Nullable MessageId message) {
    flow.markDirty();
    pausedUntilMicros = micros;
    pausedBy = message;
    if (flow.state() == FlowState.PARKED) {
      scheduleCheck();
    }
  }

  /** Ends any pause, except that of the tenant's settings. */
  public void endPause() {
    requestedUntilMicros = 0;
    shortenPause();
  }

  /** Whether there is a pause that {@link #endPause} would end. */
  public boolean hasPause() {
    return pausedUntilMicros > nowMicros();
  }

  /** Whether a retry delay holds the flow back for longer than any requested pause. */
  public boolean hasRetryPause() {
    return pausedUntilMicros > Math.max(requestedUntilMicros, nowMicros());
  }

  /** Whether the flow waits for the retry of this message. */
  public boolean isPausedBy(MessageId message) {
    return message.equals(pausedBy) && hasRetryPause();
  }

  /** Ends the part of the pause that waits for this message, if any. */
  public void endRetryPause(MessageId message) {
    if (pausedBy != null && pausedBy.equals(message)) {
      shortenPause();
    }
  }

  /** Shortens the pause to what {@link #pauseUntil} has requested. */
  private void shortenPause() {
    pausedBy = null;
    if (pausedUntilMicros != requestedUntilMicros) {
      flow.markDirty();
      pausedUntilMicros = requestedUntilMicros;
      if (flow.dueMicros(FlowTimers.Kind.CHECK) != 0) {
        scheduleCheck();
      }
      flow.unpark();
    }
  }

  /** Counts a record for deduplication that a bound API key has stored. */
  public void addDedupKey(long lifetimeMillis) {
    flow.markDirty();
    dedupKeys = dedupKeys.plusOne(nowMicros(), lifetimeMillis * 1_000);
  }

  /** Returns how many of those records have not expired. */
  long dedupKeys() {
    return dedupKeys.at(nowMicros());
  }

  /** Notes that this flow may contain a schedule of a bound API key. */
  public void markBoundSchedule() {
    flow.markDirty();
    hasBoundSchedules = true;
  }

  /** See {@link FlowLimits}. */
  public boolean hasBoundSchedules() {
    return hasBoundSchedules;
  }

  /** Whether a limit blocks the flow, whatever its next message. */
  public boolean isBlocked() {
    return blockedBy() != null;
  }

  /** Returns the limit that blocks the flow, or null. */
  public @Nullable WaitReason blockedBy() {
    if (isAtConcurrencyLimit()) {
      return settings != null && settings.isPaused() ? WaitReason.PAUSED : WaitReason.CONCURRENCY;
    } else if (pausedUntilMicros > nowMicros()) {
      return WaitReason.PAUSED;
    }
    return rateLimitOf(bucketAt(nowMicros()));
  }

  /**
   * Returns the limit that the flow has reached in the last seconds, or null. If all workers are
   * busy, a flow at its limit waits for its turn whenever the limit allows a delivery.
   */
  public @Nullable WaitReason recentLimit() {
    long fromMicros = nowMicros() - RECENT_MICROS;
    if (leftLimitMicros > Math.max(0, fromMicros) && concurrencyMax() != Long.MAX_VALUE) {
      return WaitReason.CONCURRENCY;
    }
    return bucket == null
        ? null
        : rateLimitOf(bucketAt(Math.max(fromMicros, bucket.refilledAtMicros())));
  }

  private static @Nullable WaitReason rateLimitOf(@Nullable TokenBucket level) {
    return level == null || level.hasToken() ? null : WaitReason.TENANT_RATE_LIMIT;
  }

  /** Returns how many deliveries the limits allow at once. Negative if the flow is above them. */
  public long capacity(long atMicros) {
    TokenBucket now = bucketAt(atMicros);
    long tokens = now == null ? Long.MAX_VALUE : now.tokensMicros() / SharedLimitRecord.MICROS;
    return pausedUntilMicros > atMicros ? 0 : Math.min(tokens, concurrencyMax() - flow.leased());
  }

  /**
   * Returns the log time at which the flow can deliver again or, if it is empty, can be deleted.
   * Returns 0 if the flow does not wait for a time.
   */
  public long nextCheckMicros(long atMicros) {
    TokenBucket now = bucketAt(atMicros);
    long next = Math.max(pausedUntilMicros, flow.isEmpty() ? dedupKeys.endMicros() : 0);
    if (now != null) {
      next = Math.max(next, flow.isEmpty() ? now.fullMicros() : now.nextTokensMicros(1));
    }
    if (next <= atMicros || (!flow.isEmpty() && isAtConcurrencyLimit())) {
      return 0;
    }
    return Math.min(next, atMicros + CHECK_MICROS_MAX);
  }

  /** Returns the maximum number of leases, {@link Long#MAX_VALUE} for no limit. */
  public long concurrencyMax() {
    TenantSettings own = settings;
    if (own != null && own.isPaused()) {
      return 0;
    }
    return own == null || own.concurrency() == Setting.UNSET
        ? flow.queue.tenantSettings.concurrency
        : own.concurrency();
  }

  void reset() {
    pausedUntilMicros = 0;
    requestedUntilMicros = 0;
    pausedBy = null;
    bucket = null;
    dedupKeys = ExpiringCount.NONE;
    scheduleCheck();
  }

  void takeToken() {
    bucket = bucketAt(nowMicros());
    if (bucket != null) {
      bucket.take(1);
    }
  }

  void onLeaseEnded() {
    if (flow.leased() == concurrencyMax()) {
      leftLimitMicros = nowMicros();
    }
  }

  void scheduleCheck() {
    flow.queue.group.checks.set(flow, nextCheckMicros(nowMicros()));
  }

  /**
   * Returns a copy of the token bucket at a log time, or null without a rate limit. A changed rate
   * thus applies from the last delivery on, on every replica, however often the bucket is read.
   */
  private @Nullable TokenBucket bucketAt(long micros) {
    RateLimit limit = flow.queue.tenantSettings.rate(settings);
    if (limit == null) {
      return null;
    }
    return bucket == null
        ? new TokenBucket(limit.rateMicros(), limit.burstMicros(), micros)
        : bucket.copyAt(micros, limit.rateMicros(), limit.burstMicros());
  }

  private boolean isAtConcurrencyLimit() {
    return flow.leased() >= concurrencyMax();
  }

  private long nowMicros() {
    return flow.queue.group.logTimeMicros;
  }

  /** The first flow of a wait list for several shared limits also stores the state of the list. */
  FlowLimits toRecord() {
    WaitList any = flow.waitList();
    WaitList list = any != null && any.needed.size() > 1 ? any : null;
    long checkMicros = flow.dueMicros(FlowTimers.Kind.CHECK);
    TokenBucket last = bucket;
    if (list == null
        && last == null
        && checkMicros == 0
        && pausedUntilMicros == 0
        && dedupKeys.endMicros() == 0
        && !hasBoundSchedules) {
      return FlowLimits.NONE;
    }
    WaitList ofFirst = list != null && list.first() == flow ? list : null;
    return new FlowLimits(
        list == null ? List.of() : list.needed,
        ofFirst == null ? 0 : ofFirst.futileMoves,
        ofFirst != null && ofFirst.isStarved,
        checkMicros,
        pausedUntilMicros,
        last == null ? 0 : last.tokensMicros(),
        last == null ? 0 : last.remainder(),
        last == null ? 0 : last.refilledAtMicros(),
        ofFirst == null ? 0 : ofFirst.keptUntilMicros,
        requestedUntilMicros,
        dedupKeys,
        hasBoundSchedules,
        pausedBy);
  }
}
