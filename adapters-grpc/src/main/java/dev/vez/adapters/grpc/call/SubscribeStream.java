package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.LeaseToken;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.NotUnderstood;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.codec.SettleCodec;
import dev.vez.adapters.grpc.codec.WireTypes;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.WorkerInfo;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * One subscription. Passes credit and settlements to the engine as they arrive, and sends
 * deliveries and answers to the client as fast as the transport accepts them. The engine limits the
 * number of deliveries that wait for the transport.
 */
public final class SubscribeStream extends DeliveryStream<SubscribeRequest, SubscribeResponse> {

  /** Maximum size of the deliveries in a response, unless there is only one. */
  private static final int RESPONSE_BYTES_MAX = 64 << 10;

  /** Maximum number of deliveries in a response. */
  private static final int RESPONSE_DELIVERIES = 256;

  private final UnansweredRequests<SettleCodec.Outline, Settled> settling =
      new UnansweredRequests<>(this);
  private final int maxPublishBytes;

  /** Stop notices that wait for the transport, or for their deliveries. At most one per lease. */
  private final NavigableSet<LeasedMessage> stops =
      new ConcurrentSkipListSet<>(Comparator.comparing(LeasedMessage::lease));

  /** The lease of the last delivery that was sent. Only used by {@link #send}. */
  private LeaseId lastSent = LeaseId.NONE;

  /** Only used by the transport's thread. */
  private @Nullable String queue;

  private volatile WorkerInfo worker = WorkerInfo.getDefaultInstance();

  public SubscribeStream(
      ServerCall<ParsedRequest<SubscribeRequest>, SubscribeResponse> call,
      Messaging messaging,
      int maxPublishBytes,
      OpenCallRegistry calls,
      Clock clock) {
    super(call, messaging, new ConcurrentLinkedQueue<>(), calls, clock);
    this.maxPublishBytes = maxPublishBytes;
  }

