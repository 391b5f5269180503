package dev.vez.ports.api;

import dev.vez.domain.id.MessageId;

/**
 * A message that the broker has accepted.
 *
 * @param id its ID
 * @param status what the publish did
 * @param uniqueKey the key for lookups and cancellations; empty for none
 */
public record PublishedMessage(MessageId id, Status status, String uniqueKey) {

  /** The statuses, as {@code vez.v1.PublishStatus} describes them. */
  public enum Status {
    CREATED,
    DUPLICATE,
    SKIPPED,
    REPLACED
  }

  /** Returns this result for another message. A key that is the ID changes with the ID. */
  public PublishedMessage as(MessageId other, Status newStatus) {
    return new PublishedMessage(
        other, newStatus, uniqueKey.equals(id.toString()) ? other.toString() : uniqueKey);
  }
}
