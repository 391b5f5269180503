package dev.vez.client;

import java.util.concurrent.CompletionStage;

/** The running worker of one queue; see {@link VezClient#consume}. */
public interface Consumer extends AutoCloseable {

  /**
   * Completes when the consumer has ended. Fails with a {@link VezException} if the broker has
   * rejected it, for example because the API key was revoked, or if too many of its handlers hang;
   * see {@link VezClient#health}.
   */
  CompletionStage<Void> ended();

  /**
   * Starts no more jobs, and waits for the running ones. After {@link
   * ConsumeOptions#shutdownTimeout}, they get the stop signal and 5 more seconds. Unfinished
   * messages return to the queue without a failed attempt. Idempotent. In a handler or hook of this
   * consumer, it returns without waiting.
   */
  @Override
  void close();
}
