package dev.vez.systemtests.clients;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import dev.vez.protos.vez.v1.CancelAllResponse;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.CloseBatchResponse;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.StopJobResponse;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fake broker that computes a valid response to each request, and lets a {@link Fault} decide
 * what is sent instead. It stores nothing. All its state is guarded by its monitor.
 */
final class FuzzedBroker implements AutoCloseable {

  /** The valid responses of the unary methods that clients call. */
  static final Map<MethodDescriptor<?, ?>, Message> UNARY =
      Map.of(
          VezServiceGrpc.getCancelMethod(),
          CancelResponse.newBuilder().addResults(CancelResult.CANCEL_RESULT_CANCELLED).build(),
          VezServiceGrpc.getLookupMethod(),
          LookupResponse.newBuilder()
              .setState(JobState.JOB_STATE_SUCCEEDED)
              .setMessageId("id")
              .build(),
          VezServiceGrpc.getCancelAllMethod(),
          CancelAllResponse.getDefaultInstance(),
          VezAdminGrpc.getStopJobMethod(),
          StopJobResponse.getDefaultInstance(),
          VezServiceGrpc.getCloseBatchMethod(),
          CloseBatchResponse.getDefaultInstance(),
          VezAdminGrpc.getDeclareMethod(),
          SettingsView.getDefaultInstance());

  /** A fault of a call ends after this many attempts. */
  private static final int FAULTY_ATTEMPTS = 3;

  private static final long LEASE_MILLIS = 30_000;

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final Map<String, Queue> queues = new HashMap<>();
  private final List<Exchange> publishStreams = new ArrayList<>();
  private final Server server;

  private @Nullable MethodDescriptor<?, ?> faultyMethod;
  private Fault callFault = Fault.NONE;
  private List<Long> attemptNanos = new ArrayList<>();

  FuzzedBroker() throws IOException {
    serve(VezServiceGrpc.getPublishMethod(), this::publish);
    serve(VezServiceGrpc.getSubscribeMethod(), exchange -> new Subscription(exchange)::read);
    UNARY.forEach(this::serveUnary);
    HandlerRegistry registry =
        new HandlerRegistry() {
          @Override
          public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
              String name, @Nullable String authority) {
            return methods.get(name);
          }
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .directExecutor()
            .fallbackHandlerRegistry(registry)
            .build()
            .start();
  }

  String address() {
    return "http://127.0.0.1:" + server.getPort();
  }

  /** Returns a valid delivery of a new message. Its lease ID starts with the payload. */
  static Delivery delivery(String payload, Map<String, String> headers) {
    Instant now = Instant.now();
    String id = UUID.randomUUID().toString();
    Delivery.Builder delivery =
        Delivery.newBuilder()
            .setLeaseId(ByteString.copyFromUtf8(payload + "@" + id))
            .setLeaseMs(LEASE_MILLIS)
            .setVisibilityTimeoutMs(LEASE_MILLIS)
            .setClientDeadlineMs(now.toEpochMilli() + LEASE_MILLIS)
            .setDeadlineMs(now.toEpochMilli() + LEASE_MILLIS)
            .setKeepsResult(true);
    var message =
        delivery
            .getMessageBuilder()
            .setId(id)
            .putAllHeaders(headers)
            .setPayload(ByteString.copyFromUtf8(payload));
    message.getMetadataBuilder().setQueue("q").setTenant("default").setWeight(1);
    Timestamp time =
        Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build();
    message.getTimestampsBuilder().setPublishedAt(time).setLeasedAt(time);
    return delivery.build();
  }

  // Calls

  /** Applies a fault to the next few attempts to call a method other than Subscribe. */
  synchronized void inject(MethodDescriptor<?, ?> method, Fault fault) {
    faultyMethod = method;
    callFault = fault;
    attemptNanos = new ArrayList<>();
    if (fault.open() != null) {
      publishStreams.forEach(each -> each.close(Status.UNAVAILABLE, new Metadata()));
      publishStreams.clear();
    }
  }

