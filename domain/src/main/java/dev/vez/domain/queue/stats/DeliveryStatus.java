package dev.vez.domain.queue.stats;

import dev.vez.domain.message.DelayedCounts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why the scheduler is not delivering a queue's messages. Describes the state after the last entry
 * and is not a forecast.
 *
 * @param state whether the queue delivers messages
 * @param consumers number of attached consumers
 * @param pending number of pending messages
 * @param leased number of messages with a lease
 * @param deadLetters number of messages in its dead-letter queue
 * @param waiting number of tenants with pending messages, by what they wait for
 * @param tenants status of some tenants
 */
public record DeliveryStatus(
    State state,
    int consumers,
    long pending,
    long leased,
    long deadLetters,
    List<WaitingTenants> waiting,
    List<TenantStatus> tenants) {

  public DeliveryStatus {
    waiting = List.copyOf(waiting);
    tenants = List.copyOf(tenants);
  }

  /** Whether a queue delivers messages, and if not, why. */
  public enum State {
    /** A consumer accepts messages. */
    DELIVERING,
    /** The queue is paused. */
    PAUSED,
    /** No consumer is attached. */
    NO_CONSUMER,
    /** The queue or its group has reached its lease limit. */
    LEASE_LIMIT,
    /** No consumer has credit left. */
    NO_CREDIT
  }

  /** What the next message of a tenant waits for. */
  public enum WaitReason {
    /** No message is pending or delayed. */
    NO_MESSAGES,
    /** All messages are delayed. */
    DELAY,
    /** The tenant waits for its turn. */
    TURN,
    /**
     * The tenant has used more worker time than its share. Its next turn comes once the others have
     * caught up.
     */
    WORKER_TIME,
    /** The tenant has reached its concurrency limit. */
    CONCURRENCY,
    /** The tenant is paused, by the configuration or by a script. */
    PAUSED,
    /** The tenant has reached its own rate limit. */
    TENANT_RATE_LIMIT,
    /** The next message lacks a token of a shared limit. */
    RATE_LIMIT,
    /** All slots of a shared limit are in use. */
    SHARED_LIMIT_CONCURRENCY,
    /** A shared limit is paused. */
    SHARED_LIMIT_PAUSED,
    /** All pending messages of the tenant are in lanes that are paused or at a limit. */
    LANES,
    /** The lane has reached its concurrency limit. */
    LANE_CONCURRENCY,
    /** The lane has reached its rate limit. */
    LANE_RATE,
    /** The lane is paused. */
    LANE_PAUSED;

    /** Whether the tenant waits only for a worker, and not for a limit. */
    public boolean isForTurn() {
      return this == TURN || this == WORKER_TIME;
    }
  }

  /**
   * Number of tenants that wait for the same reason.
   *
   * @param reason {@link WaitReason#CONCURRENCY} includes all tenants that wait for their own
   *     limits
   * @param limit the shared limit they wait for; {@link LimitStatus#NONE} if they do not wait for
   *     one
   */
  public record WaitingTenants(WaitReason reason, LimitStatus limit, long tenants) {}

  /**
   * Status of a shared limit.
   *
   * @param sharedLimit its name, or empty
   * @param tokens whole tokens that it has; negative if it is in debt
   * @param inFlight number of leased messages that count towards {@code concurrencyMax}
   * @param concurrencyMax maximum number of leased messages, {@link Long#MAX_VALUE} for no limit
   */
  public record LimitStatus(String sharedLimit, long tokens, long inFlight, long concurrencyMax) {

    /** No limit. */
    public static final LimitStatus NONE = new LimitStatus("", 0, 0, Long.MAX_VALUE);
  }

  /**
   * Status of a tenant.
   *
   * @param leased number of messages with a lease
   * @param delayed number of scheduled and retrying messages
   * @param concurrencyMax maximum number of leased messages, {@link Long#MAX_VALUE} for no limit
   * @param waitMicros log time until the reason ends if nothing else happens, in microseconds; 0 if
   *     that is unknown or depends on leases
   * @param limit the shared limit it waits for; {@link LimitStatus#NONE} if it does not wait for
   *     one
   * @param weight its share is proportional to its weight
   * @param sinceMillis when its next message became deliverable, as wall clock in epoch
   *     milliseconds; 0 if there is none, or if it was not asked for
   * @param scarceLimit a shared limit that it has used up, even if it waits for its turn right now;
   *     empty for none, or if {@code sinceMillis} is 0
   * @param recentLimit a tenant limit that it reached in the last few seconds, even if it waits for
   *     its turn right now: {@link WaitReason#CONCURRENCY}, {@link WaitReason#TENANT_RATE_LIMIT} or
   *     null
   */
  public record TenantStatus(
      String tenant,
      long pending,
      long leased,
      long delayed,
      DelayedCounts kinds,
      long concurrencyMax,
      WaitReason reason,
      long waitMicros,
      LimitStatus limit,
      int weight,
      long sinceMillis,
      String scarceLimit,
      @Nullable WaitReason recentLimit) {

    public long retrying() {
      return kinds.retrying();
    }
  }
}
