package dev.vez.domain.effect;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;

/**
 * Asks the leader to run the {@code on_failure} script for a failed attempt, and to propose its
 * verdict as a {@code NackMessage}. Repeated until the verdict is applied, even across leader
 * changes.
 *
 * @param queue the queue
 * @param message the message and its lease
 * @param kind how the attempt failed
 */
public record VerdictNeeded(QueueId queue, LeasedMessage message, FailedAttempt.Kind kind)
    implements Effect {}
