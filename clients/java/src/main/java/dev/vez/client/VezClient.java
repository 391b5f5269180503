package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.Environment;
import dev.vez.client.internal.Threads;
import dev.vez.client.internal.Warnings;
import dev.vez.client.internal.connection.AdminChannel;
import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Channels;
import dev.vez.client.internal.connection.RetryingCalls;
import dev.vez.client.internal.publisher.PublishWarnings;
import dev.vez.client.internal.worker.Now;
import dev.vez.client.internal.worker.Subscriber;
import dev.vez.client.internal.worker.Worker;
import dev.vez.protos.vez.v1.CancelAllRequest;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of a broker or a cluster. Thread-safe: create one client and share it.
 *
 * <pre>{@code
 * try (VezClient vez = VezClient.fromEnvironment()) {
 *   vez.declareQueue("reports", Settings.of().perTenant(Limits.of().concurrency(3)));
 *   vez.publish(Message.of("reports", "2026-12").tenant("acme"));
 *   vez.consume("reports", 10, job -> System.out.println(job.tenant() + " " + job.text()));
 *   vez.run();
 * }
 * }</pre>
 *
 * <p>The client connects lazily. Calls block until the broker has answered. They are retried while
 * a broker restarts or a cluster elects a leader, and throw a {@link VezException} if they fail or
 * exceed {@link ClientOptions#timeout}. {@link Producer} describes when a message is sent again.
 *
 * <p>An argument that is null, out of range or not valid Unicode is rejected at once, with a {@link
 * NullPointerException} or {@link IllegalArgumentException} that names it.
 *
 * <p>The client's threads do not keep the JVM alive. If the program ends before it has closed the
 * client, a shutdown hook closes the consumers, which lets running jobs finish, and waits for the
 * messages that were sent.
 */
public final class VezClient implements Publisher, AutoCloseable {

  /** The broker waits at most this long for a job to end. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

  /** Keeps a lookup from spinning if the broker does not wait. */
  private static final long LOOKUP_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ManagedChannel channel;
  private final RetryingCalls calls;
  private final HeldSchedules heldSchedules;
  private final Worker worker;
  private final ClientOptions options;
  private final PublishWarnings warnings = new PublishWarnings();
  private final Thread shutdownHook = new Thread(this::drainOnShutdown, "vez-shutdown");

  /** The producers that have not ended yet. */
  private final Set<Producer> producers = ConcurrentHashMap.newKeySet();

  /** Started with the first message. Set under the lock of {@link #producers}. */
  private volatile @Nullable Producer defaultProducer;

  private volatile PendingMessages pending = (queue, tenant, key, isHandle, timeout) -> {};

  private volatile boolean isClosed;

  /** Creates a client over an existing channel. */
  VezClient(ManagedChannel channel, ClientOptions options) {
    this(channel, options, Now::read, Environment.variable("VEZ_HEARTBEAT_FILE", ""));
  }

  /** Creates a client whose consumers have this clock and heartbeat file. */
  VezClient(ManagedChannel channel, ClientOptions options, Supplier<Now> clock, String heartbeat) {
    this.channel = channel;
    this.calls = new RetryingCalls(channel, options.timeout(), VezException::from);
    this.heldSchedules = new HeldSchedules(channel, calls);
    this.options = options;
    this.worker = new Worker(channel, options.workerName(), clock, heartbeat);
    try {
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    } catch (IllegalStateException exiting) {
      // A shutdown hook of the program has created this client, and must close it.
    }
  }

  /** Like {@link #fromEnvironment(ClientOptions)}, with the default options. */
  public static VezClient fromEnvironment() {
    return fromEnvironment(ClientOptions.DEFAULT);
  }

  /**
   * Creates a client of the broker or cluster that the environment variable {@code VEZ_ADDR} names,
   * by default {@code http://localhost:5555}. Unless the options set them, the API key is {@code
   * VEZ_API_KEY}, and an {@code https://} address trusts the certificates in the file {@code
   * VEZ_TLS_CA_CERT}.
   *
   * @throws IllegalArgumentException if a variable is invalid, or a file cannot be read
   */
  public static VezClient fromEnvironment(ClientOptions options) {
    List<BrokerAddress> addresses =
        BrokerAddress.parseAll(Environment.variable("VEZ_ADDR", "http://localhost:5555"));
    ClientOptions all =
        options.apiKey().isEmpty()
            ? options.withApiKey(Environment.variable("VEZ_API_KEY", ""))
            : options;
    String authorities = Environment.variable("VEZ_TLS_CA_CERT", "");
    TlsOptions tls = Objects.requireNonNullElse(all.tls(), TlsOptions.DEFAULT);
    if (tls.caCertificates() == null && addresses.get(0).secure() && !authorities.isEmpty()) {
      all = all.withTls(new TlsOptions(Path.of(authorities), tls.certificate(), tls.key()));
    }
    return of(addresses, all);
  }

  /** Creates a client of the broker at {@code address}, with the default options. */
  public static VezClient of(BrokerAddress address) {
    return of(address, ClientOptions.DEFAULT);
  }

  /** Creates a client of the broker at {@code address}. */
  public static VezClient of(BrokerAddress address, ClientOptions options) {
    return of(List.of(address), options);
  }

  /**
   * Creates a client of a cluster. It connects lazily to one of the nodes, and fails over to
   * another if that node goes down. Connections use TLS if the addresses or the options require it.
   *
   * @param addresses of some or all nodes; see {@link BrokerAddress#parseAll}
   * @throws IllegalArgumentException if only some addresses require TLS, or if a file of the TLS
   *     options cannot be read
   */
  public static VezClient of(List<BrokerAddress> addresses, ClientOptions options) {
    if (addresses.stream().map(BrokerAddress::secure).distinct().count() != 1) {
      throw new IllegalArgumentException("Cannot mix http:// and https:// addresses: " + addresses);
    }
    if (!options.apiKey().isEmpty()
        && options.tls() == null
        && addresses.stream().anyMatch(each -> !each.secure() && !each.isLoopback())) {
      Warnings.log(
          "The API key is sent in clear text to " + addresses + ". Use https:// to protect it");
    }
    return new VezClient(channel(addresses, options).build(), options);
  }

  static ManagedChannelBuilder<?> channel(List<BrokerAddress> addresses, ClientOptions options) {
    return Channels.builder(
        addresses.stream().map(BrokerAddress::node).toList(),
        credentials(addresses.get(0), options),
        options.apiKey(),
        options.maxMessageBytes());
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

  /**
   * Connects without making a call, to find out early whether the broker can be reached.
   *
   * @return fails with UNAVAILABLE if the first attempt fails or exceeds the connect timeout
   */
  public CompletionStage<Void> connect() {
    return VezException.translate(Channels.connect(channel, options.connectTimeout()));
  }

  /**
   * Returns the client's connection, for calls that this class lacks, such as {@code fila.v1}. The
   * only type is {@code io.grpc.Channel}; use it with the stubs of {@code dev.vez.protos}
   * (docs/reference/api.md).
   *
   * @throws IllegalArgumentException for any other type
   */
  public <T> T unwrap(Class<T> type) {
    if (type != Channel.class) {
      throw new IllegalArgumentException("type must be io.grpc.Channel, but is " + type);
    }
    return type.cast(channel);
  }

  RetryingCalls calls() {
    return calls;
  }

  HeldSchedules heldSchedules() {
    return heldSchedules;
  }

  // Settings

  /** Creates a queue and its dead-letter queue if they are missing. Changes no settings. */
  public void declareQueue(String queue) {
    declareQueue(queue, Settings.of());
  }

  /**
   * Creates a queue if it is missing, and replaces its declared settings: omitted settings return
   * to their defaults, except for scripts. An operator's overrides stay, and the client logs a
   * warning if they hide declared values. With {@link Settings#of()} alone, it only creates the
   * queue. Requires admin permission for the queue.
   */
  public void declareQueue(String queue, Settings settings) {
    DeclareRequest.Builder request = declaration(target(queue), settings);
    declare("Queue " + queue, settings.isNone() ? request.clearSettings() : request);
  }

  /**
   * Declares the settings of one tenant of an existing queue, in place of the queue's {@link
   * Settings#perTenant}; otherwise like {@link #declareQueue(String, Settings)}.
   */
  public void declareTenant(String queue, String tenant, Settings settings) {
    Target.Builder target = target(queue).setTenant(Arguments.text("tenant", tenant));
    declare("Queue " + queue + ", tenant " + tenant, declaration(target, settings));
  }

  /**
   * Declares the settings of a shared limit such as {@code llm:tokens}, or of each limit with a
   * prefix such as {@code customer:*}; otherwise like {@link #declareQueue(String, Settings)}.
   * Requires admin permission for all queues.
   */
  public void declareLimit(String limit, Settings settings) {
    Target.Builder target = Target.newBuilder().setLimit(Arguments.text("limit", limit));
    declare("Shared limit " + limit, declaration(target, settings));
  }

  /**
   * Declares the schedules of an existing queue as a set: up to 1,000 messages with {@link
   * Message#cron} or {@link Message#every}. Schedules of the previous declaration end unless they
   * are in this one. Those from {@link #publish} are not affected, and neither {@code publish} nor
   * {@code cancel} can change declared ones. Requires admin permission for the queue.
   *
   * <p>The client holds the declaration until it is closed or declares the queue again. The newest
   * declaration that a live process holds applies, so an old release that restarts only logs a
   * warning.
   */
  public void declareSchedules(String queue, List<Message> schedules) {
    heldSchedules.declare(scheduleDeclaration(queue, schedules).build());
  }

  /**
   * Like {@link #declareSchedules}, for deployment scripts: the declaration applies in any case,
   * and is not held.
   */
  public void forceSchedules(String queue, List<Message> schedules) {
    heldSchedules.declare(scheduleDeclaration(queue, schedules).setForce(true).build());
  }

  private DeclareSchedulesRequest.Builder scheduleDeclaration(
      String queue, List<Message> schedules) {
    Arguments.text("queue", queue);
    DeclareSchedulesRequest.Builder request = DeclareSchedulesRequest.newBuilder().setQueue(queue);
    for (int i = 0; i < schedules.size(); i++) {
      NewMessage encoded = schedules.get(i).checked(options.json()).build();
      if (!schedules.get(i).queue().equals(queue) || !encoded.hasRepeat()) {
        throw VezException.invalid(
            "schedules[%d] must be a message for queue %s with cron or every".formatted(i, queue));
      }
      request.addSchedules(encoded);
    }
    return request;
  }

  private static Target.Builder target(String queue) {
    return Target.newBuilder().setQueue(Arguments.text("queue", queue));
  }

  private static DeclareRequest.Builder declaration(Target.Builder target, Settings settings) {
    return DeclareRequest.newBuilder()
        .setTarget(target)
        .setSettings(Objects.requireNonNull(settings, "settings").encode());
  }

  private void declare(String subject, DeclareRequest.Builder request) {
    List<String> hidden =
        calls.idempotent(VezAdminGrpc.getDeclareMethod(), request.build()).getHiddenList();
    if (request.hasSettings() && !hidden.isEmpty()) {
      Warnings.log(
          "%s: an operator has overridden %s, so the declared values do not apply until the"
                  .formatted(subject, String.join(", ", hidden))
              + " overrides are reset");
    }
  }

  // Publishing

  @Override
  public CompletionStage<Published> send(Message message) {
    return defaultProducer().send(message);
  }

  private Producer defaultProducer() {
    checkOpen();
    Producer producer = defaultProducer;
    return producer == null ? startDefaultProducer() : producer;
  }

  @Override
  public List<Published> publishAll(List<Message> messages) {
    return defaultProducer().publishAll(messages);
  }

  /**
   * Like {@link Message#outboxRow}, with this client's codec and headers. Does not contact the
   * broker.
   */
  public OutboxRow outboxRow(Message message) {
    return options.instrumentation().addContext(message).outboxRow(options.json());
  }

  /**
   * Validates and encodes a message that is published later, such as after a commit, and adds the
   * client's current headers. Throws like {@link Message#outboxRow}. Does not contact the broker.
   */
  public PreparedMessage prepare(Message message) {
    return PreparedMessage.of(options.instrumentation().addHeaders(message), options.json());
  }

  /**
   * For frameworks that use {@link #prepare}: makes {@code cancel} and a waiting {@code lookup}
   * first wait until such a message is published, up to the client's timeout or the lookup's wait.
   */
  public void setPendingMessages(PendingMessages messages) {
    pending = Objects.requireNonNull(messages, "messages");
  }

  private Producer startDefaultProducer() {
    synchronized (producers) {
      Producer producer = defaultProducer;
      if (producer == null) {
        producer =
            producer(
                ProducerOptions.DEFAULT
                    .withTimeout(options.timeout())
                    .withIdempotency(options.isIdempotent()));
        defaultProducer = producer;
      }
      return producer;
    }
  }

  /** Waits until every message of {@link #send} has succeeded or failed. */
  public void flush() {
    Producer producer = defaultProducer;
    if (producer != null) {
      producer.flush();
    }
  }

  /** Creates a producer with a stream and options of its own. Most programs need none. */
  public Producer producer(ProducerOptions producerOptions) {
    checkOpen();
    Producer producer = new Producer(channel, producerOptions, options, warnings);
    producers.add(producer);
    var unused = producer.sender().ended().thenRun(() -> producers.remove(producer));
    return producer;
  }

  // Batches and results

  /** Like {@link #batch(Message, Duration, Batch.Members)} with {@link Batch#TIMEOUT}. */
  public <E extends Exception> Published batch(Message followUp, Batch.Members<E> members)
      throws E {
    return batch(followUp, Batch.TIMEOUT, members);
  }

  /**
   * Runs a batch of jobs, whose members start at once. When all members are durable, it closes the
   * batch and returns the handle of its follow-up, which by default has a random unique key. The
   * follow-up is delivered when all members have ended, and has their {@link Job#counts}.
   *
   * <p>If {@code members} throws an exception, or a member is not accepted, the batch is cancelled,
   * and the exception is thrown. Members that have not started are dropped. If the follow-up is
   * {@linkplain OnConflict#SKIP skipped}, {@code members} runs, but nothing is sent.
   *
   * @param timeout a second to ten years. If the open batch gets no new member for this time, its
   *     members are cancelled, and the follow-up becomes a dead letter
   * @throws VezException with the reason {@code BATCH_CLOSED} if the batch has timed out, or was
   *     cancelled or purged, before it was closed
   */
  public <E extends Exception> Published batch(
      Message followUp, Duration timeout, Batch.Members<E> members) throws E {
    Objects.requireNonNull(members, "members");
    return OpenBatch.run(
        this::defaultProducer, calls, options, followUp.followUp(timeout), members);
  }

  /** Like {@link #lookup(Published, Duration)}, without waiting. */
  public JobStatus lookup(Published handle) {
    return lookup(handle, Duration.ZERO);
  }

  /**
   * Calls {@link #lookupById} for a handle, or uses its key if it has no ID yet.
   *
   * @throws IllegalArgumentException if the message has no {@linkplain Message#handle handle}
   */
  public JobStatus lookup(Published handle, Duration wait) {
    return handle.isFoundById()
        ? lookupById(handle.queue(), handle.tenant(), handle.id(), wait)
        : lookup(handle.queue(), handle.tenant(), handle.uniqueKey(), handle.isPending(), wait);
  }

  /**
   * Like {@link #lookup(String, String, String, Duration)}, for the one job with this ID. It must
   * have a {@linkplain Message#handle handle}. With an empty tenant, it may belong to any tenant.
   */
  public JobStatus lookupById(String queue, String tenant, String id, Duration wait) {
    var request = LookupRequest.newBuilder().setMessageId(Arguments.text("id", id));
    return lookup(queue, tenant, request, /* isPending= */ false, wait);
  }

  /** Like {@link #lookup(String, String, String, Duration)}, without waiting. */
  public JobStatus lookup(String queue, String tenant, String uniqueKey) {
    return lookup(queue, tenant, uniqueKey, Duration.ZERO);
  }

  /**
   * Returns the state of the newest message that was published with this tenant (empty for none)
   * and unique key. Waits up to {@code wait} for the job to end, and then returns its state,
   * whatever it is. The outcome of a job is only known if its message has {@link Message#keep}.
   */
  public JobStatus lookup(String queue, String tenant, String uniqueKey, Duration wait) {
    return lookup(queue, tenant, uniqueKey, /* isPending= */ false, wait);
  }

  private JobStatus lookup(
      String queue, String tenant, String uniqueKey, boolean isPending, Duration wait) {
    var request = LookupRequest.newBuilder().setUniqueKey(Arguments.text("uniqueKey", uniqueKey));
    return lookup(queue, tenant, request, isPending, wait);
  }

  private JobStatus lookup(
      String queue,
      String tenant,
      LookupRequest.Builder request,
      boolean isPending,
      Duration wait) {
    Arguments.upTo("wait", wait, Duration.ofDays(3_650), "ten years");
    request.setQueue(Arguments.text("queue", queue)).setTenant(Arguments.text("tenant", tenant));
    long left = wait.toNanos();
    long deadline = System.nanoTime() + left;
    if (left > 0 && request.getMessageId().isEmpty()) {
      pending.await(queue, tenant, request.getUniqueKey(), isPending, wait);
      left = Math.max(0, deadline - System.nanoTime());
    }
    while (true) {
      Duration step = Duration.ofNanos(Math.min(left, WAIT_NANOS_MAX));
      request.setWaitMs((int) Arguments.millis(step));
      JobStatus status =
          new JobStatus(
              calls.waiting(step).idempotent(VezServiceGrpc.getLookupMethod(), request.build()),
              options.json());
      left = deadline - System.nanoTime();
      if (!status.isUnfinished() || left <= 0) {
        return status;
      }
      LockSupport.parkNanos(LOOKUP_PAUSE_NANOS);
      left = Math.max(0, deadline - System.nanoTime());
    }
  }

  // Cancelling

  /**
   * Calls {@link #cancelById} for a handle, or uses its key if it has no ID yet.
   *
   * @throws IllegalArgumentException if the message has no {@linkplain Message#handle handle}
   */
  public CancelResult cancel(Published handle) {
    return handle.isFoundById()
        ? cancelById(handle.queue(), handle.tenant(), handle.id())
        : cancel(handle.queue(), handle.tenant(), handle.uniqueKey(), handle.isPending());
  }

  /**
   * Like {@link #cancel(String, String, String)}, for the one job with this ID. It must have a
   * {@linkplain Message#handle handle}. With an empty tenant, it may belong to any tenant.
   */
  public CancelResult cancelById(String queue, String tenant, String id) {
    return cancel(cancellation(queue, tenant).addMessageIds(Arguments.text("id", id)).build());
  }

  /** Like {@link #cancel(String, String, String)}, for a message without a tenant. */
  public CancelResult cancel(String queue, String uniqueKey) {
    return cancel(queue, "", uniqueKey);
  }

  /**
   * Cancels all jobs that were published with this tenant and {@linkplain Message#uniqueKey unique
   * key}. None of them starts again. Cancelling a waiting follow-up cancels its batch. Requires
   * permission to produce. If an answer is lost, the client repeats the call, so {@code NOT_FOUND}
   * does not prove that the job has run.
   */
  public CancelResult cancel(String queue, String tenant, String uniqueKey) {
    return cancel(queue, tenant, uniqueKey, /* isPending= */ false);
  }

  private CancelResult cancel(String queue, String tenant, String uniqueKey, boolean isPending) {
    CancelRequest request =
        cancellation(queue, tenant).addUniqueKeys(Arguments.text("uniqueKey", uniqueKey)).build();
    pending.await(queue, tenant, uniqueKey, isPending, options.timeout());
    return cancel(request);
  }

  private CancelResult cancel(CancelRequest request) {
    var results = calls.idempotent(VezServiceGrpc.getCancelMethod(), request).getResultsList();
    if (results.isEmpty()) {
      throw VezException.invalidResponse("no result");
    }
    return switch (results.get(0)) {
      case CANCEL_RESULT_CANCELLED -> CancelResult.CANCELLED;
      case CANCEL_RESULT_RUNNING -> CancelResult.RUNNING;
      case CANCEL_RESULT_NOT_FOUND -> CancelResult.NOT_FOUND;
      case CANCEL_RESULT_DEAD -> CancelResult.DEAD;
      case CANCEL_RESULT_UNSPECIFIED, UNRECOGNIZED ->
          throw VezException.invalidResponse("unknown result");
    };
  }

  private static CancelRequest.Builder cancellation(String queue, String tenant) {
    return CancelRequest.newBuilder()
        .setQueue(Arguments.text("queue", queue))
        .setTenant(Arguments.text("tenant", tenant));
  }

  /**
   * Cancels all messages that a tenant has in a queue, and gives its running jobs the stop signal.
   * Messages that are published after the call has returned are not affected. Waits for other
   * purges of the queue, and takes as long as the broker needs, whatever the client's timeout.
   * Requires admin permission for the queue.
   *
   * @return the number of messages that were removed, without running jobs; too low if the client
   *     had to repeat the call
   */
  public long cancelAll(String queue, String tenant) {
    CancelAllRequest request =
        CancelAllRequest.newBuilder()
            .setQueue(Arguments.text("queue", queue))
            .setTenant(Arguments.text("tenant", tenant))
            .build();
    return calls.purge(VezServiceGrpc.getCancelAllMethod(), request).getCancelled();
  }

  // Managing jobs

  /**
   * Returns the calls that list, retry, redrive and stop jobs (docs/guides/managing-jobs.md), with
   * this client's API key, timeout and failover. They throw {@link VezException}. A change is never
   * executed twice: after a broken connection, the reason is {@code OUTCOME_UNKNOWN}.
   */
  public VezAdminGrpc.VezAdminBlockingStub admin() {
    return VezAdminGrpc.newBlockingStub(new AdminChannel(calls));
  }

  // Consuming

  /**
   * Runs a handler for each message of a queue, until the consumer or the client is closed. Returns
   * at once; see {@link #run}. A message stays leased as long as its handler runs. The consumer
   * reconnects if its connection breaks. If the queue does not exist, it logs a warning and waits.
   * Each job starts with a copy of the calling thread's MDC, and with its context class loader.
   *
   * @param concurrency number of jobs that run in parallel, 1 to 100,000
   * @throws IllegalStateException if the client is closed
   * @throws java.io.UncheckedIOException if the heartbeat file of {@link #health} cannot be written
   */
  public Consumer consume(String queue, int concurrency, JobHandler handler) {
    return consume(queue, ConsumeOptions.DEFAULT.withConcurrency(concurrency), handler);
  }

  /** Like {@link #consume(String, int, JobHandler)}, with further options. */
  public Consumer consume(String queue, ConsumeOptions consumeOptions, JobHandler handler) {
    Arguments.text("queue", queue);
    Objects.requireNonNull(handler, "handler");
    checkOpen();
    if (handler instanceof JobRouter router) {
      router.warnOfOtherQueues(queue);
    }
    Subscriber subscriber =
        worker.subscribe(
            queue,
            consumeOptions.forSubscriber(options.timeout()),
            new HandlerRunner(handler, options));
    return new Consumer() {
      @Override
      public CompletionStage<Void> ended() {
        return VezException.translate(subscriber.ended()).minimalCompletionStage();
      }

      @Override
      public void close() {
        subscriber.close();
      }
    };
  }

  /**
   * Waits until all consumers have ended, as they do after SIGTERM or Ctrl-C. It also returns if
   * the thread is interrupted, with the interrupt flag set.
   *
   * @throws VezException as soon as the broker rejects a consumer, for example because the API key
   *     was revoked, or a consumer has ended with {@code HANDLERS_HUNG}; see {@link #health}. The
   *     other consumers continue until the client is closed
   */
  public void run() {
    try {
      worker.await();
    } catch (CallException failure) {
      throw VezException.from(failure);
    }
  }

  /**
   * Checks whether the process should be restarted, for a liveness probe. It does not contact the
   * broker, and does not fail because the broker is down. A client without consumers is healthy.
   * While all consumers of the process are, it touches the file {@code VEZ_HEARTBEAT_FILE} once a
   * second, if this environment variable is set.
   *
   * @throws VezException with the code {@code ABORTED} and the reason {@code HANDLERS_HUNG} if a
   *     consumer has as many abandoned handlers as slots, and at least four; with {@code
   *     WORKER_STALLED} if one has been blocked for 30 seconds; or with the broker's rejection of a
   *     consumer, until its queue is consumed again
   */
  public void health() {
    CallException problem = worker.problem().orElse(null);
    if (problem != null) {
      throw VezException.from(problem);
    }
  }

  /**
   * Closes the consumers as {@link Consumer#close} does, waits for the messages that were sent, and
   * closes the connections. Idempotent. In a handler or hook, it returns without waiting.
   */
  @Override
  public void close() {
    if (worker.isInHandler()) {
      Threads.daemon(this::close, "vez-close").start(); // This handler must return first.
      return;
    }
    heldSchedules.close();
    worker.closeSubscribers();
    producers.forEach(Producer::close);
    isClosed = true;
    Channels.close(channel);
    warnings.flush();
    worker.shutdown();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException exiting) {
      // The hook is already running, and finds nothing left to do.
    }
  }

  private void checkOpen() {
    if (isClosed) {
      throw new IllegalStateException("The client is closed");
    }
  }

  /** Leaves the client open, because other shutdown hooks may still use it. */
  private void drainOnShutdown() {
    worker.closeSubscribers();
    try {
      for (Producer producer : producers) {
        producer.sender().drain();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    warnings.flush();
  }
}
