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
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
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
 *
 * <p>An argument that is null, out of range or not valid Unicode is rejected at once, with a {@link
 * NullPointerException} or {@link IllegalArgumentException} that names it.
 *
 * <p>The threads of the client do not keep a program running. If the program ends before it has
 * closed the client, a shutdown hook closes the consumers of {@link #subscribe}, which lets running
 * jobs finish, and waits for the messages that were sent.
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
  private final Warnings warnings = new Warnings();
  private final Thread shutdownHook = new Thread(this::beforeExit, "vez-shutdown");

  // What has not ended yet.
  private final Set<Producer> producers = ConcurrentHashMap.newKeySet();
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<?>> enqueues = ConcurrentHashMap.newKeySet();

  /** Creates a client over an existing channel. */
  VezClient(ManagedChannel channel, ClientOptions options) {
    this.channel = channel;
    this.options = options;
    this.handlers = newHandlers();
    this.timer = Executors.newSingleThreadScheduledExecutor(task -> daemon(task, "vez-timer"));
    try {
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    } catch (IllegalStateException exiting) {
      // A shutdown hook of the program has created this client, and must close it.
    }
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
    if (!options.apiKey().isEmpty()
        && options.tls() == null
        && addresses.stream().anyMatch(each -> !each.secure() && !each.isLoopback())) {
      Warnings.log(
          "The API key is sent in clear text to " + addresses + ". Use https:// to protect it");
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
        .orTimeout(Arguments.nanos(options.connectTimeout()), TimeUnit.NANOSECONDS)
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
    Objects.requireNonNull(request, "request");
    Arguments.positive("timeout", timeout);
    CompletableFuture<R> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            method,
            CallOptions.DEFAULT.withDeadlineAfter(Arguments.nanos(timeout), TimeUnit.NANOSECONDS)),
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
        DeleteQueueRequest.newBuilder().setQueue(Arguments.text("queue", queue)).build());
  }

  /** Lists all queues. */
  public CompletionStage<ListQueuesResponse> listQueues() {
    return call(FilaAdminGrpc.getListQueuesMethod(), ListQueuesRequest.getDefaultInstance());
  }

  /** Returns statistics of one queue. */
  public CompletionStage<GetStatsResponse> queueStats(String queue) {
    return call(
        FilaAdminGrpc.getGetStatsMethod(),
        GetStatsRequest.newBuilder().setQueue(Arguments.text("queue", queue)).build());
  }

  /**
   * Sets or removes an entry of the runtime configuration. Completes once the broker uses the new
   * value.
   *
   * @param key 1 to 256 bytes of UTF-8
   * @param value at most 1,024 bytes of UTF-8; empty to remove the entry
   */
  public CompletionStage<Void> setConfig(String key, String value) {
    SetConfigRequest request =
        SetConfigRequest.newBuilder()
            .setKey(Arguments.text("key", key))
            .setValue(Arguments.text("value", value))
            .build();
    return execute(FilaAdminGrpc.getSetConfigMethod(), request);
  }

  /**
   * Sends a message in a call of its own. Completes with the message's ID once the message is
   * durable.
   */
  @SuppressWarnings("UndefinedEquals") // Futures are compared by identity, as intended.
  public CompletionStage<String> enqueue(
      String queue, Map<String, String> headers, ByteString payload) {
    EnqueueRequest request =
        EnqueueRequest.newBuilder()
            .setQueue(Arguments.text("queue", queue))
            .putAllHeaders(Arguments.headers(headers))
            .setPayload(Objects.requireNonNull(payload, "payload"))
            .build();
    CompletionStage<EnqueueResponse> answer = call(FilaServiceGrpc.getEnqueueMethod(), request);
    CompletableFuture<Void> done = new CompletableFuture<>();
    enqueues.add(done);
    return answer
        .whenComplete(
            (response, failure) -> {
              if (failure != null) {
                warnings.publishFailed(
                    queue, Objects.requireNonNullElse(failure.getCause(), failure));
              }
              enqueues.remove(done);
              done.complete(null);
            })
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
    Objects.requireNonNull(names, "names").forEach(name -> Arguments.text("names", name));
    return call(
            VezServiceGrpc.getCancelMethod(),
            CancelRequest.newBuilder()
                .setQueue(Arguments.text("queue", queue))
                .addAllNames(names)
                .build())
        .thenApply(CancelResponse::getResultsList);
  }

  /**
   * Consumes a queue until the consumer is closed or the stream ends. Does not reconnect; see
   * {@link #subscribe} for that.
   *
   * @param window maximum number of messages that the handler has at once, 1 or greater
   */
  public Consumer consume(String queue, int window, MessageHandler handler) {
    Objects.requireNonNull(handler, "handler");
    if (window < 1) {
      throw new IllegalArgumentException("Expected a window of 1 or more, but got " + window);
    }
    StreamConsumer consumer = new StreamConsumer(window, handler);
    FilaServiceGrpc.newStub(channel)
        .withExecutor(handlers)
        .consume(
            ConsumeRequest.newBuilder().setQueue(Arguments.text("queue", queue)).build(), consumer);
    return consumer;
  }

  /** Creates a producer with default options. It opens its own stream with the first message. */
  public Producer producer() {
    return producer(ProducerOptions.DEFAULT);
  }

  /** Creates a producer. It opens its own stream with the first message. */
  public Producer producer(ProducerOptions producerOptions) {
    checkOpen();
    Producer producer = new Producer(channel, producerOptions, warnings);
    producers.add(producer);
    var unused = producer.ended().thenRun(() -> producers.remove(producer));
    return producer;
  }

  /**
   * Subscribes to a queue until the consumer is closed, its limit is reached, or the broker rejects
   * the subscription for good, for example because the API key was revoked. If the stream breaks,
   * the consumer opens a new one. If the queue does not exist, it logs a warning and waits for it.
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
   * SubscribeOptions#shutdownTimeout}, and sends their settlements. Messages that no handler has
   * started return to the queue.
   */
  public Consumer subscribe(
      String queue, SubscribeOptions subscribeOptions, DeliveryHandler handler) {
    Arguments.text("queue", queue);
    Objects.requireNonNull(handler, "handler");
    checkOpen();
    Subscriber subscriber =
        new Subscriber(channel, queue, subscribeOptions, handler, handlers, timer);
    subscribers.add(subscriber);
    var unused = subscriber.ended().whenComplete((end, failure) -> subscribers.remove(subscriber));
    subscriber.start();
    return subscriber;
  }

  /** Acks a leased message. The broker removes it. */
  public CompletionStage<Void> ack(String queue, String messageId) {
    AckRequest request =
        AckRequest.newBuilder()
            .setQueue(Arguments.text("queue", queue))
            .setMessageId(messageId)
            .build();
    return execute(FilaServiceGrpc.getAckMethod(), request);
  }

  /**
   * Nacks a leased message after a failed attempt.
   *
   * @param error what went wrong, for the queue's {@code on_failure} script; may be empty
   */
  public CompletionStage<Void> nack(String queue, String messageId, String error) {
    NackRequest request =
        NackRequest.newBuilder()
            .setQueue(Arguments.text("queue", queue))
            .setMessageId(messageId)
            .setError(Arguments.sanitized(error, Delivery.ERROR_CODE_POINTS_MAX))
            .build();
    return execute(FilaServiceGrpc.getNackMethod(), request);
  }

  /**
   * Closes the producers, which waits for their messages. Then it ends all calls and consumers at
   * once, and closes the connections. To let running jobs finish, close their consumers first.
   * Idempotent.
   */
  @Override
  public void close() {
    producers.forEach(Producer::close);
    awaitEnqueues();
    subscribers.forEach(each -> each.abort(Failures.closed()));
    channel.shutdownNow();
    try {
      boolean unused = channel.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    handlers.shutdown();
    timer.shutdownNow();
    warnings.flush();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException exiting) {
      // The hook is already running, and finds nothing left to do.
    }
  }

  private void checkOpen() {
    if (channel.isShutdown()) {
      throw new IllegalStateException("The client is closed");
    }
  }

  /** Leaves the client open, because other shutdown hooks may still use it. */
  private void beforeExit() {
    List<Thread> closers =
        subscribers.stream().map(each -> daemon(each::close, "vez-close")).toList();
    closers.forEach(Thread::start);
    try {
      for (Thread closer : closers) {
        closer.join();
      }
      for (Producer producer : producers) {
        producer.drain();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    awaitEnqueues();
    warnings.flush();
  }

  private void awaitEnqueues() {
    CompletableFuture.allOf(enqueues.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, Arguments.nanos(options.callTimeout()), TimeUnit.NANOSECONDS)
        .join();
  }

  /** Makes a call whose response is empty. */
  private <Q> CompletionStage<Void> execute(MethodDescriptor<Q, ?> method, Q request) {
    return call(method, request).thenAccept(response -> {});
  }
}
