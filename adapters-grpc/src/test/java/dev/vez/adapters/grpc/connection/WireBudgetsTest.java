package dev.vez.adapters.grpc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.Deliveries;
import dev.vez.adapters.grpc.Eventually;
import dev.vez.adapters.grpc.FakeCaller;
import dev.vez.adapters.grpc.FakeMessaging;
import dev.vez.adapters.grpc.FakeSubscription;
import dev.vez.adapters.grpc.TestServer;
import dev.vez.adapters.grpc.codec.Failure;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.ConfigEntry;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.result.Result;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how much one client may use, and that others still get their share. */
class WireBudgetsTest {

  /** A single client may have calls on 4 connections, 16 calls, and 16 MiB of memory. */
  private static final WireLimits SMALL = new WireLimits(8, 32 << 20, 64 << 20, 64 << 10);

  private final TestServer server = new TestServer(TestServer.settings().withWire(SMALL));
  private final AtomicInteger attached = new AtomicInteger();
  private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void shouldLeaveCallsToOtherConnections() {
    ManagedChannel greedy = server.connect();
    for (int i = 0; i < 20; i++) {
      consume(greedy);
    }
    Eventually.until("all calls are answered", () -> attached.get() + failures.size() == 20);

    assertThat(failures).hasSize(4).allSatisfy(WireBudgetsTest::assertNamesCalls);
    consume(server.connect());
    Eventually.until("another client consumes", () -> attached.get() == 17);
  }

  @Test
  void shouldCountAllConnectionsAndKeysOfAClientTogether() {
    server.access.callers.put("greedy", new FakeCaller("1"));
    server.access.callers.put("created by greedy", new FakeCaller("3", "1"));
    server.access.callers.put("modest", new FakeCaller("2"));
    consume(10, "greedy");
    Eventually.until("the first connection consumes", () -> attached.get() == 10);
    consume(5, "greedy");
    consume(3, "created by greedy");
    Eventually.until("all calls are answered", () -> attached.get() + failures.size() == 18);

    assertThat(failures).hasSize(2).allSatisfy(WireBudgetsTest::assertNamesCalls);
    consume(1, "modest");
    Eventually.until("another key consumes", () -> attached.get() == 17);
  }

  @Test
  void shouldLeaveCallsToOtherKeysOfTheAdminThatHasCreatedABoundKey() {
    FakeCaller bound = new FakeCaller("3", "1");
    bound.tenant = "acme";
    server.access.callers.put("bound", bound);
    server.access.callers.put("admin", new FakeCaller("1"));
    consume(20, "bound");
    Eventually.until("all calls are answered", () -> attached.get() + failures.size() == 20);
    assertThat(attached).hasValue(11);

    consume(6, "admin");
    Eventually.until("all calls are answered", () -> attached.get() + failures.size() == 26);
    assertThat(attached).hasValue(16);
  }

