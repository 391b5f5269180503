package dev.vez.ports.delivery;

/**
 * Identifies a batch of jobs as clients do: by its follow-up, which has the tenant of the members.
 *
 * @param queue name of the follow-up's queue
 * @param uniqueKey unique key of the follow-up
 * @param messageId ID of the follow-up, not validated; empty for a batch that an earlier message of
 *     the same ack opens
 */
public record BatchKey(String queue, String uniqueKey, String messageId) {}
