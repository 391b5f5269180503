package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.api.PublishInput;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublishCodecTest {

  @Test
  void shouldEncodeDeclaredSchedulesWhateverTheOrderOfTheirHeaders() {
    DeclareSchedulesRequest.Builder request = DeclareSchedulesRequest.newBuilder();
    request.addSchedulesBuilder().putHeaders("a", "1").putHeaders("b", "2");
    request.addSchedulesBuilder().putHeaders("b", "2").putHeaders("a", "1");

    List<PublishInput.Message> messages = PublishCodec.declaration(request.build(), 1).messages();

    assertThat(messages.getFirst().content().encoded())
        .isEqualTo(messages.getLast().content().encoded());
  }
}
