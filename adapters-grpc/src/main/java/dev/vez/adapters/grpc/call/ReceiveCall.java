package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.NotUnderstood;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.domain.id.LeaseId;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.SubscribeRequest.AtEnd;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.runtime.Clock;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.ReceiveResponse;
import io.grpc.ServerCall;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * A unary call that waits for messages (long polling): a subscription that ends with its first
 * response. The client keeps the leases of the returned messages. All other messages return to the
 * queue.
 */
public final class ReceiveCall extends DeliveryStream<ReceiveRequest, ReceiveResponse> {

  private static final int MESSAGES_MAX = 256;
  private static final int WAIT_MILLIS_MAX = 20_000;

  /**
   * A busy engine cannot report an empty queue immediately. This is long enough for pending
   * messages to arrive here, with their leases written to the log and to disk.
   */
  private static final int WAIT_MILLIS_MIN = 250;

  private final long startNanos;
  private volatile long waitNanos = Long.MAX_VALUE;

  /** Only used by the transport's thread. */
  private boolean hasRequest;

  /** Only used in run(), by one thread at a time. */
  private boolean isSent;

  public ReceiveCall(
      ServerCall<ParsedRequest<ReceiveRequest>, ReceiveResponse> call,
      Messaging messaging,
      OpenCallRegistry calls,
      Clock clock) {
    super(call, messaging, new ConcurrentLinkedQueue<>(), calls, clock);
    this.startNanos = calls.nowNanos();
  }

  @Override
  public void onMessage(ParsedRequest<ReceiveRequest> message) {
    hasRequest = true;
    switch (message) {
      case Understood<ReceiveRequest>(var request, _, _, _) -> {
        if (!isEnding()) {
          receive(request);
        }
      }
      case NotUnderstood<ReceiveRequest>(var failure) -> endHere(failure);
    }
  }

  private void receive(ReceiveRequest request) {
    recordClientTime(request.getClientTimeMs());
    int messages = Math.max(1, request.getMaxMessages());
    if (Integer.compareUnsigned(request.getMaxMessages(), MESSAGES_MAX) > 0) {
      endHere(new InvalidArgument("max_messages", "must be at most " + MESSAGES_MAX));
    } else if (Integer.compareUnsigned(request.getWaitMs(), WAIT_MILLIS_MAX) > 0) {
      endHere(new InvalidArgument("wait_ms", "must be at most " + WAIT_MILLIS_MAX));
    } else {
      waitNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(WAIT_MILLIS_MIN, request.getWaitMs()));
      subscribe(
          new SubscribeRequest(request.getQueue(), messages, /* maxInFlight= */ 0, AtEnd.KEEP),
          attached -> {
            if (request.getWaitMs() == 0 && attached.foundNothing()) {
              finish();
            }
          });
    }
  }

  @Override
  public void onHalfClose() {
    if (!hasRequest) {
      endHere(CallFailure.noRequest());
    }
  }

  @Override
  public void endIfOverdue(long nowNanos) {
    if (nowNanos - startNanos >= waitNanos) {
      finish();
    }
  }

  private void finish() {
    end(new Ending.Finished(CallFailure.none()));
  }

  @Override
  public boolean needsFirstLease() {
    return true;
  }

  @Override
  boolean isAnswered() {
    return isSent;
  }

  /** Sends the response if there are messages, or if the wait is over. */
  @Override
  void send(Subscription current) {
    if (isSent) {
      return;
    }
    ReceiveResponse.Builder response = ReceiveResponse.newBuilder();
    LeaseId last = null;
    long nowNanos = clock.monotonicNanos();
    for (Waiting next = nextDelivery(current, Integer.MAX_VALUE, nowNanos);
        next != null;
        next = nextDelivery(current, Integer.MAX_VALUE, nowNanos)) {
      response.addDeliveries(encode(next, nowNanos));
      last = next.delivery().lease();
    }
    if (last != null || isFinished()) {
      isSent = true;
      call.sendMessage(response.build());
      if (last != null) {
        current.started(last); // A client without a stream prefetches nothing.
        current.sent(last, response.getDeliveriesCount());
      }
      finish();
    }
  }
}
