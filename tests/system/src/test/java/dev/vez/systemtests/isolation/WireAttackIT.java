package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients that make the broker hold memory, connections or consumers for them. All attack the same
 * small broker process, one after the other, so anything that an attack leaves behind would affect
 * the next test.
 */
@Tag("timing")
class WireAttackIT {

  private static final Duration ATTACK = Duration.ofSeconds(1);
  private static final int CONNECTIONS_MAX = 500;

  private static final String ENQUEUE = "fila.v1.FilaService/Enqueue";
  private static final String ACK = "fila.v1.FilaService/Ack";
  private static final String CONSUME = "fila.v1.FilaService/Consume";
  private static final String PUBLISH = "vez.v1.VezService/Publish";

  @RegisterExtension static final Brokers BROKERS = new Brokers();

  private static Broker broker;

  private final List<RawConnection> connections = new ArrayList<>();
  private Bystander bystander;

  @BeforeAll
  static void start() {
    broker = BROKERS.create().asProcess("-Xmx384m", "-XX:MaxDirectMemorySize=64m");
    broker.start("limits.connections_max=" + CONNECTIONS_MAX);
  }

  @BeforeEach
  void startBystander() {
    bystander = Bystander.start(broker);
  }

  @AfterEach
  void stopClients() {
    bystander.close();
    connections.forEach(RawConnection::close);
  }

  // Memory for requests

  @Test
  void shouldBearRequestsWithoutTheirLastBytes() {
    byte[] nearlyAll = new byte[4_000_000 - 10];
    RawConnection attacker = connect();
    for (int i = 0; i < 300; i++) {
      attacker.call(ENQUEUE).sendPart(4_000_000, nearlyAll);
    }

    assertOthersServed();
  }

  @Test
  void shouldBearIncompleteRequestsOnManyConnections() {
    byte[] nearlyAll = new byte[4_000_000 - 10];
    for (int i = 0; i < 25; i++) {
      RawConnection attacker = connect();
      for (int j = 0; j < 6; j++) {
        attacker.call(ENQUEUE).sendPart(4_000_000, nearlyAll);
      }
    }

    assertOthersServed();
  }

  @Test
  void shouldBearRequestsThatAreCompleteButNotEnded() {
    byte[] request = enqueue("none", 3_900_000).toByteArray();
    RawConnection attacker = connect();
    for (int i = 0; i < 300; i++) {
      attacker.call(ENQUEUE).send(request);
    }

    assertOthersServed();
  }

  @Test
  void shouldBearRequestsThatComeByteByByte() {
    RawConnection attacker = connect();
    for (int i = 0; i < 500; i++) {
      RawConnection.Call call = attacker.call(ENQUEUE).sendPart(1_000_000, new byte[1]);
      for (int j = 0; j < 200; j++) {
        call.sendBytes(new byte[1]);
      }
    }

    assertOthersServed();
  }

  // CPU time of the transport

  /** Each change concerns every open call. */
  @Test
  void shouldBearAClientThatKeepsChangingTheWindowOfItsCalls() {
    RawConnection attacker = connect();
    for (int i = 0; i < 500; i++) {
      attacker.call(ENQUEUE);
    }
    for (int i = 0; i < 100_000; i++) {
      attacker.changeWindow(65_535 + i % 2);
    }

    assertOthersServed();
  }

  // Memory for responses

  @Test
  void shouldBearResponsesThatAreNeverRead() {
    try (TestClient client = TestClient.of(broker.address())) {
      WireAttacks.fillConfig(client);
    }
    WireAttacks.listConfig(connect());

    assertOthersServed();
  }

  @Test
  void shouldBearBatchesWhoseResultsAreNeverRead() {
    PublishRequest.Builder batch = PublishRequest.newBuilder().setQueue("none");
    for (int i = 0; i < 4_096; i++) {
      batch.addMessages(NewMessage.getDefaultInstance());
    }
    byte[] request = batch.build().toByteArray();
    RawConnection attacker = connect(new Http2Settings().initialWindowSize(0));
    for (int i = 0; i < 500; i++) {
      RawConnection.Call call = attacker.call(PUBLISH);
      for (int j = 0; j < 30; j++) {
        call.send(request);
      }
    }

    assertOthersServed();
  }

