package dev.vez.systemtests.harness;

import java.util.concurrent.CompletionStage;

/**
 * Processes the messages of a consumer created with {@link TestClient#consume(String, int,
 * MessageHandler)}.
 */
@FunctionalInterface
public interface MessageHandler {

  /**
   * Processes one message. The consumer calls this method for one message at a time, in order of
   * delivery. The method may block, which delays only this consumer.
   *
   * <p>The handler must ack or nack the message itself. When the returned stage completes, the
   * consumer accepts one more message. If the stage fails, or this method throws, the consumer ends
   * with that exception.
   */
  CompletionStage<?> handle(ReceivedMessage message);
}
