package dev.vez.domain.queue.stats;

/**
 * Counts of one flow after the last entry.
 *
 * @param tenant the flow's tenant
 * @param pending number of pending messages
 * @param deficit unused deficit of its visits so far
 * @param weight its weight
 */
public record FlowCounts(String tenant, long pending, long deficit, int weight) {}
