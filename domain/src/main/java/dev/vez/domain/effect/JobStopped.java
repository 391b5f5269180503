package dev.vez.domain.effect;

import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.message.LeasedMessage;

/**
 * Tells a consumer at once that its job should stop. If this notice is lost, the consumer learns of
 * the stop when it extends the lease.
 */
public record JobStopped(ConsumerId consumer, LeasedMessage message) implements Effect {}
