package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.RetryKey;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ParsedRequestTest {

  private static final int BATCH_MAX = 1_024;

  private final ParsedRequest.Marshaller<PublishRequest> publish =
      ParsedRequest.Marshaller.of(VezServiceGrpc.getPublishMethod());

  @Test
  void shouldParseTheLargestRequestWithManyHeaders() {
    NewMessage.Builder message = NewMessage.newBuilder().setPayload(ByteString.copyFromUtf8("m"));
    for (int i = 0; i < 20; i++) {
      message.putHeaders("h" + i, "v");
    }
    PublishRequest request =
        publishing(message.build(), BATCH_MAX).toBuilder()
            .setRetry(
                RetryKey.newBuilder()
                    .addAllPositions(IntStream.range(0, BATCH_MAX).boxed().toList()))
            .build();

    assertThat(parsed(request)).isEqualTo(request);
  }

  @Test
  void shouldRejectRequestsThatBecomeManyObjects() {
    // Two bytes each.
    assertRejected(publish, publishing(NewMessage.getDefaultInstance(), 100_000).toByteArray());
    // Packed numbers of one byte each.
    RetryKey retry = RetryKey.newBuilder().addAllPositions(Collections.nCopies(100_000, 1)).build();
    assertRejected(publish, PublishRequest.newBuilder().setRetry(retry).build().toByteArray());
    // One message with many empty headers, which generated code cannot encode.
    NewMessage header = NewMessage.newBuilder().putHeaders("", "").build();
    ByteString headers = ByteString.copyFrom(Collections.nCopies(100_000, header.toByteString()));
    assertRejected(
        publish, PublishRequest.newBuilder().addMessages(unparsed(headers)).build().toByteArray());
    // Many messages with some empty headers each.
    ByteString few = ByteString.copyFrom(Collections.nCopies(100, header.toByteString()));
    assertRejected(publish, publishing(unparsed(few), BATCH_MAX).toByteArray());

    // Unknown fields, which consumers would get.
    UnknownFieldSet.Builder unknown = UnknownFieldSet.newBuilder();
    for (int i = 16; i < 20_000; i++) {
      unknown.mergeVarintField(i, 1);
    }
    assertRejected(
        publish,
        publishing(NewMessage.newBuilder().setUnknownFields(unknown.build()).build(), 1)
            .toByteArray());

    SettleRequest.Builder settle = SettleRequest.newBuilder();
    for (int i = 0; i < 100_000; i++) {
      settle.addAcks(ByteString.EMPTY);
    }
    assertRejected(
        ParsedRequest.Marshaller.of(VezServiceGrpc.getSubscribeMethod()),
        SubscribeRequest.newBuilder().setSettle(settle).build().toByteArray());
  }

  @Test
  void shouldDiscardUnknownFields() {
    UnknownFieldSet.Builder unknown = UnknownFieldSet.newBuilder();
    for (int i = 1_000; i < 2_000; i++) {
      unknown.mergeVarintField(i, i);
    }
    PublishRequest request =
        PublishRequest.newBuilder().setQueue("orders").setUnknownFields(unknown.build()).build();

    assertThat(parsed(request)).isEqualTo(PublishRequest.newBuilder().setQueue("orders").build());
  }

  @Test
  void shouldRejectAnUnknownFieldOfARequest() {
    byte[] request = PublishRequest.newBuilder().setUnknownFields(field(999)).build().toByteArray();

    assertThat(statusOf(publish, request).getDescription())
        .contains("unknown field 999 in vez.v1.PublishRequest", "upgrade the broker");
  }

  @Test
  void shouldMarkOnlyTheMessagesWithUnknownOptions() {
    PublishRequest.Builder request = PublishRequest.newBuilder();
    request.addMessagesBuilder().setUnknownFields(field(999));
    request.addMessagesBuilder().setUnknownFields(field(1_000));
    request.addMessagesBuilder().getRepeatBuilder().setUnknownFields(field(99));

    var parsed =
        (ParsedRequest.Understood<PublishRequest>)
            publish.parse(new ByteArrayInputStream(request.build().toByteArray()));

    assertThat(PublishCodec.input(parsed, 1, null).messages())
        .satisfiesExactly(
            first -> assertThat(first.options().unsupported()).contains("999 in vez.v1.NewMessage"),
            second -> assertThat(second.options().unsupported()).isNull(),
            third -> assertThat(third.options().unsupported()).contains("99 in vez.v1.Repeat"));
  }

  private static UnknownFieldSet field(int number) {
    return UnknownFieldSet.newBuilder().mergeVarintField(number, 1).build();
  }

  /** A group can contain any number of unknown fields. */
  @Test
  void shouldRejectGroups() {
    UnknownFieldSet group =
        UnknownFieldSet.newBuilder()
            .addField(
                16,
                UnknownFieldSet.Field.newBuilder()
                    .addGroup(UnknownFieldSet.getDefaultInstance())
                    .build())
            .build();
    byte[] request =
        publishing(NewMessage.newBuilder().setUnknownFields(group).build(), 1).toByteArray();

    assertThat(statusOf(publish, request).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
  }

  private static PublishRequest publishing(NewMessage message, int count) {
    return PublishRequest.newBuilder().addAllMessages(Collections.nCopies(count, message)).build();
  }

  /** Returns a message that is encoded as these bytes, even if they repeat a map entry. */
  private static NewMessage unparsed(ByteString bytes) {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    try {
      fields.mergeFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(e);
    }
    return NewMessage.newBuilder().setUnknownFields(fields.build()).build();
  }

  private PublishRequest parsed(PublishRequest request) {
    return publish.parse(new ByteArrayInputStream(request.toByteArray()))
            instanceof ParsedRequest.Understood<PublishRequest> understood
        ? understood.request()
        : PublishRequest.getDefaultInstance();
  }

  private static void assertRejected(ParsedRequest.Marshaller<?> marshaller, byte[] request) {
    Status status = statusOf(marshaller, request);
    assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(status.getDescription()).startsWith("too many messages or headers");
  }

  private static Status statusOf(ParsedRequest.Marshaller<?> marshaller, byte[] request) {
    return marshaller.parse(new ByteArrayInputStream(request))
            instanceof ParsedRequest.NotUnderstood<?>(CallFailure failure)
        ? failure.status()
        : Status.OK;
  }
}
