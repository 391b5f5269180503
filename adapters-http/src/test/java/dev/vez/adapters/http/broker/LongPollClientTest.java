package dev.vez.adapters.http.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.ReceiveResponse;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
final class LongPollClientTest {

  private static final ReceiveResponse MESSAGES =
      ReceiveResponse.newBuilder().addDeliveries(Delivery.getDefaultInstance()).build();

  private final CompletableFuture<SettleRequest> settled = new CompletableFuture<>();
  private final List<ReceiveResponse> sent = new ArrayList<>();
  private IntConsumer memory = _ -> {};

  /** Jetty may wake up a connection late, after all input has been read. */
  @Test
  void shouldKeepWaitingIfThereIsNoInput() throws IOException {
    ByteArrayEndPoint connection = new ByteArrayEndPoint();

    receive(connection, () -> assertThat(connection.getFillInterest().fillable()).isTrue());

    assertThat(sent).containsExactly(MESSAGES);
  }

  /** Jetty may also be late to report a disconnect. */
  @Test
  void shouldReturnMessagesIfTheClientHasDisconnected() {
    ByteArrayEndPoint connection =
        new ByteArrayEndPoint() {
          @Override
          public boolean tryFillInterested(Callback callback) {
            return true;
          }
        };

    assertThatThrownBy(() -> receive(connection, connection::addInputEOF))
        .isInstanceOf(EofException.class);

    assertThat(sent).isEmpty();
    assertThat(settled.join().getReleasesCount()).isEqualTo(1);
  }

  @Test
  void shouldReturnMessagesForWhichThereIsNoMemory() {
    memory =
        _ -> {
          throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
        };

    assertThatThrownBy(() -> receive(new ByteArrayEndPoint(), () -> {}))
        .isInstanceOf(StatusRuntimeException.class);

    assertThat(sent).isEmpty();
    assertThat(settled.join().getReleasesCount()).isEqualTo(1);
  }

  /**
   * Waits for messages.
   *
   * @param meanwhile runs before the broker answers
   */
  private void receive(ByteArrayEndPoint connection, Runnable meanwhile) throws IOException {
    Server broker =
        InProcessServerBuilder.forName("broker")
            .directExecutor()
            .addService(
                new VezServiceGrpc.VezServiceImplBase() {
                  @Override
                  public void receive(
                      ReceiveRequest request, StreamObserver<ReceiveResponse> client) {
                    meanwhile.run();
                    client.onNext(MESSAGES);
                    client.onCompleted();
                  }

                  @Override
                  public void settleMessages(
                      SettleRequest request, StreamObserver<SettleResponse> client) {
                    settled.complete(request);
                    client.onCompleted();
                  }
                })
            .build()
            .start();
    ManagedChannel channel = InProcessChannelBuilder.forName("broker").directExecutor().build();
    try {
      new LongPollClient(connection, memory)
          .receive(channel, ReceiveRequest.getDefaultInstance(), sent::add);
    } finally {
      channel.shutdown();
      broker.shutdown();
    }
  }
}
