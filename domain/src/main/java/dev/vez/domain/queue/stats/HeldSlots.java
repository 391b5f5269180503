package dev.vez.domain.queue.stats;

/**
 * Who occupies the slots of a queue whose tenants wait for a free one.
 *
 * @param tenant the tenant with the most running jobs
 * @param slots number of its running jobs
 * @param youngestMillis age of the queue's youngest lease, which has taken the last free slot
 * @param medianMillis an age that more than half of the queue's leases have reached, or with 2,000
 *     leases or more, that the oldest 1,000 have reached
 * @param areOthersWaiting whether another tenant waits for a slot
 */
public record HeldSlots(
    String tenant, long slots, long youngestMillis, long medianMillis, boolean areOthersWaiting) {}
