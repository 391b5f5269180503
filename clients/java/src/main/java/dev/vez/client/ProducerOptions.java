package dev.vez.client;

import java.time.Duration;

/**
 * Options of a {@link Producer}.
 *
 * @param timeout how long the producer tries to deliver a message, before it fails the message.
 *     This includes waiting for room, connecting, retries and waiting for the answer
 * @param isIdempotent whether the producer uses safe retries: it sends a message again if the
 *     outcome is unknown, for at most an hour, and the broker accepts the message only once
 * @param batchesInFlight maximum number of batches of a queue that are sent and not answered, 1 or
 *     greater. Messages that arrive meanwhile go out together. With 1, a message that is sent again
 *     never ends up behind one that was passed to the producer later.
 * @param unansweredMessages maximum number of messages passed to the producer and not answered, 1
 *     or greater. {@link Producer#send} blocks while there are as many, or 32 MiB of them.
 */
public record ProducerOptions(
    Duration timeout, boolean isIdempotent, int batchesInFlight, int unansweredMessages) {

  /** A timeout of 30 seconds; safe retries; 8 batches in flight; 16,384 messages unanswered. */
  public static final ProducerOptions DEFAULT =
      new ProducerOptions(Duration.ofSeconds(30), true, 8, 16_384);

  public ProducerOptions {
    Arguments.positive("timeout", timeout);
    if (batchesInFlight < 1 || unansweredMessages < 1) {
      throw new IllegalArgumentException(
          "batchesInFlight and unansweredMessages must be at least 1, but are %d and %d"
              .formatted(batchesInFlight, unansweredMessages));
    }
  }

  /** Returns a copy with the given timeout. */
  public ProducerOptions withTimeout(Duration duration) {
    return new ProducerOptions(duration, isIdempotent, batchesInFlight, unansweredMessages);
  }

  /** Returns a copy with or without safe retries. */
  public ProducerOptions withIdempotency(boolean isOn) {
    return new ProducerOptions(timeout, isOn, batchesInFlight, unansweredMessages);
  }

  /** Returns a copy with the given number of batches in flight. */
  public ProducerOptions withBatchesInFlight(int batches) {
    return new ProducerOptions(timeout, isIdempotent, batches, unansweredMessages);
  }

  /** Returns a copy with the given limit on unanswered messages. */
  public ProducerOptions withUnanswered(int messages) {
    return new ProducerOptions(timeout, isIdempotent, batchesInFlight, messages);
  }
}
