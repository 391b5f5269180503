package dev.vez.client;

import dev.vez.client.internal.publisher.MessageSender;
import dev.vez.client.internal.publisher.PublishWarnings;
import dev.vez.client.internal.publisher.SenderOptions;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * Publishes messages to any number of queues over one stream, several per request. Thread-safe. A
 * {@link VezClient} has one built in; create another with {@link VezClient#producer} for other
 * options.
 *
 * <p>Each message succeeds or fails on its own. Its stage completes once the message is durable, or
 * fails with a {@link VezException}. Failures are also logged, at most one every 10 seconds. If the
 * program ends without closing the producer, a shutdown hook waits for the messages sent so far.
 *
 * <p>The producer sends a message again if it was certainly not accepted and a retry can help: if
 * the queue's group has a new leader, a node is shutting down, a limit is reached, or no broker can
 * be reached. It retries until the message times out ({@link ProducerOptions#timeout}).
 *
 * <p>If the outcome is unknown, the producer also sends the message again, and the broker accepts
 * it only once. After the timeout, the message fails with the reason {@code OUTCOME_UNKNOWN}. With
 * {@link ProducerOptions#withIdempotency} turned off, it fails at once, unless it has an
 * idempotency key. If the broker keeps rejecting a message for a second, the producer logs a
 * warning.
 *
 * <p>If the stream breaks, the producer opens a new one.
 *
 * <p>Each Raft group has its own stream and its own limit on unanswered messages. If a group has
 * reached this limit and has accepted nothing for 3 seconds, its messages fail at once with {@code
 * UNAVAILABLE}, so that they do not hold up messages for other groups.
 *
 * <p>A message that the broker cannot accept does not affect other messages. The broker states its
 * size limit ({@code server.max_message_bytes}) when the stream opens, and the producer does not
 * send larger messages.
 *
 * <p>Messages for one queue are accepted in the order in which they were passed to the producer. If
 * some are sent again or have an unknown outcome, later ones may overtake them. With safe retries
 * and one request in flight at a time ({@link ProducerOptions#withRequestsInFlight}), only messages
 * that have failed can be overtaken.
 */
public final class Producer implements Publisher, AutoCloseable {

  private final JsonCodec codec;
  private final Instrumentation instrumentation;
  private final PublishWarnings warnings;
  private final MessageSender sender;

  Producer(
      ManagedChannel channel,
      ProducerOptions options,
      ClientOptions client,
      PublishWarnings warnings) {
    this.codec = client.json();
    this.instrumentation = client.instrumentation();
    this.warnings = warnings;
    this.sender =
        new MessageSender(
            channel,
            new SenderOptions(
                options.timeout(),
                options.isIdempotent(),
                options.requestsInFlight(),
                options.unansweredMessages()),
            warnings);
  }

  @Override
  public CompletionStage<Published> send(Message message) {
    return instrumentation
        .send(List.of(Objects.requireNonNull(message, "message")), this::sendUninstrumented)
        .get(0);
  }

  /** Sends a message as it is, without context headers or a span. */
  CompletionStage<Published> sendUninstrumented(Message message) {
    String queue = message.queue();
    String tenant = message.tenantName();
    return VezException.translate(sender.send(queue, message.encode(codec), message.deliveryTime()))
        .minimalCompletionStage()
        .thenApply(result -> Published.of(result, queue, tenant));
  }

  MessageSender sender() {
    return sender;
  }

  @Override
  public List<Published> publishAll(List<Message> messages) {
    return Published.awaitAll(
        instrumentation.send(Message.checked(messages, codec), this::sendUninstrumented));
  }

  /**
   * Blocks until every message has succeeded or failed. By then, continuations attached to the
   * stages have run too, unless they run on threads of their own. Does not wait if called from such
   * a continuation, because it runs on the thread that delivers the answers.
   */
  public void flush() {
    sender.flush();
  }

  /**
   * Flushes and closes the producer. Like {@link #flush}, it does not wait if called from a
   * continuation. Messages sent after this call fail. Idempotent.
   */
  @Override
  public void close() {
    sender.close();
    flush();
    warnings.flush();
  }
}
