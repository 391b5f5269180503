package dev.vez.ports.api;

/**
 * A queue in the list of queues.
 *
 * @param name name of the queue
 * @param depth number of messages that are pending or in flight
 * @param inFlight number of messages with a lease
 * @param consumers number of attached consumers
 * @param leaderNodeId the leader
 */
public record QueueSummary(
    String name, long depth, long inFlight, int consumers, long leaderNodeId) {}
