package dev.vez.ports.monitoring;

/**
 * How long a tenant has been waiting.
 *
 * @param queue name of the queue
 * @param tenant the tenant
 * @param waitMillis time since its first pending message was published, 0 or greater
 */
public record TenantWait(String queue, String tenant, long waitMillis) {}
