package dev.vez.domain.queue.stats;

import dev.vez.domain.id.QueueId;

/**
 * How long a flow has waited since its first pending message was published.
 *
 * @param queue the queue
 * @param tenant the flow's tenant
 * @param sinceMillis wall-clock publish time in epoch milliseconds
 */
public record FlowWait(QueueId queue, String tenant, long sinceMillis) {}