  /** Together the messages are larger than the heap. */
  @Test
  void shouldBearLargeDeliveriesThatAreNeverRead() {
    try (TestClient client = TestClient.of(broker.address())) {
      client.createQueue(NewQueue.named("large")).toCompletableFuture().join();
      for (int i = 0; i < 110; i++) {
        client
            .enqueue("large", Map.of(), ByteString.copyFrom(new byte[3_900_000]))
            .toCompletableFuture()
            .join();
      }
    }
    // The setup above keeps the disk busy. The attack starts here.
    bystander.close();
    bystander = Bystander.start(broker);

    byte[] request = ConsumeRequest.newBuilder().setQueue("large").build().toByteArray();
    RawConnection attacker = connect(new Http2Settings().initialWindowSize(0));
    for (int i = 0; i < 100; i++) {
      attacker.call(CONSUME).send(request).end();
    }

    assertOthersServed();
  }

  // Slots

  @Test
  void shouldLeaveConsumersToOthers() {
    try (TestClient client = TestClient.of(broker.address())) {
      client.createQueue(NewQueue.named("none")).toCompletableFuture().join();
    }
    for (int i = 0; i < 4; i++) {
      WireAttacks.consume(connect(), "none");
    }

    assertOthersServed();
    try (Bystander late = Bystander.start(broker)) {
      late.assertServed();
    }
  }

  @Test
  void shouldAcceptClientsWhileOthersHoldIdleConnections() {
    for (int i = 0; i < 3 * CONNECTIONS_MAX; i++) {
      connect();
    }

    assertOthersServed();
    try (Bystander late = Bystander.start(broker)) {
      late.assertServed();
    }
    assertThat(connections).filteredOn(RawConnection::isOpen).hasSizeLessThan(CONNECTIONS_MAX);
  }

  // Floods

  /** Otherwise, the network threads would only set up connections. */
  @Test
  void shouldBearAFloodOfConnections() throws IOException {
    byte[] preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    for (int i = 0; i < 10_000; i++) {
      try (Socket stranger = new Socket(broker.address().host(), broker.address().port())) {
        stranger.getOutputStream().write(preface);
      }
    }

    assertOthersServed();
  }

  @Test
  void shouldBearAClientThatMakesTheServerResetItsCalls() {
    byte[] request = AckRequest.newBuilder().setQueue("none").build().toByteArray();
    RawConnection attacker = connect();
    for (int i = 0; i < 5_000; i++) {
      attacker.call(ACK).send(request).causeError();
    }

    assertOthersServed();
  }

  /** gRPC's answer contains the name of an unknown method. */
  @Test
  void shouldBearCallsOfMethodsWithLongNames() {
    RawConnection attacker = connect();
    for (int i = 0; i < 5_000; i++) {
      attacker.call("x".repeat(4_000));
    }

    assertOthersServed();
  }

  @Test
  void shouldServeAClientThatCancelsManyCalls() {
    byte[] request = AckRequest.newBuilder().setQueue("none").build().toByteArray();
    RawConnection impatient = connect();
    for (int i = 0; i < 5_000; i++) {
      impatient.call(ACK).send(request).cancel();
    }

    assertOthersServed();
    assertThat(impatient.isOpen()).isTrue();
  }

  @Test
  void shouldBearPingsWhoseAnswersAreNeverRead() {
    RawConnection attacker = connect();
    attacker.stopReading();
    for (int i = 0; i < 200_000; i++) {
      attacker.ping(i);
    }

    assertOthersServed();
  }

  private static EnqueueRequest enqueue(String queue, int payloadBytes) {
    return EnqueueRequest.newBuilder()
        .setQueue(queue)
        .setPayload(ByteString.copyFrom(new byte[payloadBytes]))
        .build();
  }

  private RawConnection connect() {
    return connect(new Http2Settings());
  }

  private RawConnection connect(Http2Settings settings) {
    RawConnection connection = RawConnection.open(broker.address(), settings);
    connections.add(connection);
    return connection;
  }

  private void assertOthersServed() {
    Elapse.of(ATTACK);
    bystander.assertServed();
    assertThat(broker.isUp()).isTrue();
  }
}