  /** Ends the fault of {@link #inject}, and returns when the client has made its attempts. */
  synchronized List<Long> heal() {
    faultyMethod = null;
    return attemptNanos;
  }

  private Fault attempt(MethodDescriptor<?, ?> method, boolean isOpening) {
    if (!method.equals(faultyMethod) || isOpening != (callFault.open() != null)) {
      return Fault.NONE;
    }
    attemptNanos.add(System.nanoTime());
    return attemptNanos.size() <= FAULTY_ATTEMPTS ? callFault : Fault.NONE;
  }

  private Consumer<PublishRequest> publish(Exchange exchange) {
    publishStreams.add(exchange);
    open(exchange, attempt(VezServiceGrpc.getPublishMethod(), true));
    return request -> {
      PublishResponse.Builder response =
          PublishResponse.newBuilder().setSequence(request.getSequence());
      request.getMessagesList().forEach(each -> response.addResults(created(each)));
      if (!exchange.isOver()) {
        attempt(VezServiceGrpc.getPublishMethod(), false)
            .respond()
            .accept(exchange, response.build());
      }
    };
  }

  private static PublishResult created(NewMessage message) {
    String id = UUID.randomUUID().toString();
    return PublishResult.newBuilder()
        .setMessageId(id)
        .setStatus(PublishStatus.PUBLISH_STATUS_CREATED)
        .setUniqueKey(message.getUniqueKey())
        .setHasHandle(message.getHandle() || !message.getUniqueKey().isEmpty())
        .build();
  }

  private <Q> void serveUnary(MethodDescriptor<Q, ?> method, Message response) {
    serve(method, exchange -> _ -> attempt(method, false).respond().accept(exchange, response));
  }

  private static void open(Exchange exchange, Fault fault) {
    Objects.requireNonNullElse(fault.open(), (Consumer<Exchange>) Exchange::open).accept(exchange);
  }

  // Subscriptions

  /**
   * Creates a queue.
   *
   * @param fault applies to all its streams, until {@link Queue#heal}
   * @param jobs returns the jobs to deliver, again for each stream
   */
  synchronized Queue queue(String name, Fault fault, Supplier<Stream<Delivery>> jobs) {
    Queue queue = new Queue(fault, jobs);
    queues.put(name, queue);
    return queue;
  }

  /** What consumers have done with a queue. */
  record Traffic(int streams, int requests, int deliveries) {}

  /** A queue, and what its consumers have sent. */
  final class Queue {

    /** The payloads of the jobs that were acked. */
    final Set<String> acks = ConcurrentHashMap.newKeySet();

    /** The last nack of each job, by its payload. */
    final Map<String, Nack> nacks = new ConcurrentHashMap<>();

    /** The duration of each job's last extension in milliseconds, by its payload. */
    final Map<String, Long> extensions = new ConcurrentHashMap<>();

    private Fault fault;
    private Supplier<Stream<Delivery>> jobs;
    private @Nullable Subscription latest;
    private int streams;
    private int requests;
    private int deliveries;

    private Queue(Fault fault, Supplier<Stream<Delivery>> jobs) {
      this.fault = fault;
      this.jobs = jobs;
    }

    Traffic traffic() {
      synchronized (FuzzedBroker.this) {
        return new Traffic(streams, requests, deliveries);
      }
    }

    /** Ends the fault, and offers one job with this payload. A mute stream stays mute. */
    void heal(String payload) {
      synchronized (FuzzedBroker.this) {
        fault = Fault.NONE;
        jobs = () -> Stream.of(delivery(payload, Map.of()));
        if (latest != null) {
          latest.pending = jobs.get().iterator();
          latest.respond(this, SubscribeResponse.newBuilder());
        }
      }
    }
  }

  private final class Subscription {

    private final Exchange exchange;

    /** The messages that were delivered without a fault, by lease ID. */
    private final Map<ByteString, Delivery> leases = new HashMap<>();

    private final Deque<Delivery> released = new ArrayDeque<>();
    private @Nullable Queue subscribed;
    private Iterator<Delivery> pending = Collections.emptyIterator();
    private long credit;

    Subscription(Exchange exchange) {
      this.exchange = exchange;
    }

