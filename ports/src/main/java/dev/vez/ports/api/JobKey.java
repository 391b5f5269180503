package dev.vez.ports.api;

/**
 * Identifies a batch or a schedule.
 *
 * @param queue name of the queue of the follow-up or schedule
 * @param tenant the tenant with which it was published; empty for none
 */
public record JobKey(String queue, String tenant, String uniqueKey) {}
