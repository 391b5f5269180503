package dev.vez.adapters.grpc.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.TestServer;
import dev.vez.adapters.grpc.server.NodeServer;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.NodeTls;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.peers.TestNodeTls;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Joins, votes, log entries and snapshots all travel in these lanes, with both libraries. */
@Timeout(60)
class VersionHandshakeTest {

  private final AtomicInteger received = new AtomicInteger();
  private final TestServer broker = new TestServer();
  private final NodeServer node =
      broker.openToNodes(
          0,
          (_, request) -> {
            received.incrementAndGet();
            return CompletableFuture.completedFuture(request);
          });

  @AfterEach
  void stop() {
    node.close();
    broker.close();
  }

  @ParameterizedTest
  @EnumSource
  void shouldRejectANodeWithoutACommonMachineVersion(Lane lane) {
    assertThat(ask(new ProgramVersion("vez 2.0.0", 3, 3), node.port(), lane))
        .isInstanceOfSatisfying(
            PeerResponse.Incompatible.class,
            it ->
                assertThat(it.why())
                    .contains(
                        "the node at 127.0.0.1:"
                            + node.port()
                            + " runs vez 1.0.0 [machine versions 1 to 2]",
                        "this node runs vez 2.0.0 [machine version 3]",
                        "a machine version in common"));
    assertThat(received).hasValue(0);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 2", "1, 3", "2, 3"})
  void shouldAcceptAReleaseWithACommonMachineVersion(int oldest, int newest) {
    assertThat(ask(new ProgramVersion("vez 1.0.1", oldest, newest), node.port(), Lane.ENTRIES))
        .isInstanceOf(PeerResponse.Answered.class);
  }

  @Test
  void shouldRejectAnOlderNodeThatSendsWithoutAHandshake() {
    NodeTls tls = TestNodeTls.of(2);
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                "127.0.0.1:" + node.port(),
                TlsChannelCredentials.newBuilder()
                    .keyManager(tls.keys())
                    .trustManager(tls.nodes())
                    .build())
            .build();
    try {
      CompletableFuture<Status> ended = new CompletableFuture<>();
      ClientCall<PeerFrame, PeerFrame> call =
          channel.newCall(PeerFrame.method(Lane.ENTRIES), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              ended.complete(status);
            }
          },
          new Metadata());
      call.request(2);
      call.sendMessage(new PeerFrame(1, PeerFrame.Kind.REQUEST, Bytes.EMPTY));
      call.halfClose();

      assertThat(ended.join().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
      assertThat(ended.join().getDescription())
          .contains("node 2 runs an older version", "vez 1.0.0");
      assertThat(received).hasValue(0);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void shouldSendNothingToAnOlderNodeThatAcceptsEveryone() throws IOException {
    CompletableFuture<Integer> requestsUntilCancelled = new CompletableFuture<>();
    ServerCallHandler<PeerFrame, PeerFrame> acceptAll =
        (call, _) -> {
          call.sendHeaders(new Metadata());
          call.request(1);
          return new ServerCall.Listener<>() {
            @Override
            public void onMessage(PeerFrame request) {
              received.incrementAndGet();
              call.sendMessage(
                  new PeerFrame(request.number(), PeerFrame.Kind.RESPONSE, Bytes.EMPTY));
            }

            @Override
            public void onCancel() {
              requestsUntilCancelled.complete(received.get());
            }
          };
        };
    NodeTls tls = TestNodeTls.of(1);
    Server older =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                TlsServerCredentials.newBuilder().keyManager(tls.keys()).build())
            .directExecutor()
            .addService(
                ServerServiceDefinition.builder(PeerFrame.SERVICE)
                    .addMethod(PeerFrame.method(Lane.ENGINE), acceptAll)
                    .build())
            .build()
            .start();
    try {
      assertThat(ask(TestServer.VERSION, older.getPort(), Lane.ENGINE))
          .isInstanceOfSatisfying(
              PeerResponse.Incompatible.class,
              it ->
                  assertThat(it.why())
                      .contains("runs an older version", "this node runs vez 1.0.0"));
      assertThat(requestsUntilCancelled.join()).isZero();
    } finally {
      older.shutdownNow();
    }
  }

  private static PeerResponse ask(ProgramVersion caller, int port, Lane lane) {
    try (GrpcPeerTransport peers = new GrpcPeerTransport(TestNodeTls.of(2), caller)) {
      return peers.ask("127.0.0.1:" + port, lane, Bytes.EMPTY, 30_000).toCompletableFuture().join();
    }
  }
}