    void read(SubscribeRequest request) {
      if (subscribed == null) {
        subscribed = Objects.requireNonNull(queues.get(request.getOpen().getQueue()));
        subscribed.streams++;
        subscribed.latest = this;
        pending = subscribed.jobs.get().iterator();
        open(exchange, subscribed.fault);
      } else if (request.hasOpen()) {
        exchange.close(Status.INVALID_ARGUMENT, new Metadata());
      }
      Queue queue = subscribed;
      queue.requests++;
      credit += request.getCredit();
      SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
      if (request.hasSettle()) {
        SettleRequest settle = request.getSettle();
        Stream.concat(
                settle.getAcksList().stream(), settle.getDoneList().stream().map(Done::getLeaseId))
            .forEach(lease -> queue.acks.add(payloadOf(lease)));
        settle.getNacksList().forEach(nack -> queue.nacks.put(payloadOf(nack.getLeaseId()), nack));
        settle
            .getExtendsList()
            .forEach(
                each -> queue.extensions.put(payloadOf(each.getLeaseId()), each.getDurationMs()));
        settle.getReleasesList().forEach(this::release);
        int count =
            settle.getAcksCount()
                + settle.getNacksCount()
                + settle.getExtendsCount()
                + settle.getDoneCount()
                + settle.getReleasesCount();
        response
            .addSettledBuilder()
            .setSequence(settle.getSequence())
            .addAllResults(Collections.nCopies(count, SettleStatus.SETTLE_STATUS_SETTLED))
            .addAllNackResults(
                Collections.nCopies(settle.getNacksCount(), NackResult.NACK_RESULT_POSTPONED));
      }
      respond(queue, response);
    }

    /**
     * Offers a message again, as a real broker does: clients release prefetched messages after a
     * pause or a long wait. Faulty deliveries are dropped, or a client could release them forever.
     */
    private void release(ByteString lease) {
      Delivery earlier = leases.remove(lease);
      if (earlier != null) {
        released.add(
            delivery(payloadOf(lease), Map.of()).toBuilder()
                .setMessage(earlier.getMessage())
                .build());
      }
    }

    void respond(Queue queue, SubscribeResponse.Builder response) {
      while (exchange.deliveries() + response.getDeliveriesCount() < credit
          && (!released.isEmpty() || pending.hasNext())) {
        Delivery next = released.isEmpty() ? pending.next() : released.removeFirst();
        if (queue.fault.equals(Fault.NONE)) {
          leases.put(next.getLeaseId(), next);
        }
        response.addDeliveries(next);
      }
      if (!exchange.isOver() && response.getDeliveriesCount() + response.getSettledCount() > 0) {
        queue.deliveries += response.getDeliveriesCount();
        queue.fault.respond().accept(exchange, response.build());
      }
    }

    private static String payloadOf(ByteString lease) {
      return lease.toStringUtf8().replaceFirst("@[^@]*$", "");
    }
  }

  // gRPC

  /** Serves a method. The handler gets each call, and returns what reads its requests. */
  private <Q> void serve(MethodDescriptor<Q, ?> method, Function<Exchange, Consumer<Q>> handler) {
    // As a stream, even a unary call can end with OK and without a response.
    MethodDescriptor<Q, byte[]> raw =
        method.toBuilder(method.getRequestMarshaller(), new Bytes())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    methods.put(
        method.getFullMethodName(),
        ServerMethodDefinition.create(raw, (call, _) -> start(call, handler)));
  }

  private synchronized <Q> ServerCall.Listener<Q> start(
      ServerCall<Q, byte[]> call, Function<Exchange, Consumer<Q>> handler) {
    Exchange exchange = new Exchange(call);
    Consumer<Q> reader = handler.apply(exchange);
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        synchronized (FuzzedBroker.this) {
          reader.accept(request);
        }
      }

      @Override
      public void onHalfClose() {
        exchange.close(Status.OK, new Metadata());
      }

      @Override
      public void onCancel() {
        exchange.mute();
      }
    };
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      throw new UnsupportedOperationException("A server reads no responses");
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
