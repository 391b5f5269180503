package dev.vez.client;

import com.google.protobuf.ByteString;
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
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client of a broker or cluster. Thread-safe: create one client and share it.
 *
 * <p>The methods that return a {@link CompletionStage} never block. The stages complete on a gRPC
 * thread: run slow continuations on another thread, for example with {@code thenApplyAsync}. A
 * stage that fails does so with a {@link VezException}. The client does not retry these calls;
 * {@link #producer} and {@link #subscribe} do retry.
 */
public final class VezClient implements AutoCloseable {

  private static final long CLOSE_WAIT_SECONDS = 2;

  /**
   * Time without traffic after which the client pings the node. Otherwise, consumers would never
   * notice that the node hangs, or has lost its power or its network. gRPC allows no shorter time.
   */
  private static final long PING_SECONDS = 10;

  /** A node that does not answer in this time is replaced by another. */
  private static final long PING_TIMEOUT_SECONDS = 10;

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  static {
    LoadBalancerRegistry.getDefaultRegistry().register(new FirstToAnswer.Provider());
  }

  private final ManagedChannel channel;
  private final ExecutorService handlers;
  private final ScheduledExecutorService timer;

  private final ClientOptions options;

  /** Creates a client over an existing channel. */
  VezClient(ManagedChannel channel, ClientOptions options) {
    this.channel = channel;
    this.options = options;
    this.handlers = newHandlers();
    this.timer = Executors.newSingleThreadScheduledExecutor(task -> daemon(task, "vez-timer"));
  }

  /**
   * Virtual threads are cheap to wake. Before Java 24, synchronized blocks can pin their carriers.
   */
  private static ExecutorService newHandlers() {
    if (Runtime.version().feature() < 24) {
      return Executors.newCachedThreadPool(task -> daemon(task, "vez-handler"));
    }
    try { // The client is compiled for Java 17.
      return (ExecutorService)
          Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Cannot create virtual threads", e);
    }
  }

  static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Creates a client of the broker at {@code address}. It connects with the first call. */
  public static VezClient of(BrokerAddress address) {
    return of(address, ClientOptions.DEFAULT);
  }

  /** Creates a client of the broker at {@code address}. It connects with the first call. */
  public static VezClient of(BrokerAddress address, ClientOptions options) {
    return of(List.of(address), options);
  }

  /**
   * Creates a client of a cluster. It connects with the first call, to one of the nodes, and
   * continues at another one if that node fails. Connections use TLS if the addresses or the
   * options require it.
   *
   * @param addresses of some or all nodes; see {@link BrokerAddress#parseAll}
   * @throws IllegalArgumentException if only some addresses require TLS, or if a file of the TLS
   *     options cannot be read
   */
  public static VezClient of(List<BrokerAddress> addresses, ClientOptions options) {
    if (addresses.stream().map(BrokerAddress::secure).distinct().count() != 1) {
      throw new IllegalArgumentException(
          "Expected addresses that all begin with http://, or all with https://, but got "
              + addresses);
    }
    NameResolverRegistry names = new NameResolverRegistry();
    names.register(new NodeResolver.Provider(addresses.stream().distinct().toList()));
    ManagedChannel channel =
        Grpc.newChannelBuilder("vez:///", credentials(addresses.get(0), options), names)
            .defaultLoadBalancingPolicy(FirstToAnswer.Provider.POLICY)
            .intercept(interceptors(options.apiKey()))
            .directExecutor()
            .maxInboundMessageSize(options.maxMessageBytes())
            .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .keepAliveWithoutCalls(true)
            .build();
    return new VezClient(channel, options);
  }

  private static ChannelCredentials credentials(BrokerAddress address, ClientOptions options) {
    TlsOptions tls = options.tls();
    if (tls == null) {
      return address.secure()
          ? TlsOptions.DEFAULT.credentials()
          : InsecureChannelCredentials.create();
    }
    return tls.credentials();
  }

  /** Adds the token to each call. */
  private static List<ClientInterceptor> interceptors(String apiKey) {
    if (apiKey.isEmpty()) {
      return List.of();
    }
    Metadata headers = new Metadata();
    headers.put(AUTHORIZATION, "Bearer " + apiKey);
    return List.of(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /**
   * Connects without making a call, to find out early whether the broker can be reached.
   *
   * @return fails with UNAVAILABLE if the first attempt fails or exceeds the connect timeout
   */
  public CompletionStage<Void> connect() {
    CompletableFuture<Void> connected = new CompletableFuture<>();
    watch(connected);
    return connected
        .orTimeout(options.connectTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            cause -> CompletableFuture.failedFuture(Failures.unreachable(channel, cause)));
  }

  private void watch(CompletableFuture<Void> connected) {
    ConnectivityState state = channel.getState(true);
    switch (state) {
      case READY -> connected.complete(null);
      case TRANSIENT_FAILURE, SHUTDOWN ->
          connected.completeExceptionally(new ConnectException(state.name()));
      case IDLE, CONNECTING -> channel.notifyWhenStateChanged(state, () -> watch(connected));
    }
  }

  /**
   * Makes a call for which this class has no method, for example to administer queues, API keys or
   * a cluster. The methods and messages are those of {@code dev.vez.protos} (docs/api.md).
   *
   * <pre>{@code
   * client
   *     .call(
   *         VezAdminGrpc.getExplainMethod(),
   *         ExplainRequest.newBuilder().setQueue("orders").build())
   *     .thenAccept(response -> System.out.println(response.getState()));
   * }</pre>
   */
  public <Q, R> CompletionStage<R> call(MethodDescriptor<Q, R> method, Q request) {
    return call(method, request, options.callTimeout());
  }

  /**
   * Like {@link #call(MethodDescriptor, Object)}, with another timeout. A redrive or purge of many
   * messages can take long.
   */
  public <Q, R> CompletionStage<R> call(
      MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            method, CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)),
        request,
        new StreamObserver<R>() {
          private @Nullable R response;

          @Override
          public void onNext(R value) {
            response = value;
          }

          @Override
          public void onError(Throwable failure) {
            answer.completeExceptionally(
                Failures.of(Status.fromThrowable(failure), Status.trailersFromThrowable(failure)));
          }

          @Override
          public void onCompleted() {
            answer.complete(response);
          }
        });
    return answer.minimalCompletionStage();
  }

  /**
   * Creates a queue and its dead-letter queue. Completes with the queue's name once the queue can
   * be used.
   */
  public CompletionStage<String> createQueue(NewQueue queue) {
    return call(FilaAdminGrpc.getCreateQueueMethod(), queue.request())
        .thenApply(CreateQueueResponse::getQueueId);
  }

  /** Deletes a queue and its dead-letter queue, with all their messages. */
  public CompletionStage<Void> deleteQueue(String queue) {
    return execute(
        FilaAdminGrpc.getDeleteQueueMethod(),
        DeleteQueueRequest.newBuilder().setQueue(queue).build());
  }

  /** Lists all queues. */
  public CompletionStage<ListQueuesResponse> listQueues() {
    return call(FilaAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance());
  }

  /** Returns statistics of one queue. */
  public CompletionStage<GetStatsResponse> queueStats(String queue) {
    return call(
        FilaAdminGrpc.getGetStatsMethod(), GetStatsRequest.newBuilder().setQueue(queue).build());
  }

  /**
   * Sets or removes an entry of the runtime configuration. Completes once the broker uses the new
   * value.
   *
   * @param key 1 to 256 bytes of UTF-8
   * @param value at most 1,024 bytes of UTF-8; empty to remove the entry
   */
  public CompletionStage<Void> setConfig(String key, String value) {
    SetConfigRequest request = SetConfigRequest.newBuilder().setKey(key).setValue(value).build();
    return execute(FilaAdminGrpc.getSetConfigMethod(), request);
  }

  /**
   * Sends a message in a call of its own. Completes with the message's ID once the message is
   * durable.
   */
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
   * Cancels messages by the names that their producers have given them ({@link SendOptions}).
   *
   * @param names 1 to 1,000
   * @return one result for each name, in order. A cancelled message is never delivered again, also
   *     after a leader change
   */
  public CompletionStage<List<CancelResult>> cancel(String queue, List<String> names) {
    return call(
            VezServiceGrpc.getCancelMethod(),
            CancelRequest.newBuilder().setQueue(queue).addAllNames(names).build())
        .thenApply(CancelResponse::getResultsList);
  }

  /**
   * Consumes a queue until the consumer is closed or the stream ends. Does not reconnect; see
   * {@link #subscribe} for that.
   *
   * @param window maximum number of messages that the handler has at once, 1 or greater
   */
  public Consumer consume(String queue, int window, MessageHandler handler) {
    if (window < 1) {
      throw new IllegalArgumentException("Expected a window of 1 or more, but got " + window);
    }
    StreamConsumer consumer = new StreamConsumer(window, handler);
    FilaServiceGrpc.newStub(channel)
        .withExecutor(handlers)
        .consume(ConsumeRequest.newBuilder().setQueue(queue).build(), consumer);
    return consumer;
  }

  /** Creates a producer with default options. It opens its own stream with the first message. */
  public Producer producer() {
    return producer(ProducerOptions.DEFAULT);
  }

  /** Creates a producer. It opens its own stream with the first message. */
  public Producer producer(ProducerOptions producerOptions) {
    return new Producer(channel, producerOptions);
  }

  /**
   * Subscribes to a queue until the consumer is closed, its limit is reached, or the broker rejects
   * the subscription for good, for example because the queue does not exist. If the stream breaks,
   * the consumer opens a new one.
   *
   * <pre>{@code
   * Consumer consumer =
   *     client.subscribe(
   *         "orders",
   *         SubscribeOptions.DEFAULT.withConcurrency(10),
   *         delivery -> System.out.println(delivery.message().payload().toStringUtf8()));
   * }</pre>
   *
   * <p>{@link Consumer#close} waits for running handlers, up to {@link
   * SubscribeOptions#closeTimeout}, and sends their settlements. Messages that no handler has
   * started return to the queue.
   */
  public Consumer subscribe(
      String queue, SubscribeOptions subscribeOptions, DeliveryHandler handler) {
    Subscriber subscriber =
        new Subscriber(channel, queue, subscribeOptions, handler, handlers, timer);
    subscriber.start();
    return subscriber;
  }

  /** Acks a leased message. The broker removes it. */
  public CompletionStage<Void> ack(String queue, String messageId) {
    AckRequest request = AckRequest.newBuilder().setQueue(queue).setMessageId(messageId).build();
    return execute(FilaServiceGrpc.getAckMethod(), request);
  }

  /**
   * Nacks a leased message after a failed attempt.
   *
   * @param error what went wrong, for the queue's {@code on_failure} script; may be empty
   */
  public CompletionStage<Void> nack(String queue, String messageId, String error) {
    NackRequest request =
        NackRequest.newBuilder().setQueue(queue).setMessageId(messageId).setError(error).build();
    return execute(FilaServiceGrpc.getNackMethod(), request);
  }

  /** Ends all calls and consumers and closes the connections. */
  @Override
  public void close() {
    channel.shutdownNow();
    try {
      boolean unused = channel.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    handlers.shutdown();
    timer.shutdownNow();
  }

  /** Makes a call whose response is empty. */
  private <Q> CompletionStage<Void> execute(MethodDescriptor<Q, ?> method, Q request) {
    return call(method, request).thenAccept(response -> {});
  }
}
