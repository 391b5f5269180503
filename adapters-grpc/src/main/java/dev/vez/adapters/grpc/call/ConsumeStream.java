package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.NotUnderstood;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.codec.WireTypes;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.domain.id.LeaseId;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.SubscribeRequest.AtEnd;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.runtime.Clock;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import io.grpc.ServerCall;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * A consume stream. The window is the consumer's credit and is replenished as messages are sent, so
 * it bounds the number of messages buffered for the transport.
 */
public final class ConsumeStream extends DeliveryStream<ConsumeRequest, ConsumeResponse> {

  private final int window;
  private final DeliveredLeases leases;

  /** Only used by the transport's thread. */
  private boolean hasRequest;

  /**
   * @param window maximum number of waiting messages
   * @param leases records all deliveries that are sent
   */
  public ConsumeStream(
      ServerCall<ParsedRequest<ConsumeRequest>, ConsumeResponse> call,
      Messaging messaging,
      int window,
      DeliveredLeases leases,
      OpenCallRegistry calls,
      Clock clock) {
    super(call, messaging, new ArrayBlockingQueue<>(window), calls, clock);
    this.window = window;
    this.leases = leases;
  }

  @Override
  public void onMessage(ParsedRequest<ConsumeRequest> message) {
    switch (message) {
      case Understood<ConsumeRequest>(var request, _, _, _) -> consume(request.getQueue());
      case NotUnderstood<ConsumeRequest>(var failure) -> endHere(failure);
    }
  }

  private void consume(String queue) {
    hasRequest = true;
    if (!isEnding()) {
      subscribe(
          new SubscribeRequest(queue, window, SubscribeRequest.LIMIT_OF_QUEUE, AtEnd.KEEP),
          _ -> {});
    }
  }

  @Override
  public void onHalfClose() {
    if (!hasRequest) {
      endHere(CallFailure.noRequest());
    }
  }

  /** The stream's single request is answered with deliveries. */
  @Override
  boolean isAnswered() {
    return true;
  }

  @Override
  void send(Subscription current) {
    LeaseId last = null;
    int count = 0;
    try {
      while (!isEnding() && call.isReady()) {
        Waiting next = nextDelivery(current, Integer.MAX_VALUE, clock.monotonicNanos());
        if (next == null) {
          break;
        }
        leases.add(
            CallOrigin.of(call).connection(),
            next.delivery().message().id(),
            next.delivery().lease());
        call.sendMessage(WireTypes.delivered(next.delivery()));
        last = next.delivery().lease();
        count++;
      }
    } finally {
      if (last != null) {
        current.sent(last, count);
        current.grant(count);
      }
    }
  }
}
