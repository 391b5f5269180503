package dev.vez.client.internal.publisher;

import java.time.Duration;

/** What a {@link MessageSender} needs of the validated {@code ProducerOptions}. */
public record SenderOptions(
    Duration timeout, boolean isIdempotent, int requestsInFlight, int unansweredMessages) {}
