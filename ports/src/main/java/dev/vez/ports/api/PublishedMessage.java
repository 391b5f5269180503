package dev.vez.ports.api;

import dev.vez.domain.id.MessageId;

/**
 * A message that the broker has accepted.
 *
 * @param id its ID
 * @param status what the publish did
 * @param uniqueKey the key that the producer or the script has chosen; empty for none
 * @param hasHandle whether lookups and cancellations can find it by its ID
 */
public record PublishedMessage(MessageId id, Status status, String uniqueKey, boolean hasHandle) {

  /** Creates the result for a message that has a handle only if it has a key. */
  public PublishedMessage(MessageId id, Status status, String uniqueKey) {
    this(id, status, uniqueKey, !uniqueKey.isEmpty());
  }

  /** The statuses, as {@code vez.v1.PublishStatus} describes them. */
  public enum Status {
    CREATED,
    DUPLICATE,
    SKIPPED,
    REPLACED
  }

  /** Returns this result for another message. */
  public PublishedMessage as(MessageId other, Status newStatus) {
    return new PublishedMessage(other, newStatus, uniqueKey, hasHandle);
  }
}
