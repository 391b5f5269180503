package dev.vez.ports.delivery;

/**
 * A subscription to a queue.
 *
 * @param queue name of the queue
 * @param credit initial credit in messages, 0 or greater
 * @param maxInFlight maximum number of messages leased to this consumer, 0 to limit them only by
 *     credit, or {@link #LIMIT_OF_QUEUE}
 * @param atEnd what happens to its leased messages when the subscription ends
 */
public record SubscribeRequest(String queue, long credit, int maxInFlight, AtEnd atEnd) {

  /**
   * As {@code maxInFlight}: the configured limit of the queue, {@code max_per_consumer}, which may
   * change during the subscription.
   */
  public static final int LIMIT_OF_QUEUE = -1;

  /** What happens to leased messages when their subscription ends. */
  public enum AtEnd {
    /**
     * They return to their old positions immediately. Such a consumer extends its leases and nacks
     * its failures, so a started job whose lease expires counts a loss instead of an attempt.
     */
    RELEASE,
    /** They remain leased until their deadlines, and can still be settled by other requests. */
    KEEP
  }

  public SubscribeRequest {
    if (credit < 0 || maxInFlight < LIMIT_OF_QUEUE) {
      throw new IllegalArgumentException(
          "Expected credit of 0 or more and maxInFlight of -1 or more, but got "
              + credit
              + ", "
              + maxInFlight);
    }
  }
}
