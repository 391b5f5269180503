package dev.vez.systemtests.harness;

import com.google.protobuf.ByteString;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezClient;
import dev.vez.client.VezException;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.CreateQueueResponse;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.EnqueueResponse;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.fila.v1.ListQueuesResponse;
import dev.vez.protos.fila.v1.NackRequest;
import dev.vez.protos.fila.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A {@link VezClient}, and the calls that it lacks: {@code fila.v1} and administration. These calls
 * are never repeated, so a test sees each answer of the broker. They fail with a {@link
 * VezException}.
 */
public final class TestClient implements AutoCloseable {

  private final VezClient vez;
  private final Channel channel;
  private final Duration timeout;

  private TestClient(List<BrokerAddress> addresses, ClientOptions options) {
    this.vez = VezClient.of(addresses, options);
    this.channel = vez.unwrap(Channel.class);
    this.timeout = options.timeout();
  }

  public static TestClient of(BrokerAddress address) {
    return of(address, ClientOptions.DEFAULT);
  }

  public static TestClient of(BrokerAddress address, ClientOptions options) {
    return of(List.of(address), options);
  }

  public static TestClient of(List<BrokerAddress> addresses, ClientOptions options) {
    return new TestClient(addresses, options);
  }

  /** The client that applications use, on the same connection. */
  public VezClient vez() {
    return vez;
  }

  public CompletionStage<Void> connect() {
    return vez.connect();
  }

  public Producer producer() {
    return producer(ProducerOptions.DEFAULT);
  }

  public Producer producer(ProducerOptions options) {
    return vez.producer(options);
  }

  /** Starts a worker of {@code vez.v1}. */
  public Consumer subscribe(String queue, ConsumeOptions options, JobHandler handler) {
    return vez.consume(queue, options, handler);
  }

  /** Waits for this number of jobs, and returns them in the queue's order once they are acked. */
  public List<Job> take(String queue, int count) {
    return collect(queue, count, ConsumeOptions.DEFAULT.withPrefetch(1));
  }

  /**
   * Faster than {@link #take}, but if this process stalls, the client releases its prefetched jobs,
   * and later ones can overtake them.
   */
  public List<Job> takeInAnyOrder(String queue, int count) {
    return collect(queue, count, ConsumeOptions.DEFAULT);
  }

  private List<Job> collect(String queue, int count, ConsumeOptions options) {
    List<Job> taken = new CopyOnWriteArrayList<>();
    try (Consumer consumer = subscribe(queue, options.withMaxJobs(count), taken::add)) {
      consumer.ended().toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
    }
    return taken;
  }

  public <Q, R> CompletionStage<R> call(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, timeout);
  }

  public <Q, R> CompletionStage<R> call(MethodDescriptor<Q, R> method, Q request, Duration limit) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(limit)),
        request,
        new StreamObserver<R>() {
          private @Nullable R response;

          @Override
          public void onNext(R value) {
            response = value;
          }

          @Override
          public void onError(Throwable failure) {
            answer.completeExceptionally(VezException.of(failure));
          }

          @Override
          public void onCompleted() {
            answer.complete(response);
          }
        });
    return answer.minimalCompletionStage();
  }

  // fila.v1

  public CompletionStage<String> createQueue(NewQueue queue) {
    return call(FilaAdminGrpc.getCreateQueueMethod(), queue.request())
        .thenApply(CreateQueueResponse::getQueueId);
  }

  public CompletionStage<Void> deleteQueue(String queue) {
    return execute(
        FilaAdminGrpc.getDeleteQueueMethod(),
        DeleteQueueRequest.newBuilder().setQueue(queue).build());
  }

  public CompletionStage<ListQueuesResponse> listQueues() {
    return call(FilaAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance());
  }

  public CompletionStage<GetStatsResponse> queueStats(String queue) {
    return call(
        FilaAdminGrpc.getGetStatsMethod(), GetStatsRequest.newBuilder().setQueue(queue).build());
  }

  public CompletionStage<Void> setConfig(String key, String value) {
    return execute(
        FilaAdminGrpc.getSetConfigMethod(),
        SetConfigRequest.newBuilder().setKey(key).setValue(value).build());
  }

  /** Overrides settings of a queue. */
  public CompletionStage<Void> override(String queue, Settings.Builder settings) {
    return execute(
        VezAdminGrpc.getOverrideMethod(),
        OverrideRequest.newBuilder()
            .setTarget(Target.newBuilder().setQueue(queue))
            .setSettings(settings)
            .build());
  }

  public CompletionStage<String> enqueue(
      String queue, Map<String, String> headers, ByteString payload) {
    EnqueueRequest request =
        EnqueueRequest.newBuilder()
            .setQueue(queue)
            .putAllHeaders(headers)
            .setPayload(payload)
            .build();
    return call(FilaServiceGrpc.getEnqueueMethod(), request)
        .thenApply(EnqueueResponse::getMessageId);
  }

  /**
   * Consumes a queue until the consumer is closed or the stream ends. Does not reconnect.
   *
   * @param window maximum number of messages that the handler has at once
   */
  public Consumer consume(String queue, int window, MessageHandler handler) {
    StreamConsumer consumer = new StreamConsumer(window, handler);
    FilaServiceGrpc.newStub(channel)
        .withExecutor(Thread::startVirtualThread)
        .consume(ConsumeRequest.newBuilder().setQueue(queue).build(), consumer);
    return consumer;
  }

  public CompletionStage<Void> ack(String queue, String messageId) {
    return execute(
        FilaServiceGrpc.getAckMethod(),
        AckRequest.newBuilder().setQueue(queue).setMessageId(messageId).build());
  }

  public CompletionStage<Void> nack(String queue, String messageId, String error) {
    return execute(
        FilaServiceGrpc.getNackMethod(),
        NackRequest.newBuilder().setQueue(queue).setMessageId(messageId).setError(error).build());
  }

  private <Q> CompletionStage<Void> execute(MethodDescriptor<Q, ?> method, Q request) {
    return call(method, request).thenAccept(_ -> {});
  }

  @Override
  public void close() {
    vez.close();
  }
}
