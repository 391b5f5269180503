package dev.vez.domain.queue.stats;

import dev.vez.domain.id.QueueId;

/**
 * How long a flow waits: since its first pending message was enqueued.
 *
 * @param queue the queue
 * @param tenant key of the flow
 * @param sinceMillis wall clock of the enqueue in epoch milliseconds
 */
public record FlowWait(QueueId queue, String tenant, long sinceMillis) {}
