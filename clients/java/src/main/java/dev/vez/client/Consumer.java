package dev.vez.client;

import java.util.concurrent.CompletionStage;

/** A running consumer of one queue. */
public interface Consumer extends AutoCloseable {

  /**
   * Completes when the consumer has ended: normally after {@link #close}, otherwise exceptionally
   * with the broker's {@link VezException} or with the exception of the handler.
   */
  CompletionStage<Void> ended();

  /**
   * Ends the consumer. Idempotent.
   *
   * <p>A consumer of {@link VezClient#consume} does not wait for running handlers. Messages already
   * received stay leased until they are settled or their leases expire.
   *
   * <p>A consumer of {@link VezClient#subscribe} ends as its {@link SubscribeOptions} define.
   */
  @Override
  void close();
}
