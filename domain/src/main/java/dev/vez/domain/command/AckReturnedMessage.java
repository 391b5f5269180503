package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Place;

/**
 * Acknowledges a message after its lease has expired, while the message is pending again or delayed
 * until its next attempt. If the message is not found at the given position, for example because it
 * has been delivered to another consumer, the outcome is {@link CommandOutcome.LeaseNotFound}.
 *
 * @param queue the queue
 * @param message the message
 * @param fairnessKey its fairness key
 * @param position its position
 * @param place where it waits
 */
public record AckReturnedMessage(
    QueueId queue, MessageId message, String fairnessKey, MessagePosition position, Place place)
    implements MessageCommand {}