  /** Sent before any delivery, so that workers know how much an ack can publish. */
  @Override
  Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(PublishStream.MAX_MESSAGE_BYTES, Integer.toString(maxPublishBytes));
    return headers;
  }

  @Override
  public void onMessage(ParsedRequest<SubscribeRequest> message) {
    switch (message) {
      case Understood<SubscribeRequest> arrived -> {
        if (!isEnding()) {
          take(arrived);
        }
      }
      case NotUnderstood<SubscribeRequest>(var failure) -> endHere(failure);
    }
  }

  @Override
  public void onHalfClose() {
    if (queue == null) {
      endHere(CallFailure.noRequest());
    } else {
      end(new Ending.Finished(CallFailure.none()));
    }
  }

  private void take(Understood<SubscribeRequest> arrived) {
    SubscribeRequest request = arrived.request();
    recordClientTime(request.getClientTimeMs());
    String opened = queue;
    if (request.hasOpen() != (opened == null)) {
      endHere(
          new InvalidArgument(
              "open",
              opened == null
                  ? "the first request must open the subscription"
                  : "the subscription is already open"));
    } else if (opened == null) {
      open(request.getOpen(), arrived);
    } else {
      goOn(opened, arrived);
    }
  }

  /** Opens the subscription. No further request is read until it is open. */
  private void open(SubscribeOpen open, Understood<SubscribeRequest> arrived) {
    queue = open.getQueue();
    worker = open.getWorker();
    subscribe(
        new dev.vez.ports.delivery.SubscribeRequest(
            open.getQueue(),
            WireTypes.count(arrived.request().getCredit()),
            /* maxInFlight= */ 0,
            dev.vez.ports.delivery.SubscribeRequest.AtEnd.RELEASE),
        opened -> {
          takeAbandonedHandlers(opened, arrived.request());
          settleIfAsked(opened, open.getQueue(), arrived);
        });
  }

  @Override
  WorkerInfo worker() {
    return worker;
  }

  private void goOn(String opened, Understood<SubscribeRequest> arrived) {
    SubscribeRequest request = arrived.request();
    Subscription current = subscription();
    if (current == null) {
      endUnexpectedly(new IllegalStateException("The subscription is not open yet"));
      return;
    }
    LeasedMessage started = LeaseToken.parse(request.getStarted());
    if (started != null) {
      current.started(started.lease());
    }
    takeAbandonedHandlers(current, request);
    settleIfAsked(current, opened, arrived);
    // Grant credit last, because it wakes the group's thread immediately. One log entry can then
    // settle messages and lease the next ones.
    if (request.getCredit() != 0) {
      current.grant(WireTypes.count(request.getCredit()));
    }
  }

  private static void takeAbandonedHandlers(Subscription current, SubscribeRequest request) {
    if (request.hasAbandonedHandlers()) {
      current.setAbandonedHandlers(
          Math.clamp(Integer.toUnsignedLong(request.getAbandonedHandlers()), 0, Integer.MAX_VALUE));
    }
  }

  private void settleIfAsked(
      Subscription current, String opened, Understood<SubscribeRequest> arrived) {
    if (!arrived.request().hasSettle()) {
      readNext();
      return;
    }
    SettleRequest settle = arrived.request().getSettle();
    settling.execute(
        settling.add(SettleCodec.Outline.of(settle), arrived),
        () ->
            Result.flatten(
                SettleCodec.input(opened, settle, arrived.encoded(), /* isFromStream= */ true)
                    .map(current::settle)));
  }

  @Override
  public void stop(LeasedMessage job) {
    stops.add(job);
    flush();
  }

  @Override
  boolean isAnswered() {
    return settling.isEmpty();
  }

  @Override
  void onClosed(Ending why) {
    settling.close();
    super.onClosed(why);
  }

  @Override
  void send(Subscription current) {
    while (call.isReady()) {
      SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
      boolean isMore = true;
      while (isMore) {
        isMore =
            settling.answerNext(
                (outline, result) -> response.addSettled(SettleCodec.response(outline, result)));
      }
      addStops(response);
      LeaseId last = isEnding() ? null : addDeliveries(current, response);
      if (hasOnlyDeliveries(response) && last == null) {
        return;
      }
      call.sendMessage(response.build());
      if (last != null) {
        lastSent = last;
        current.sent(last, response.getDeliveriesCount());
      }
    }
  }

  /** A notice must not overtake its delivery, because clients ignore unknown leases. */
  private void addStops(SubscribeResponse.Builder response) {
    while (response.getStoppedCount() < RESPONSE_DELIVERIES
        && !stops.isEmpty()
        && stops.first().lease().compareTo(lastSent) <= 0) {
      LeasedMessage job = stops.removeFirst();
      response.addStopped(LeaseToken.of(job.id(), job.lease()));
    }
  }

  private static boolean hasOnlyDeliveries(SubscribeResponse.Builder response) {
    return response.getSettledCount() == 0 && response.getStoppedCount() == 0;
  }

  /**
   * Adds waiting deliveries to the response. Returns the lease of the last one, or null if none was
   * added.
   */
  private @Nullable LeaseId addDeliveries(
      Subscription current, SubscribeResponse.Builder response) {
    LeaseId last = null;
    // The largest messages leave no room for answers to settlements.
    int bytesLeft = hasOnlyDeliveries(response) ? Integer.MAX_VALUE : RESPONSE_BYTES_MAX;
    long nowNanos = clock.monotonicNanos();
    while (response.getDeliveriesCount() < RESPONSE_DELIVERIES) {
      Waiting next = nextDelivery(current, bytesLeft, nowNanos);
      if (next == null) {
        break;
      }
      response.addDeliveries(encode(next, nowNanos));
      bytesLeft = Math.min(bytesLeft, RESPONSE_BYTES_MAX) - next.delivery().bytes();
      last = next.delivery().lease();
    }
    return last;
  }
}
