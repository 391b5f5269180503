package dev.vez.ports.api;

import dev.vez.domain.id.MessageId;

/**
 * A message that the broker has accepted.
 *
 * @param id its ID
 * @param isDuplicate whether this is an earlier message with the same idempotency key, so that
 *     nothing was stored
 */
public record PublishedMessage(MessageId id, boolean isDuplicate) {

  /** A new message. */
  public PublishedMessage(MessageId id) {
    this(id, false);
  }
}