  @Test
  void shouldLeaveConnectionsToOtherClients() {
    server.access.callers.put("greedy", new FakeCaller("1"));
    server.access.callers.put("modest", new FakeCaller("2"));
    for (int i = 1; i <= 2 * SMALL.connectionsMax(); i++) {
      int answered = i;
      consume(1, "greedy");
      Eventually.until("the call is answered", () -> attached.get() + failures.size() == answered);
    }

    assertThat(failures)
        .isNotEmpty()
        .allSatisfy(
            failure -> {
              assertThat(failure.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
              assertThat(failure.text()).contains("limits.connections_max");
            });
    int attachedBefore = attached.get();
    consume(1, "modest");
    Eventually.until("another client consumes", () -> attached.get() == attachedBefore + 1);
  }

  private static Channel withKey(Channel connection, String token) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return ClientInterceptors.intercept(
        connection, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Opens a connection with consumers. */
  private void consume(int consumers, String token) {
    Channel connection = withKey(server.connect(), token);
    for (int i = 0; i < consumers; i++) {
      consume(connection);
    }
  }

  private void consume(Channel connection) {
    callWithoutReading(
        connection,
        FilaServiceGrpc.getConsumeMethod(),
        ConsumeRequest.newBuilder().setQueue("q").build());
  }

  private static void assertNamesCalls(Failure failure) {
    assertThat(failure.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(failure.reason()).isEqualTo("LIMIT_REACHED");
    assertThat(failure.text()).contains("open calls").contains("limits.connections_max");
    assertThat(failure.retry()).isPresent();
  }

  @Test
  void shouldRejectReadsWhoseResponsesAreNotTaken() {
    server.config.entries = Collections.nCopies(2_900, new ConfigEntry("key", "x".repeat(1_000)));
    ManagedChannel greedy = server.connect();
    for (int i = 0; i < 16; i++) {
      callWithoutReading(
          greedy, FilaAdminGrpc.getListConfigMethod(), ListConfigRequest.getDefaultInstance());
    }
    Eventually.until("some calls are rejected", () -> failures.size() >= 8);

    assertThat(failures).allSatisfy(WireBudgetsTest::assertNamesMemory);
    assertThat(
            FilaAdminGrpc.newBlockingStub(server.connect())
                .listConfig(ListConfigRequest.getDefaultInstance())
                .getEntriesCount())
        .isEqualTo(2_900);
  }

  /** Peeks change nothing, so their outcome is never unknown. */
  @Test
  void shouldRejectPeeksWhoseResponsesAreNotTaken() {
    server.access.maintenance.peeked = new PeekedMessages(List.of(), "x".repeat(2_900_000));
    ManagedChannel greedy = server.connect();
    for (int i = 0; i < 16; i++) {
      callWithoutReading(
          greedy,
          VezAdminGrpc.getPeekMessagesMethod(),
          PeekMessagesRequest.newBuilder().setQueue("q").build());
    }
    Eventually.until("some calls are rejected", () -> failures.size() >= 8);

    assertThat(failures).allSatisfy(WireBudgetsTest::assertNamesMemory);
  }

  /** The engine still has the requests of cancelled calls. */
  @Test
  void shouldLeaveRoomInTheEngineToOtherConnections() {
    WireLimits smallEngine = new WireLimits(8, 32 << 20, 1 << 20, 64 << 10);
    try (TestServer small = new TestServer(TestServer.settings().withWire(smallEngine))) {
      small.messaging.onBatch = _ -> new CompletableFuture<>();
      EnqueueRequest request = EnqueueRequest.newBuilder().setQueue("q").build();
      ManagedChannel greedy = small.connect();
      for (int i = 0; i < 900; i++) {
        var call = FilaServiceGrpc.newFutureStub(greedy).enqueue(request);
        HealthGrpc.newBlockingStub(greedy).check(HealthCheckRequest.getDefaultInstance());
        call.cancel(true);
      }

      // 512 KiB, and 643 bytes for each call.
      assertThat(small.messaging.inputs).hasSizeBetween(780, 830);
      Failure failure = Failure.of(() -> FilaServiceGrpc.newBlockingStub(greedy).enqueue(request));
      assertThat(failure.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(failure.text()).contains("memory.request_bytes");
      assertThat(failure.retry()).isPresent();

      small.messaging.onBatch =
          _ ->
              CompletableFuture.completedFuture(
                  Result.accepted(List.of(Result.accepted(FakeMessaging.FIRST_ID))));
      assertThat(FilaServiceGrpc.newBlockingStub(small.connect()).enqueue(request).getMessageId())
          .isNotEmpty();
    }
  }

  /** The others stay on disk. */
  @Test
  void shouldKeepFewDeliveriesForAClientThatDoesNotRead() throws Exception {
    ManagedChannel greedy = server.connect();
    List<FakeSubscription> slow = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      consume(greedy);
      slow.add(Eventually.next(server.messaging.subscriptions));
    }
    assertThat(slow).filteredOn(WireBudgetsTest::acceptsALargeMessage).hasSize(6);
    assertThat(slow.getLast().sink.hasRoom(1_000))
        .as("a consumer that reads gets small messages")
        .isTrue();

    consume(server.connect());
    assertThat(acceptsALargeMessage(Eventually.next(server.messaging.subscriptions))).isTrue();

    greedy.shutdownNow();
    Eventually.until("nothing is kept", () -> slow.getLast().timesClosed() == 1);
    consume(server.connect());
    assertThat(acceptsALargeMessage(Eventually.next(server.messaging.subscriptions))).isTrue();
  }

  private static boolean acceptsALargeMessage(FakeSubscription consumer) {
    Delivery large = Deliveries.delivery(1, Bytes.wrap(new byte[3 << 20]));
    if (!consumer.sink.hasRoom(large.bytes())) {
      return false;
    }
    consumer.sink.deliver(large);
    consumer.sink.flush();
    // Another thread may send it.
    Eventually.until("the client is charged", () -> consumer.handedOverCount() == 1);
    return true;
  }

  private static void assertNamesMemory(Failure failure) {
    assertThat(failure.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(failure.text()).contains("transport_bytes");
  }

  @Test
  void shouldChargeNothingOnceCallsHaveEnded() {
    FilaServiceGrpc.FilaServiceBlockingStub client =
        FilaServiceGrpc.newBlockingStub(server.connect());
    EnqueueRequest large =
        EnqueueRequest.newBuilder()
            .setQueue("q")
            .setPayload(ByteString.copyFrom(new byte[3_000_000]))
            .build();

    // Either kind of call alone adds up to more than the 16 MiB of a client.
    for (int i = 0; i < 7; i++) {
      assertThat(client.enqueue(large).getMessageId()).isNotEmpty();
      assertThat(client.withCompression("gzip").enqueue(large).getMessageId()).isNotEmpty();
    }
  }

  @Test
  void shouldReplaceTheLongestIdleConnection() {
    EnqueueRequest request = EnqueueRequest.newBuilder().setQueue("q").build();
    ManagedChannel first = server.connect();

    for (int i = 0; i < 3 * SMALL.connectionsMax(); i++) {
      ManagedChannel next = server.connect();
      assertThat(FilaServiceGrpc.newBlockingStub(next).enqueue(request).getMessageId())
          .isNotEmpty();
    }

    // The client reconnects.
    assertThat(FilaServiceGrpc.newBlockingStub(first).enqueue(request).getMessageId()).isNotEmpty();
  }

  /** Health checks need no API key. */
  @Test
  void shouldReplaceConnectionsThatOnlyWatchTheHealth() {
    for (int i = 0; i < SMALL.connectionsMax(); i++) {
      callWithoutReading(
          server.connect(), HealthGrpc.getWatchMethod(), HealthCheckRequest.getDefaultInstance());
    }
    Eventually.until("all connections are in use", () -> attached.get() == SMALL.connectionsMax());

    EnqueueRequest request = EnqueueRequest.newBuilder().setQueue("q").build();
    assertThat(FilaServiceGrpc.newBlockingStub(server.connect()).enqueue(request).getMessageId())
        .isNotEmpty();
  }

  /** Otherwise, strangers could reject the calls of all clients. */
  @Test
  void shouldNotCountHealthChecksAsCallsOfClients() {
    WireLimits little = new WireLimits(8, 1 << 20, 64 << 20, 64 << 10);
    try (TestServer small = new TestServer(TestServer.settings().withWire(little))) {
      for (int i = 0; i < 7; i++) {
        ManagedChannel stranger = small.connect();
        for (int j = 0; j < 10; j++) {
          callWithoutReading(
              stranger, HealthGrpc.getWatchMethod(), HealthCheckRequest.getDefaultInstance());
        }
      }
      Eventually.until("all are answered", () -> attached.get() + failures.size() == 70);
      assertThat(failures)
          .isNotEmpty()
          .allSatisfy(failure -> assertThat(failure.text()).contains("health checks"));

      int watching = attached.get();
      ManagedChannel client = small.connect();
      for (int i = 0; i < 8; i++) {
        consume(client);
      }
      Eventually.until("the client consumes", () -> attached.get() == watching + 8);
    }
  }

  @Test
  void shouldEndLargeHealthChecksWhileTheyArrive() {
    HealthCheckRequest large =
        HealthCheckRequest.newBuilder().setService("x".repeat(2_500_000)).build();
    callWithoutReading(server.connect(), HealthGrpc.getCheckMethod(), large);
    Eventually.until("it has ended", () -> failures.size() == 1);

    assertThat(failures).allSatisfy(WireBudgetsTest::assertNamesMemory);
  }

  private <Q, A> void callWithoutReading(Channel channel, MethodDescriptor<Q, A> method, Q body) {
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            attached.incrementAndGet();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            failures.add(Failure.of(status.asRuntimeException(trailers)));
          }
        },
        new Metadata());
    call.sendMessage(body);
    call.halfClose();
  }
}
