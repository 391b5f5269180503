package dev.vez.domain.effect;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;

/**
 * Asks the leader to decide about an expired lease: {@code FailLeases} counts it as a failed
 * attempt, {@code ReleaseLeases} does not, and {@code KeepLeases} gives the consumer more time.
 * Repeated until the leader decides.
 *
 * @param queue the queue
 * @param message the message and its lease
 * @param isDisconnected whether the connection broke while the consumer was working on the message,
 *     so that this is a failed attempt
 * @param isClaimed whether the consumer has extended the lease, and has therefore started the job
 */
public record LeaseOverdue(
    QueueId queue, LeasedMessage message, boolean isDisconnected, boolean isClaimed)
    implements Effect {}
