package dev.vez.domain.effect;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;

/**
 * Reports that the state machine itself has counted the attempt of a stopped job as failed.
 *
 * @param queue the queue
 * @param lease the lease, which has ended
 * @param kind {@code EXPIRED} if the grace period was over, {@code NACKED} if the message was
 *     released
 * @param isDeadLetter whether the message has become a dead letter
 */
public record StoppedAttemptFailed(
    QueueId queue, LeaseId lease, FailedAttempt.Kind kind, boolean isDeadLetter)
    implements Effect {}
