package dev.vez.client;

import dev.vez.client.internal.Arguments;
import java.time.Duration;

/**
 * Options of a {@link Producer}.
 *
 * <p>Immutable. Start with {@link #DEFAULT}.
 */
public final class ProducerOptions {

  /** A timeout of 30 seconds; safe retries; 8 requests in flight; 16,384 messages unanswered. */
  public static final ProducerOptions DEFAULT =
      new ProducerOptions(Duration.ofSeconds(30), true, 8, 16_384);

  private final Duration timeout;
  private final boolean isIdempotent;
  private final int requestsInFlight;
  private final int unansweredMessages;

  private ProducerOptions(
      Duration timeout, boolean isIdempotent, int requestsInFlight, int unansweredMessages) {
    Arguments.positive("timeout", timeout);
    if (requestsInFlight < 1 || unansweredMessages < 1) {
      throw new IllegalArgumentException(
          "requestsInFlight and unansweredMessages must be at least 1, but are %d and %d"
              .formatted(requestsInFlight, unansweredMessages));
    }
    this.timeout = timeout;
    this.isIdempotent = isIdempotent;
    this.requestsInFlight = requestsInFlight;
    this.unansweredMessages = unansweredMessages;
  }

  /**
   * How long the producer tries to deliver a message, before it fails the message. This includes
   * waiting for room, connecting, retries and waiting for the answer.
   */
  public Duration timeout() {
    return timeout;
  }

  /**
   * Whether the producer uses safe retries: it sends a message again if the outcome is unknown, for
   * at most an hour, and the broker accepts the message only once.
   */
  public boolean isIdempotent() {
    return isIdempotent;
  }

  /**
   * Maximum number of requests of a queue that are sent and not answered, 1 or greater. Messages
   * that arrive meanwhile go out together. With 1, a message that is sent again never ends up
   * behind one that was passed to the producer later.
   */
  public int requestsInFlight() {
    return requestsInFlight;
  }

  /**
   * Maximum number of messages passed to the producer and not answered, 1 or greater. {@link
   * Producer#send} blocks while there are as many, or 32 MiB of them.
   */
  public int unansweredMessages() {
    return unansweredMessages;
  }

  /** Returns a copy with the given timeout. */
  public ProducerOptions withTimeout(Duration duration) {
    return new ProducerOptions(duration, isIdempotent, requestsInFlight, unansweredMessages);
  }

  /** Returns a copy with or without safe retries. */
  public ProducerOptions withIdempotency(boolean isOn) {
    return new ProducerOptions(timeout, isOn, requestsInFlight, unansweredMessages);
  }

  /** Returns a copy with the given number of requests in flight. */
  public ProducerOptions withRequestsInFlight(int requests) {
    return new ProducerOptions(timeout, isIdempotent, requests, unansweredMessages);
  }

  /** Returns a copy with the given limit on unanswered messages. */
  public ProducerOptions withUnansweredMessages(int messages) {
    return new ProducerOptions(timeout, isIdempotent, requestsInFlight, messages);
  }
}
