package dev.vez.engine.delivery;

import dev.vez.ports.delivery.SubscribeRequest;

/**
 * Limits the leases of one consumer. A consumer with no credit of its own and no configured limit
 * is paced: it gets about as many messages as it settles in half a lease duration. Only used on the
 * group thread.
 */
final class LeaseLimit {

  /** Limit for a consumer whose speed is not known yet. */
  private static final int PACE_FIRST = 100;

  /**
   * Limit for a consumer whose lease expired mid-job. More messages would only sit in its buffer.
   */
  private static final int PACE_STUCK = 1;

  /** Limit for a slow consumer, which may have many handlers. */
  private static final int PACE_MIN = 10;

  private final boolean isPaced;

  /** Maximum number of leases, 0 for no limit. */
  private int max;

  private long leased;
  private long ended;

  /**
   * @param requested as in {@link SubscribeRequest#maxInFlight}
   * @param ofQueue the configured limit of the queue, 0 if there is none
   */
  LeaseLimit(int requested, int ofQueue) {
    boolean usesLimitOfQueue = requested == SubscribeRequest.LIMIT_OF_QUEUE;
    isPaced = usesLimitOfQueue && ofQueue == 0;
    max = isPaced ? PACE_FIRST : usesLimitOfQueue ? ofQueue : requested;
  }

  void leaseBegun() {
    leased++;
  }

  void leaseEnded(ConsumerProgress.End end) {
    ended++;
    if (isPaced) {
      max =
          switch (end) {
            case SETTLED_FAST -> Math.clamp(max + 1L, PACE_MIN, DeliveryCredit.AHEAD_MAX);
            case SETTLED -> Math.max(max - 1, PACE_MIN);
            case EXPIRED -> PACE_STUCK;
            case RETURNED -> max;
          };
    }
  }

  /** Number of leases since the consumer was attached. */
  long leased() {
    return leased;
  }

  /** Number of leases that have not ended. */
  long inFlight() {
    return leased - ended;
  }

  /** The current upper bound for {@link #leased}. */
  long total() {
    return max == 0 ? Long.MAX_VALUE : ended + max;
  }
}
