package dev.vez.adapters.grpc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.ManualTime;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.PlayedCall;
import dev.vez.ports.limit.FairQuota;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.junit.jupiter.api.Test;

/** What a client is charged for a response on a stream. */
class MeteredCallTest {

  private static final int MIB = 1 << 20;

  private final FairQuota<String> unsent = new FairQuota<>("transport_bytes", "bytes", MIB, 1);
  private final ClientMemory memory =
      new ClientMemory(
          new WireBudgets(WireLimits.DEFAULT, new ManualTime()), "client", unsent, unsent);
  private final PlayedCall transport = new PlayedCall();
  private final MeteredCall<ParsedRequest<ConsumeRequest>, ConsumeResponse> call =
      new MeteredCall<>(new CallWithLateEvent(), memory, () -> {});
  private final ServerCall.Listener<ParsedRequest<ConsumeRequest>> listener =
      call.listener(new ServerCall.Listener<>() {});

  @Test
  void shouldChargeAResponseUntilTheTransportHasRoom() {
    transport.sendHeaders(new Metadata());
    transport.addRoom(1);
    call.sendMessage(
        ConsumeResponse.newBuilder()
            .setMessage(Message.newBuilder().setPayload(ByteString.copyFrom(new byte[2 * MIB])))
            .build());
    assertThat(memory.hasRoom(() -> {})).isFalse();

    transport.addRoom(1);
    listener.onReady();
    assertThat(memory.hasRoom(() -> {})).isTrue();
  }

  /** The event that there was room before a message arrives while that message is being sent. */
  private final class CallWithLateEvent
      extends SimpleForwardingServerCall<ParsedRequest<ConsumeRequest>, ConsumeResponse> {

    CallWithLateEvent() {
      super(transport);
    }

    @Override
    public void sendMessage(ConsumeResponse response) {
      listener.onReady();
      super.sendMessage(response);
    }
  }
}
