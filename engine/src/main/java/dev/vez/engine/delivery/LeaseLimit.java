package dev.vez.engine.delivery;

import dev.vez.ports.delivery.SubscribeRequest;

/**
 * How many messages one consumer may have in flight. A consumer without credit of its own and
 * without a configured limit is paced: it gets about as many messages as it settles in half of
 * their leases. Only used on the group thread.
 */
final class LeaseLimit {

  /** Messages for a consumer whose speed is not known yet. */
  private static final int PACE_FIRST = 100;

  /**
   * Messages for a consumer whose lease has expired while it worked. Others would only wait there.
   */
  private static final int PACE_STUCK = 1;

  /** Messages for a slow consumer. It may have many handlers. */
  private static final int PACE_MIN = 10;

  private final boolean isPaced;

  /** Maximum number of messages in flight, 0 for no limit. */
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

  /** The highest value that {@link #leased} may have now. */
  long total() {
    return max == 0 ? Long.MAX_VALUE : ended + max;
  }
}
