package dev.vez.ports.monitoring;

/**
 * How long a tenant waits.
 *
 * @param queue name of the queue
 * @param tenant the key
 * @param waitMillis time since its first pending message was enqueued, 0 or greater
 */
public record TenantWait(String queue, String tenant, long waitMillis) {}
