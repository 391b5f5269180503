package dev.vez.ports.api;

import dev.vez.domain.message.Timing;
import dev.vez.ports.delivery.MessageContent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages to enqueue in one queue.
 *
 * @param queue name of the queue
 * @param messages in order, at most {@link #MESSAGES_MAX}
 * @param origin identifies the connection; batches from the same origin for the same queue are
 *     proposed in order of arrival
 * @param stream the stream that sends the batch, null for a unary call
 */
public record EnqueueBatch(
    String queue, List<Message> messages, long origin, @Nullable BatchStream stream) {

  /** Maximum number of messages in one batch. */
  public static final int MESSAGES_MAX = 1_024;

  /** Maximum length of an idempotency key in bytes of UTF-8. */
  public static final int IDEMPOTENCY_KEY_BYTES_MAX = 128;

  public EnqueueBatch {
    messages = List.copyOf(messages);
  }

  /**
   * A message to enqueue.
   *
   * @param content headers, payload, and fields that the broker does not know
   * @param idempotencyKey detects duplicates; at most {@link #IDEMPOTENCY_KEY_BYTES_MAX} bytes,
   *     empty for none
   * @param timing when it is delivered, and which earlier message it replaces
   */
  public record Message(MessageContent content, String idempotencyKey, Timing timing) {

    /** Creates a message that can be delivered at once and for ever. */
    public Message(MessageContent content, String idempotencyKey) {
      this(content, idempotencyKey, Timing.NONE);
    }
  }

  /** A batch with the only message of a unary call. */
  public static EnqueueBatch of(String queue, Message message, long origin) {
    return new EnqueueBatch(queue, List.of(message), origin, null);
  }
}
