package dev.vez.engine.delivery;

import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.MessageContent;
import org.jspecify.annotations.Nullable;

/**
 * A message in the store.
 *
 * @param content what its producer has sent; with the payload only if it was requested
 * @param payloadBytes size of its payload
 * @param failure its last failed attempt; null if there is none or it was not requested
 */
public record StoredMessage(
    MessageContent content, int payloadBytes, @Nullable FailedAttempt failure) {

  /**
   * Returns the batch of a message as clients know it; null for none, or if the queue of the
   * follow-up was deleted.
   */
  public static @Nullable BatchKey batchOf(MessageMetadata message, QueueView queues) {
    BatchRef batch = message.traits().batch();
    String queue = batch == null ? null : queues.nameOf(batch.queue());
    return batch == null || queue == null
        ? null
        : new BatchKey(queue, ScopedKey.keyOf(batch.uniqueKey()), batch.id().toString());
  }
}
