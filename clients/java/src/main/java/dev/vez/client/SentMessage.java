package dev.vez.client;

/**
 * A message that the broker has accepted.
 *
 * @param id its ID, a UUID
 * @param isDuplicate whether the broker had already accepted a message with the same idempotency
 *     key. Then {@code id} is the ID of that message, and the new one was not enqueued
 */
public record SentMessage(String id, boolean isDuplicate) {}
