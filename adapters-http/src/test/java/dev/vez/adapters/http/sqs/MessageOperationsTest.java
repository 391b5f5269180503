package dev.vez.adapters.http.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** SQS clients cannot see the remaining lease time, so the adapter checks it before delivery. */
final class MessageOperationsTest {

  private static final long VISIBILITY_MILLIS = 600_000;

  private final List<SettleRequest> settled = new ArrayList<>();
  private SettleStatus status = SettleStatus.SETTLE_STATUS_SETTLED;

  @Test
  void shouldReturnAFreshDeliveryWithoutAnExtension() throws IOException {
    assertThat(hide(VISIBILITY_MILLIS, -1)).hasSize(1);
    assertThat(settled).isEmpty();
  }

  @Test
  void shouldRestartTheVisibilityTimeoutOfADelayedDelivery() throws IOException {
    assertThat(hide(4, -1)).hasSize(1);
    assertThat(settled.getFirst().getExtends(0).getDurationMs()).isEqualTo(VISIBILITY_MILLIS);
  }

  @Test
  void shouldNotReturnAMessageWhoseLeaseIsLost() throws IOException {
    status = SettleStatus.SETTLE_STATUS_LEASE_LOST;

    assertThat(hide(4, -1)).isEmpty();
    assertThat(hide(VISIBILITY_MILLIS, 60)).isEmpty();
    assertThat(settled).map(SettleRequest::getReleasesCount).containsExactly(0, 1, 0, 1);
  }

  private List<Delivery> hide(long leftMillis, int requestedSeconds) throws IOException {
    String name = InProcessServerBuilder.generateName();
    Server broker =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(
                new VezServiceGrpc.VezServiceImplBase() {
                  @Override
                  public void settleMessages(
                      SettleRequest request, StreamObserver<SettleResponse> client) {
                    settled.add(request);
                    client.onNext(SettleResponse.newBuilder().addResults(status).build());
                    client.onCompleted();
                  }
                })
            .build()
            .start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    try {
      Delivery delivery =
          Delivery.newBuilder()
              .setVisibilityTimeoutMs(VISIBILITY_MILLIS)
              .setClientDeadlineMs(System.currentTimeMillis() + leftMillis)
              .build();
      return new MessageOperations(
              channel,
              _ -> {
                throw new AssertionError("The attributes of the queue are not needed");
              })
          .hide("orders", List.of(delivery), requestedSeconds);
    } finally {
      channel.shutdown();
      broker.shutdown();
    }
  }
}
