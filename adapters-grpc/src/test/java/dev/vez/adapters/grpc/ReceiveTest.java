package dev.vez.adapters.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.SubscribeRequest.AtEnd;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.ReceiveResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls that wait for messages, from a client of another server in this process. */
class ReceiveTest {

  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  private final TestServer server = new TestServer();
  private final Channel channel =
      server.server.channelFor(
          Attributes.newBuilder()
              .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ADDRESS)
              .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ADDRESS)
              .build());

  @AfterEach
  void close() {
    server.close();
  }

  private Future<ReceiveResponse> receive(int waitMillis) {
    return ClientCalls.futureUnaryCall(
        channel.newCall(VezServiceGrpc.getReceiveMethod(), CallOptions.DEFAULT),
        ReceiveRequest.newBuilder()
            .setQueue("orders")
            .setMaxMessages(3)
            .setWaitMs(waitMillis)
            .setClientTimeMs(1_000_000)
            .build());
  }

  @Test
  void shouldEndWithTheFirstMessages() throws Exception {
    Future<ReceiveResponse> response = receive(20_000);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    assertThat(subscription.request).isEqualTo(new SubscribeRequest("orders", 3, 0, AtEnd.KEEP));
    subscription.sink.deliver(Deliveries.delivery(1));
    subscription.sink.deliver(Deliveries.delivery(2));
    assertThat(response.isDone()).isFalse();
    subscription.sink.flush();

    assertThat(response.get().getDeliveriesList())
        .extracting(each -> each.getMessage().getId())
        .containsExactly(Deliveries.id(1).toString(), Deliveries.id(2).toString());
    assertThat(subscription.sent()).containsExactly(Deliveries.lease(1), Deliveries.lease(2));
    assertThat(subscription.started).isEqualTo(Deliveries.lease(2));
    Eventually.until("the subscription is closed", () -> subscription.timesClosed() == 1);
    assertThat(subscription.timesDisconnected()).isZero();
  }

  @Test
  void shouldKeepWaitingInsteadOfReturningAnExpiredLease() throws Exception {
    Future<ReceiveResponse> response = receive(20_000);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);

    subscription.deliver(Deliveries.delivery(1, Bytes.EMPTY, 0));
    assertThat(Eventually.next(subscription.dropped)).isEqualTo(Deliveries.lease(1));
    subscription.deliver(Deliveries.delivery(2));

    assertThat(response.get().getDeliveriesList())
        .extracting(each -> each.getClientDeadlineMs())
        .containsExactly(1_000_000 + Deliveries.LEASE_MILLIS);
  }

  @Test
  void shouldReturnNothingAtTheEndOfTheWait() throws Exception {
    Future<ReceiveResponse> response = receive(5_000);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    server.time.advanceMillis(4_900);
    assertThat(response.isDone()).isFalse();

    server.time.advanceMillis(500);

    assertThat(response.get()).isEqualTo(ReceiveResponse.getDefaultInstance());
    Eventually.until("the subscription is closed", () -> subscription.timesClosed() == 1);
  }

  @Test
  void shouldReturnAtOnceFromAnEmptyQueueUnlessTheClientWaits() throws Exception {
    server.messaging.onSubscribe =
        subscription -> {
          subscription.foundNothing = true;
          return CompletableFuture.completedFuture(Result.accepted(subscription));
        };
    Future<ReceiveResponse> waiting = receive(5_000);

    FakeSubscription ofWaiting = Eventually.next(server.messaging.subscriptions);

    // The server's clock stands still, so no timeout can end the call.
    assertThat(receive(0).get(Eventually.PATIENCE_MILLIS, TimeUnit.MILLISECONDS))
        .isEqualTo(ReceiveResponse.getDefaultInstance());

    ofWaiting.sink.deliver(Deliveries.delivery(1));
    ofWaiting.sink.flush();
    assertThat(waiting.get().getDeliveriesList()).hasSize(1);
  }

  @Test
  void shouldWaitForPendingMessagesEvenIfTheClientDoesNotWait() throws Exception {
    Future<ReceiveResponse> response = receive(0);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);

    subscription.sink.deliver(Deliveries.delivery(1));
    subscription.sink.flush();

    assertThat(response.get().getDeliveriesList()).hasSize(1);
  }

  @Test
  void shouldSendNothingToAClientThatHasCancelled() throws Exception {
    Future<ReceiveResponse> response = receive(20_000);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);

    response.cancel(true);

    Eventually.until("the subscription is closed", () -> subscription.timesClosed() == 1);
    assertThat(subscription.sent()).isEmpty();
  }

  @Test
  void shouldEndAtOnceWhenTheServerDrains() throws Exception {
    Future<ReceiveResponse> response = receive(20_000);
    FakeSubscription _ = Eventually.next(server.messaging.subscriptions);

    assertThat(server.server.drain(Eventually.PATIENCE_MILLIS, () -> {})).isTrue();

    assertThatThrownBy(response::get)
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageStartingWith("UNAVAILABLE");
  }
}
