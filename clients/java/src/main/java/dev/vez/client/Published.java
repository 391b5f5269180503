package dev.vez.client;

/**
 * The result of publishing a message.
 *
 * @param id the ID of the message, a UUID
 * @param isDuplicate whether the broker had already accepted a message with the same idempotency
 *     key. Then {@code id} is the ID of the earlier message, and the new one was not stored
 */
public record Published(String id, boolean isDuplicate) {}
