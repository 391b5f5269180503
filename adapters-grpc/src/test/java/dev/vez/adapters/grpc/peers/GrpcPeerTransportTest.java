package dev.vez.adapters.grpc.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.TestServer;
import dev.vez.adapters.grpc.server.NodeServer;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.peers.PeerTransportContract;
import dev.vez.ports.peers.ReservedPorts;
import dev.vez.ports.peers.TestNodeTls;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GrpcPeerTransportTest extends PeerTransportContract {

  private final PeerTransport peers = new GrpcPeerTransport(TestNodeTls.of(2), TestServer.VERSION);
  private final VersionHandshake handshake = new VersionHandshake(TestServer.VERSION);
  private final TestServer broker = new TestServer();
  private final Map<String, NodeServer> servers = new HashMap<>();

  @AfterEach
  void stop() {
    peers.close();
    servers.values().forEach(NodeServer::close);
    broker.close();
  }

  @Test
  void shouldSayWhoAsks() {
    CompletableFuture<Long> caller = new CompletableFuture<>();
    String address =
        serve(
            (node, _) -> {
              caller.complete(node);
              return CompletableFuture.completedFuture(Bytes.EMPTY);
            });

    assertThat(answer(address, bytes("a"))).isInstanceOf(PeerResponse.Answered.class);
    assertThat(caller).isCompletedWithValue(2L);
  }

  /** The consensus library sends several requests ahead, and needs them in order. */
  @Test
  void shouldKeepTheOrderOfLargeAndSmallRequests() {
    List<Integer> sizes =
        IntStream.range(0, 200).map(i -> i % 7 == 0 ? 1 << 20 : i).boxed().toList();
    List<Integer> asked = new CopyOnWriteArrayList<>();
    String address =
        serve(
            (_, question) -> {
              asked.add(question.size());
              return CompletableFuture.completedFuture(Bytes.EMPTY);
            });

    List<CompletableFuture<PeerResponse>> answers =
        sizes.stream()
            .map(size -> peers.ask(address, Lane.ENTRIES, Bytes.wrap(new byte[size]), 30_000))
            .map(answer -> answer.toCompletableFuture())
            .toList();

    await(() -> answers.stream().allMatch(CompletableFuture::isDone));
    assertThat(asked).isEqualTo(sizes);
  }

  @Test
  void shouldGiveUpAnAnswerThatTakesTooLong() {
    String address = serve((_, _) -> new CompletableFuture<>());

    // The first request may time out while it still connects. It then counts as not sent.
    await(
        () -> {
          CompletableFuture<PeerResponse> answer =
              peers.ask(address, Lane.ENGINE, bytes("a"), 50).toCompletableFuture();
          await(answer::isDone);
          return answer.join() instanceof PeerResponse.Unknown;
        });
  }

  /** Otherwise, the request would be executed although its caller believes that it was not. */
  @Test
  void shouldNotSendARequestThatWasGivenUpBeforeTheNodeWasConnected() throws IOException {
    List<Bytes> asked = new CopyOnWriteArrayList<>();
    String address =
        serve(
            (_, question) -> {
              asked.add(question);
              return CompletableFuture.completedFuture(Bytes.EMPTY);
            });
    try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String slowAddress = "127.0.0.1:" + slow.getLocalPort();
      assertThat(answer(slowAddress, bytes("late"), 1)).isInstanceOf(PeerResponse.NotTaken.class);

      Thread _ = Thread.ofVirtual().start(() -> forward(slow, portOf(address)));

      assertThat(answer(slowAddress, bytes("next"), 30_000))
          .isInstanceOf(PeerResponse.Answered.class);
      assertThat(asked).containsExactly(bytes("next"));
    }
  }

  /** Accepts connections, and forwards them to another port. */
  private static void forward(ServerSocket from, int port) {
    try {
      while (true) {
        Socket client = from.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
        Thread _ = Thread.ofVirtual().start(() -> copy(client, server));
        Thread _ = Thread.ofVirtual().start(() -> copy(server, client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // The other side has closed the connection.
    }
  }

  /** For example, its certificate may have expired since it opened its TLS session. */
  @Test
  void shouldRejectACallerWithoutAValidCertificate() throws IOException {
    PeerService service = (_, question) -> CompletableFuture.completedFuture(question);
    Server server =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
            .addService(PeerServiceMethods.bind(_ -> service, handshake))
            .build()
            .start();
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
            .build();
    try {
      assertThat(
              new PeerStream(() -> channel, Lane.ENGINE, "n1:5556", handshake)
                  .ask(bytes("a"), 30_000)
                  .toCompletableFuture()
                  .join())
          .isInstanceOfSatisfying(
              PeerResponse.NotTaken.class, it -> assertThat(it.why()).contains("certificate"));
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  /** Calls of other clients may wait for the same answer. */
  @Test
  void shouldFinishARequestWhoseClientHasCancelledItsCall() {
    CompletableFuture<Bytes> question = new CompletableFuture<>();
    CompletableFuture<Bytes> reply = new CompletableFuture<>();
    String address =
        serve(
            (_, asked) -> {
              question.complete(asked);
              return reply;
            });
    Context.CancellableContext ofClient = Context.current().withCancellation();
    CompletableFuture<PeerResponse> answer = new CompletableFuture<>();

    ofClient.run(
        () -> peers.ask(address, Lane.ENGINE, bytes("a"), 30_000).thenAccept(answer::complete));
    await(question::isDone);
    ofClient.cancel(null);
    reply.complete(bytes("b"));

    await(answer::isDone);
    assertThat(answer.join()).isInstanceOf(PeerResponse.Answered.class);
  }

  /** Otherwise, the caller would repeat a request that was executed. */
  @Test
  void shouldNotKnowWhatBecameOfAQuestionWhoseAnswerIsTooLarge() {
    String address =
        serve(
            (_, _) ->
                CompletableFuture.completedFuture(
                    Bytes.wrap(new byte[GrpcPeerTransport.MESSAGE_BYTES_MAX + 1])));

    assertThat(answer(address, bytes("a"))).isInstanceOf(PeerResponse.Unknown.class);
  }

  /** Many configure the address for clients by mistake. */
  @Test
  void shouldSayThatAnAddressIsForClients() {
    assertThat(answer("127.0.0.1:" + broker.server.port(), bytes("a")))
        .isInstanceOfSatisfying(
            PeerResponse.NotTaken.class, it -> assertThat(it.why()).contains("cluster.bind_addr"));
  }

  @Test
  void shouldReachANodeSoonAfterItCameBack() {
    String address = deadAddress();
    assertThat(answer(address, bytes("a"))).isInstanceOf(PeerResponse.NotTaken.class);

    servers.put(
        address,
        broker.openToNodes(
            portOf(address), (_, _) -> CompletableFuture.completedFuture(Bytes.EMPTY)));

    await(() -> answer(address, bytes("a")) instanceof PeerResponse.Answered);
    assertThat(peers.isConnected(address)).isTrue();
  }

  @Test
  void shouldNotTakeAnAddressThatIsNone() {
    assertThat(answer("no address", bytes("a"))).isInstanceOf(PeerResponse.NotTaken.class);
    // An invalid address announced by one member must not affect the others.
    peers.watch("vez_4:5555", () -> {}).close();
  }

  private static int portOf(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  private PeerResponse answer(String address, Bytes question) {
    return answer(address, question, 30_000);
  }

  private PeerResponse answer(String address, Bytes question, long timeoutMillis) {
    CompletableFuture<PeerResponse> answer =
        peers.ask(address, Lane.ENGINE, question, timeoutMillis).toCompletableFuture();
    await(answer::isDone);
    return answer.join();
  }

  @Override
  protected PeerTransport peers() {
    return peers;
  }

  @Override
  protected String serve(PeerService service) {
    NodeServer server = broker.openToNodes(0, service);
    String address = "127.0.0.1:" + server.port();
    servers.put(address, server);
    return address;
  }

  @Override
  protected String deadAddress() {
    return "127.0.0.1:" + ReservedPorts.reserve();
  }

  @Override
  protected void breakOff(String address) {
    NodeServer server = servers.get(address);
    if (server != null) {
      server.close();
    }
  }
}
