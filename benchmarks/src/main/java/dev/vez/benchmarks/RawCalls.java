package dev.vez.benchmarks;

import com.google.protobuf.ByteString;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Asynchronous calls that the client lacks, over its connection. Most belong to fila.v1. */
public final class RawCalls {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** An open stream. */
  public interface Stream extends AutoCloseable {
    @Override
    void close();
  }

  private RawCalls() {}

  public static <Q, R> CompletableFuture<R> call(
      VezClient client, MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        client
            .unwrap(Channel.class)
            .newCall(method, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT)),
        request,
        new StreamObserver<R>() {
          @Override
          public void onNext(R response) {
            answer.complete(response);
          }

          @Override
          public void onError(Throwable failure) {
            answer.completeExceptionally(VezException.of(failure));
          }

          @Override
          public void onCompleted() {}
        });
    return answer;
  }

  public static CompletableFuture<?> createQueue(VezClient client, String queue) {
    return call(
        client,
        FilaAdminGrpc.getCreateQueueMethod(),
        CreateQueueRequest.newBuilder().setName(queue).build());
  }

  public static CompletableFuture<?> deleteQueue(VezClient client, String queue) {
    return call(
        client,
        FilaAdminGrpc.getDeleteQueueMethod(),
        DeleteQueueRequest.newBuilder().setQueue(queue).build());
  }

  public static CompletableFuture<?> enqueue(
      VezClient client, String queue, Map<String, String> headers, ByteString payload) {
    return call(
        client,
        FilaServiceGrpc.getEnqueueMethod(),
        EnqueueRequest.newBuilder()
            .setQueue(queue)
            .putAllHeaders(headers)
            .setPayload(payload)
            .build());
  }

  public static CompletableFuture<?> ack(VezClient client, String queue, String messageId) {
    return call(
        client,
        FilaServiceGrpc.getAckMethod(),
        AckRequest.newBuilder().setQueue(queue).setMessageId(messageId).build());
  }

  /**
   * Consumes a queue.
   *
   * @param window maximum number of messages whose stages have not completed
   * @param handler gets one message at a time, on a network thread; must not block
   */
  public static Stream consume(
      VezClient client, String queue, int window, Function<Message, CompletionStage<?>> handler) {
    ClientCall<ConsumeRequest, ConsumeResponse> call =
        client
            .unwrap(Channel.class)
            .newCall(FilaServiceGrpc.getConsumeMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(ConsumeResponse response) {
            if (response.hasMessage()) {
              var _ = handler.apply(response.getMessage()).thenRun(() -> call.request(1));
            } else {
              call.request(1);
            }
          }
        },
        new Metadata());
    call.request(window);
    call.sendMessage(ConsumeRequest.newBuilder().setQueue(queue).build());
    call.halfClose();
    return () -> call.cancel("the measurement has ended", null);
  }
}
