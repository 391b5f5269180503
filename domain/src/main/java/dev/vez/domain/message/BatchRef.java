package dev.vez.domain.message;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;

/**
 * Identifies a batch by its follow-up.
 *
 * @param queue the follow-up's queue
 * @param uniqueKey the follow-up's unique key, which includes its tenant
 * @param id the follow-up's ID
 */
public record BatchRef(QueueId queue, String uniqueKey, MessageId id) {}
