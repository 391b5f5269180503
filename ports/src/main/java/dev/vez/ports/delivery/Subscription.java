package dev.vez.ports.delivery;

import dev.vez.domain.id.LeaseId;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The engine's side of a subscription. The consumer grants credit, and can settle messages over the
 * same connection. Thread-safe, never blocks.
 */
public interface Subscription {

  /**
   * Whether the queue certainly had no message for the consumer when it was attached. If not,
   * deliveries may follow at once.
   */
  boolean foundNothing();

  /** Adds credit for more messages, 1 or greater. */
  void grant(long messages);

  /**
   * Reports that the transport has sent deliveries.
   *
   * @param last lease of the last delivery
   * @param count number of deliveries since the previous call, 1 or greater
   */
  void sent(LeaseId last, int count);

  /**
   * Reports that the transport has dropped a delivery, because its lease expired before it could be
   * sent. The consumer gets its credit back, and the message returns to its queue without a failed
   * attempt.
   */
  void dropped(LeaseId lease);

  /** Reports that the transport has room again, after {@link DeliverySink#hasRoom} was false. */
  void ready();

  /**
   * Reports that handlers have started with messages. If no call is made, the engine assumes that
   * the consumer works on the oldest of its messages.
   *
   * @param last lease of the message that was started last; messages are started in the order of
   *     delivery
   */
  void started(LeaseId last);

  /** Reports how many abandoned handlers of the consumer are still running, 0 or greater. */
  void setAbandonedHandlers(int count);

  /**
   * Settles messages.
   *
   * @return one result for each settlement, in order; or a rejection if the reason applies to the
   *     whole request. Never completes exceptionally.
   */
  CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input);

  /**
   * Ends the subscription because the consumer has ended it. Messages that were not sent return to
   * their old positions immediately. {@link SubscribeRequest.AtEnd} determines what happens to the
   * others. Idempotent.
   */
  void close();

  /**
   * Ends the subscription because the connection to the consumer broke, or because this node has
   * ended it. Unlike after {@link #close}, the consumer keeps the messages that handlers had
   * started until their leases end, and for at least a few seconds, so that it can reconnect and
   * extend their leases. Otherwise, this counts as a failed attempt. Idempotent.
   */
  void disconnected();
}
