package dev.vez.systemtests.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.Message;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import dev.vez.systemtests.harness.Brokers;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.util.Iterator;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The broker passes on fields of a message that only producers and consumers know, such as a
 * content type. Otherwise, each new field would need code in the broker.
 */
@Timeout(120)
final class MessageFieldIT {

  /** Fields from 1000 on are for clients. */
  private static final UnknownFieldSet CONTENT_TYPE = text(1_000, "application/json");

  /** The numbers before are for the broker. */
  private static final UnknownFieldSet OF_BROKER = text(4, "not the metadata");

  @RegisterExtension final Brokers brokers = new Brokers();

  private final String queue = Brokers.newQueue();
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", brokers.shared().port())
            .usePlaintext()
            .build();
    var _ =
        FilaAdminGrpc.newBlockingStub(channel)
            .createQueue(CreateQueueRequest.newBuilder().setName(queue).build());
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
  }

  @Test
  void shouldPassOnAFieldOfASingleMessage() {
    var _ =
        FilaServiceGrpc.newBlockingStub(channel)
            .enqueue(
                EnqueueRequest.newBuilder()
                    .setQueue(queue)
                    .putHeaders("tenant", "acme")
                    .setPayload(ByteString.copyFromUtf8("{}"))
                    .setUnknownFields(CONTENT_TYPE.toBuilder().mergeFrom(OF_BROKER).build())
                    .build());

    assertDelivered(deliveries().next());
  }

  @Test
  void shouldPassOnAFieldOfABatch() {
    NewMessage message =
        NewMessage.newBuilder()
            .putHeaders("tenant", "acme")
            .setPayload(ByteString.copyFromUtf8("{}"))
            .setIdempotencyKey("order-1")
            .setUnknownFields(CONTENT_TYPE.toBuilder().mergeFrom(OF_BROKER).build())
            .build();
    VezServiceGrpc.newStub(channel)
        .publish(
            new StreamObserver<>() {
              @Override
              public void onNext(PublishResponse response) {}

              @Override
              public void onError(Throwable failure) {}

              @Override
              public void onCompleted() {}
            })
        .onNext(
            PublishRequest.newBuilder()
                .setQueue(queue)
                .addMessages(NewMessage.getDefaultInstance())
                .addMessages(message)
                .build());

    Iterator<ConsumeResponse> deliveries = deliveries();
    assertThat(deliveries.next().getMessage().getUnknownFields().asMap()).isEmpty();
    assertDelivered(deliveries.next());
  }

  private static void assertDelivered(ConsumeResponse delivery) {
    Message message = delivery.getMessage();
    assertThat(message.getHeadersMap()).isEqualTo(Map.of("tenant", "acme"));
    assertThat(message.getPayload().toStringUtf8()).isEqualTo("{}");
    assertThat(message.getTimestamps().getEnqueuedAt().getSeconds()).isPositive();
    assertThat(message.getUnknownFields()).isEqualTo(CONTENT_TYPE);
  }

  private Iterator<ConsumeResponse> deliveries() {
    return FilaServiceGrpc.newBlockingStub(channel)
        .consume(ConsumeRequest.newBuilder().setQueue(queue).build());
  }

  private static UnknownFieldSet text(int field, String value) {
    return UnknownFieldSet.newBuilder()
        .addField(
            field,
            UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8(value))
                .build())
        .build();
  }
}
