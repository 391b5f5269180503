package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionStage;

/** Calls and their failures, for several tests. */
final class TestCalls {

  private TestCalls() {}

  /** Makes one call over a client's connection, without retries. Returns the message ID. */
  static String enqueue(VezClient client) {
    try {
      return FilaServiceGrpc.newBlockingStub(client.unwrap(Channel.class))
          .enqueue(EnqueueRequest.getDefaultInstance())
          .getMessageId();
    } catch (StatusRuntimeException failure) {
      throw VezException.of(failure);
    }
  }

  /** Waits for a stage that must fail. */
  static VezException failureOf(CompletionStage<?> stage) {
    return (VezException) assertThatThrownBy(stage.toCompletableFuture()::join).cause().actual();
  }
}
