package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.SettleRequest;
import org.junit.jupiter.api.Test;

class SettleCodecTest {

  @Test
  void shouldRejectARetryKeyInAnAck() {
    SettleRequest.Builder builder = SettleRequest.newBuilder();
    builder
        .addDoneBuilder()
        .setLeaseId(LeaseToken.of(new MessageId(1, 2), new LeaseId(3, 4)))
        .addPublishBuilder()
        .getRetryBuilder()
        .setKey("random");
    SettleRequest request = builder.build();

    assertThat(SettleCodec.input("orders", request, Bytes.wrap(request.toByteArray()), false))
        .isInstanceOf(Result.Rejected.class)
        .asString()
        .contains("done.publish.retry");
  }
}
