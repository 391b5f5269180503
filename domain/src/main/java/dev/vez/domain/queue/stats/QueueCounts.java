package dev.vez.domain.queue.stats;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.DelayedCounts;

/**
 * Counts of one queue after the last entry.
 *
 * @param queue the queue
 * @param pending number of pending messages
 * @param delayed number of scheduled and retrying messages
 * @param leased number of messages with a lease
 * @param consumers number of attached consumers
 * @param activeFlows number of flows in the ring: with pending messages, neither throttled nor
 *     parked
 * @param kinds number of retrying messages, and of the delayed rows that are not messages
 */
public record QueueCounts(
    QueueId queue,
    long pending,
    long delayed,
    int leased,
    int consumers,
    int activeFlows,
    DelayedCounts kinds) {}
