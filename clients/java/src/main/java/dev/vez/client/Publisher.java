package dev.vez.client;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * Publishes messages. Depend on this interface, so that a test can inject a {@link HandlerTester}
 * instead of a {@link VezClient}.
 *
 * <p>All methods throw an {@link IllegalArgumentException} if a payload cannot be encoded, and an
 * {@link IllegalStateException} if the client is closed.
 */
public interface Publisher {

  /**
   * Publishes a message without waiting for the answer. Messages go out in batches. Blocks only
   * while too many messages are unanswered, so that a fast program does not fill the heap.
   *
   * @return completes once the message is durable, or fails with a {@link VezException}. It
   *     completes on a network thread, so continuations must neither block nor publish
   */
  CompletionStage<Published> send(Message message);

  /**
   * Publishes a message, and waits until it is durable. To look it up or cancel it with the result,
   * see {@link Message#handle}.
   *
   * @throws UniqueKeyConflictException if an unfinished message holds its unique key
   * @throws VezException if the message was not accepted, or its outcome is unknown (reason {@code
   *     OUTCOME_UNKNOWN})
   */
  default Published publish(Message message) {
    return publishAll(List.of(Objects.requireNonNull(message, "message"))).get(0);
  }

  /**
   * Publishes messages in batches, and waits until all are durable. Returns the results in order.
   * If a message cannot be encoded, or exceeds the limits of its fields, nothing is sent.
   *
   * @throws VezException of the first message that was not accepted. Others may have been accepted;
   *     use {@link #send} to learn the outcome of each
   */
  default List<Published> publishAll(List<Message> messages) {
    return Published.awaitAll(List.copyOf(messages).stream().map(this::send).toList());
  }
}
