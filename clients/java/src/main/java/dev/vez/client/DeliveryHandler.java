package dev.vez.client;

/** Processes the messages of a consumer created with {@link VezClient#subscribe}. */
@FunctionalInterface
public interface DeliveryHandler {

  /**
   * Processes one message. Called on threads of the consumer; may block. With a concurrency of 1,
   * messages come in order of delivery.
   *
   * <p>With automatic settling, the consumer acks the message when this method returns. If the
   * method throws, the consumer nacks the message with the text of the exception. It does neither
   * if the handler has already settled the message. So the work must be finished when the method
   * returns. To finish it on another thread, use {@link SubscribeOptions.Settling#BY_HANDLER}.
   */
  void handle(Delivery delivery) throws Exception;
}
