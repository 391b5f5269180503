package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.PublishInput;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublishCodecTest {

  @Test
  void shouldEncodeDeclaredSchedulesWhateverTheOrderOfTheirHeaders() {
    DeclareSchedulesRequest.Builder request = DeclareSchedulesRequest.newBuilder();
    request.addSchedulesBuilder().putHeaders("a", "1").putHeaders("b", "2");
    request.addSchedulesBuilder().putHeaders("b", "2").putHeaders("a", "1");

    List<PublishInput.Message> messages =
        PublishCodec.declaration(arrived(request.build()), 1).messages();

    assertThat(messages.getFirst().content().encoded())
        .isEqualTo(messages.getLast().content().encoded());
  }

  @Test
  void shouldEncodeAPublishedScheduleLikeADeclaredOne() {
    NewMessage.Builder schedule = NewMessage.newBuilder().putHeaders("b", "2").putHeaders("a", "1");
    schedule.putLimits("y", 2).putLimits("x", 1).getRepeatBuilder().setEveryMs(1_000);
    PublishRequest request = PublishRequest.newBuilder().addMessages(schedule).build();
    var declaration = DeclareSchedulesRequest.newBuilder().addSchedules(schedule).build();

    PublishInput published = PublishCodec.input(arrived(request), 1, null);

    assertThat(published.messages().getFirst().content())
        .isEqualTo(
            PublishCodec.declaration(arrived(declaration), 1).messages().getFirst().content());
  }

  @Test
  void shouldKeepTheFieldsOfClientsInASchedule() {
    UnknownFieldSet field = UnknownFieldSet.newBuilder().mergeVarintField(1_000, 7).build();
    PublishRequest.Builder request = PublishRequest.newBuilder();
    request.addMessagesBuilder().setUnknownFields(field).getRepeatBuilder().setEveryMs(1_000);
    var parsed =
        (Understood<PublishRequest>)
            ParsedRequest.Marshaller.of(VezServiceGrpc.getPublishMethod())
                .parse(request.build().toByteString().newInput());

    PublishInput published = PublishCodec.input(parsed, 1, null);

    assertThat(published.messages().getFirst().content().encoded().toByteArray())
        .isEqualTo(field.toByteArray());
  }

  private static <Q extends Message> Understood<Q> arrived(Q request) {
    return new Understood<>(
        request,
        Bytes.wrap(request.toByteArray()),
        request.getSerializedSize(),
        /* hasUnknownOption= */ false);
  }
}
