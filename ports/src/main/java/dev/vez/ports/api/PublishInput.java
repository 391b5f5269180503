package dev.vez.ports.api;

import dev.vez.domain.message.RetryKey;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages to publish to one queue.
 *
 * @param queue name of the queue
 * @param messages in order, at most {@link #MESSAGES_MAX}
 * @param origin identifies the connection; requests from the same origin for the same queue are
 *     proposed in order of arrival
 * @param stream the stream that sends the request, null for a unary call
 * @param boundTenant the tenant to which the producer's API key is bound; empty if the producer may
 *     name any
 * @param retry identifies the messages if the producer sends them again; null for none
 */
public record PublishInput(
    String queue,
    List<Message> messages,
    long origin,
    @Nullable PublishSequence stream,
    String boundTenant,
    @Nullable RetryKey retry) {

  /** Maximum number of messages in one request. */
  public static final int MESSAGES_MAX = 1_024;

  /** Maximum length of an idempotency key or a retry key in bytes of UTF-8. */
  public static final int IDEMPOTENCY_KEY_BYTES_MAX = 128;

  /** Maximum window of a retry key in milliseconds. */
  public static final long RETRY_WINDOW_MILLIS_MAX = 3_600_000;

  /** Maximum length of a tenant in bytes of UTF-8. */
  public static final int TENANT_BYTES_MAX = 128;

  public PublishInput {
    messages = List.copyOf(messages);
  }

  /** Creates a request from a producer that may name any tenant. */
  public PublishInput(
      String queue, List<Message> messages, long origin, @Nullable PublishSequence stream) {
    this(queue, messages, origin, stream, /* boundTenant= */ "", /* retry= */ null);
  }

  /** Returns a copy with a retry key. */
  public PublishInput with(RetryKey key) {
    return new PublishInput(queue, messages, origin, stream, boundTenant, key);
  }

  /** Returns a copy bound to a tenant, which is the default for messages without one. */
  public PublishInput boundTo(String tenant) {
    List<Message> filled =
        messages.stream()
            .map(
                each ->
                    each.content().requestedTenant().isEmpty()
                        ? new Message(
                            each.content().withRequestedTenant(tenant),
                            each.idempotencyKey(),
                            each.options())
                        : each)
            .toList();
    return new PublishInput(queue, filled, origin, stream, tenant, retry);
  }

  /**
   * A message to publish.
   *
   * @param content headers, payload, tenant, limits, and fields that the broker does not know
   * @param idempotencyKey detects duplicates; at most {@link #IDEMPOTENCY_KEY_BYTES_MAX} bytes,
   *     empty for none
   * @param options when it is delivered, and which earlier message it replaces
   */
  public record Message(MessageContent content, String idempotencyKey, PublishOptions options) {

    /** Creates a message that leaves its options to the queue. */
    public Message(MessageContent content, String idempotencyKey) {
      this(content, idempotencyKey, PublishOptions.NONE);
    }
  }

  /** Creates the single-message request of a unary call. */
  public static PublishInput of(String queue, Message message, long origin) {
    return new PublishInput(queue, List.of(message), origin, null);
  }
}
