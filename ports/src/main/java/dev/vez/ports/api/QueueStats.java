package dev.vez.ports.api;

import java.util.List;

/**
 * Statistics of one queue at one moment.
 *
 * @param summary the queue as it appears in the list of queues
 * @param activeTenants number of tenants with pending messages that are not throttled, paused or at
 *     their concurrency limit
 * @param quantum deficit added per visit and unit of weight
 * @param replicas nodes that have a replica
 * @param tenants in scheduling order, at most {@link #TENANTS_MAX}
 * @param sharedLimits the token buckets of the broker, whichever queues use them, ordered by name,
 *     at most {@link #SHARED_LIMITS_MAX}
 */
public record QueueStats(
    QueueSummary summary,
    long activeTenants,
    int quantum,
    int replicas,
    List<TenantStats> tenants,
    List<SharedLimitStats> sharedLimits) {

  /** Returns a copy without the token buckets, which belong to all queues. */
  public QueueStats withoutSharedLimits() {
    return new QueueStats(summary, activeTenants, quantum, replicas, tenants, List.of());
  }

  /** Maximum number of tenants in one response. */
  public static final int TENANTS_MAX = 1_000;

  /** Maximum number of token buckets in one response. */
  public static final int SHARED_LIMITS_MAX = 1_000;

  /**
   * Statistics of one tenant.
   *
   * @param tenant the tenant
   * @param pending number of pending messages
   * @param deficit unused deficit of its visits so far
   * @param weight its weight
   */
  public record TenantStats(String tenant, long pending, long deficit, int weight) {}

  /**
   * Contents and limits of a token bucket. A token is 1,000,000 micro-tokens.
   *
   * @param sharedLimit name of the shared limit
   * @param tokensMicros contents in micro-tokens
   * @param rateMicros tokens gained, in micro-tokens per second
   * @param burstMicros capacity in micro-tokens
   */
  public record SharedLimitStats(
      String sharedLimit, long tokensMicros, long rateMicros, long burstMicros) {}
}
