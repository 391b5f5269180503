package dev.vez.adapters.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.codec.Failure;
import dev.vez.adapters.grpc.codec.Reader;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.result.Rejection.Draining;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Rejection.LeaderAt;
import dev.vez.ports.result.Rejection.LeaseNotFound;
import dev.vez.ports.result.Rejection.OutcomeUnknown;
import dev.vez.ports.result.Rejection.QueueNotFound;
import dev.vez.ports.result.Rejection.ResourceExhausted;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc.FilaServiceBlockingStub;
import dev.vez.protos.fila.v1.NackRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilaServiceTest {

  private static final String ID = "01928e5b-0000-7000-8000-000000000001";

  private final TestServer server = new TestServer();
  private FilaServiceBlockingStub client;

  @BeforeEach
  void connect() {
    client = FilaServiceGrpc.newBlockingStub(server.connect());
  }

  @AfterEach
  void close() {
    server.close();
  }

  // Enqueue

  @Test
  void shouldEnqueueWhatTheClientSent() {
    String id = client.enqueue(enqueue("orders", "hello")).getMessageId();

    assertThat(id).isEqualTo(ID);
    assertThat(server.messaging.enqueued).hasSize(1);
    PublishInput input = server.messaging.enqueued.getFirst();
    assertThat(input.queue()).isEqualTo("orders");
    assertThat(input.messages())
        .containsExactly(
            new PublishInput.Message(
                MessageContent.of(Map.of("tenant", "acme"), Bytes.wrap(bytes("hello"))), ""));
    assertThat(input.stream()).isNull();
  }

  @Test
  void shouldEnqueueAnEmptyPayload() {
    client.enqueue(enqueue("orders", ""));

    assertThat(
            server.messaging.enqueued.getFirst().messages().getFirst().content().payload().size())
        .isZero();
  }

  @Test
  void shouldTellConnectionsApart() {
    FilaServiceBlockingStub other = FilaServiceGrpc.newBlockingStub(server.connect());

    client.enqueue(enqueue("orders", "1"));
    client.enqueue(enqueue("orders", "2"));
    other.enqueue(enqueue("orders", "3"));

    long origin = server.messaging.enqueued.get(0).origin();
    assertThat(server.messaging.enqueued)
        .extracting(PublishInput::origin)
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo(origin),
            second -> assertThat(second).isEqualTo(origin),
            third -> assertThat(third).isNotEqualTo(origin));
  }

  @Test
  void shouldRefuseEnqueueToInvalidName() {
    server.messaging.rejectEverything(
        new InvalidArgument("queue", "expected letters, but got a blank"));

    Failure failure = Failure.of(() -> client.enqueue(enqueue("no good", "hello")));

    assertThat(failure.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(failure.badField()).isEqualTo("queue");
  }

  @Test
  void shouldRefuseEnqueueToUnknownQueue() {
    server.messaging.rejectEverything(new QueueNotFound("orders"));

    Failure failure = Failure.of(() -> client.enqueue(enqueue("orders", "hello")));

    assertThat(failure.code()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(failure.text()).isEqualTo("queue \"orders\" does not exist");
  }

  @Test
  void shouldAskToRepeatEnqueueWhenALimitIsReached() {
    server.messaging.rejectEverything(new ResourceExhausted("engine.inbox", "inbox full", 20));

    Failure failure = Failure.of(() -> client.enqueue(enqueue("orders", "hello")));

    assertThat(failure.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(failure.retry()).isPresent();
  }

  // Any method

  @Test
  void shouldPointToTheLeader() {
    server.messaging.rejectEverything(new LeaderAt("127.0.0.1:7001"));

    Failure failure = Failure.of(() -> client.enqueue(enqueue("orders", "hello")));

    assertThat(failure.code()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(failure.reason()).isEqualTo("NOT_LEADER");
    assertThat(failure.retry()).isPresent();
    assertThat(failure.leader()).contains("127.0.0.1:7001");
  }

  @Test
  void shouldAskToRepeatElsewhereWhenTheNodeDrains() {
    server.messaging.rejectEverything(new Draining());

    Failure failure = Failure.of(() -> client.ack(ack("orders", ID)));

    assertThat(failure.code()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(failure.reason()).isEqualTo("DRAINING");
    assertThat(failure.retry()).isPresent();
  }

  @Test
  void shouldNotInviteARepeatWhenTheOutcomeIsUnknown() {
    server.messaging.rejectEverything(new OutcomeUnknown("the store failed"));

    Failure failure = Failure.of(() -> client.enqueue(enqueue("orders", "hello")));

    assertThat(failure.code()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(failure.reason()).isEqualTo("OUTCOME_UNKNOWN");
    assertThat(failure.retry()).isEmpty();
    assertThat(failure.leader()).isEmpty();
  }

  // Ack and nack

  @Test
  void shouldAckWhicheverLeaseIsAlive() {
    client.ack(ack("orders", ID));

    assertThat(server.messaging.settled)
        .containsExactly(
            SettleInput.of(
                "orders",
                new Settlement.Ack(new LeasedMessage(FakeMessaging.FIRST_ID, LeaseId.NONE))));
  }

  @Test
  void shouldNackWithTheConsumersWords() {
    client.nack(nack("orders", ID.toUpperCase(Locale.ROOT)));

    assertThat(server.messaging.settled)
        .containsExactly(
            SettleInput.of(
                "orders",
                new Settlement.Nack(
                    new LeasedMessage(FakeMessaging.FIRST_ID, LeaseId.NONE), "boom")));
  }

  @Test
  void shouldBindANackToTheLeaseThatItsConnectionWasDelivered() throws Exception {
    ManagedChannel connection = server.connect();
    Reader reader = new Reader(connection, "orders").read(2);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscription.deliver(Deliveries.delivery(1));
    Eventually.next(reader.messages);

    FilaServiceGrpc.newBlockingStub(connection).nack(nack("orders", ID));
    FilaServiceGrpc.newBlockingStub(connection).nack(nack("orders", ID));
    client.nack(nack("orders", ID));

    assertThat(server.messaging.settled)
        .extracting(input -> input.settlements().getFirst().message().lease())
        .containsExactly(Deliveries.lease(1), Deliveries.lease(1), LeaseId.NONE);
  }

  @Test
  void shouldNotBindAnAckToALease() throws Exception {
    ManagedChannel connection = server.connect();
    Reader reader = new Reader(connection, "orders").read(1);
    Eventually.next(server.messaging.subscriptions).deliver(Deliveries.delivery(1));
    Eventually.next(reader.messages);

    FilaServiceGrpc.newBlockingStub(connection).ack(ack("orders", ID));

    assertThat(server.messaging.settled)
        .extracting(input -> input.settlements().getFirst().message().lease())
        .containsExactly(LeaseId.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "17",
        "01928e5b-0000-7000-8000-00000000000",
        "01928e5b-0000-7000-8000-00000000000g",
        "01928e5b00007000800000000000000000001",
        "{01928e5b-0000-7000-8000-0000000000}"
      })
  void shouldRefuseToSettleWhatIsNotAUuid(String id) {
    Failure ack = Failure.of(() -> client.ack(ack("orders", id)));
    Failure nack = Failure.of(() -> client.nack(nack("orders", id)));

    assertThat(ack.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(ack.badField()).isEqualTo("message_id");
    assertThat(nack.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(nack.badField()).isEqualTo("message_id");
    assertThat(server.messaging.settled).isEmpty();
  }

  @Test
  void shouldNotFindALeaseThatIsNotAlive() {
    server.messaging.rejectEverything(new LeaseNotFound("orders", ID));

    Failure ack = Failure.of(() -> client.ack(ack("orders", ID)));
    Failure nack = Failure.of(() -> client.nack(nack("orders", ID)));

    assertThat(ack.code()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(ack.reason()).isEqualTo("LEASE_NOT_FOUND");
    assertThat(nack.code()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(nack.reason()).isEqualTo("LEASE_NOT_FOUND");
  }

  private static dev.vez.protos.fila.v1.EnqueueRequest enqueue(String queue, String payload) {
    return dev.vez.protos.fila.v1.EnqueueRequest.newBuilder()
        .setQueue(queue)
        .putHeaders("tenant", "acme")
        .setPayload(ByteString.copyFromUtf8(payload))
        .build();
  }

  private static AckRequest ack(String queue, String id) {
    return AckRequest.newBuilder().setQueue(queue).setMessageId(id).build();
  }

  private static NackRequest nack(String queue, String id) {
    return NackRequest.newBuilder().setQueue(queue).setMessageId(id).setError("boom").build();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
