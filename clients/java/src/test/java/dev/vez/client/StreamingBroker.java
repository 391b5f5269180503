package dev.vez.client;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import dev.vez.client.internal.connection.ResponseHeaders;
import dev.vez.client.internal.worker.Now;
import dev.vez.protos.vez.v1.CloseBatchRequest;
import dev.vez.protos.vez.v1.CloseBatchResponse;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.FindGroupsRequest;
import dev.vez.protos.vez.v1.FindGroupsResponse;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An in-process broker for {@code vez.v1} whose behaviour the tests control. */
final class StreamingBroker extends VezServiceGrpc.VezServiceImplBase implements AutoCloseable {

  /** Nothing listens here, and unlike a port that was free a moment ago, no test can get it. */
  static final int CLOSED_PORT = 1;

  private static final long LEASE_MILLIS = 3_600_000;

  /** The client must not know these reasons. */
  private static final Set<String> RETRYABLE =
      Set.of("NOT_LEADER", "DRAINING", "WRONG_GROUP", "LIMIT_REACHED", "A_NEWER_REASON");

  /** All received batches that did not break their stream, in order. */
  final BlockingQueue<PublishRequest> batches = new LinkedBlockingQueue<>();

  final List<CloseBatchRequest> closed = new CopyOnWriteArrayList<>();

  /** Lookups are never answered. */
  final BlockingQueue<LookupRequest> lookups = new LinkedBlockingQueue<>();

  final AtomicInteger publishStreams = new AtomicInteger();

  /** Returns the answer to a batch; null to leave it unanswered. */
  volatile Function<PublishRequest, @Nullable PublishResponse> onBatch = StreamingBroker::accepted;

  /** Selects requests that break their publishing stream without an answer. */
  volatile Predicate<PublishRequest> isBreaking = _ -> false;

  /** The Raft groups of all queues; empty if groups are not enabled. */
  final Map<String, String> groups = new ConcurrentHashMap<>();

  /** Size limit in the response headers. */
  volatile int maxMessageBytes = 4 << 20;

  /** Streams open when this is. */
  volatile CountDownLatch opening = new CountDownLatch(0);

  final List<SubscribeOpen> opened = new CopyOnWriteArrayList<>();
  final List<SettleRequest> settled = new CopyOnWriteArrayList<>();

  /** Number of subscriptions that ended in the way that returns their messages at once. */
  final AtomicInteger halfClosed = new AtomicInteger();

  /** If set, subscriptions end with this error instead of opening. */
  volatile @Nullable StatusRuntimeException refusal;

  volatile boolean isAnsweringSettlements = true;

  /** Time limit of jobs; 0 for none. */
  volatile long timeoutMillis;

  /** Whether acks with messages fail, as if their queue were missing. */
  volatile boolean rejectsMessages;

  /** How far the clock of consumers is ahead, in microseconds. */
  final AtomicLong clockOffset = new AtomicLong();

  volatile String heartbeatFile = "";

  /** Runs whenever a worker reads its clock, on that thread. */
  volatile Runnable onClockRead = () -> {};

  /** All requests of subscriptions, in order. */
  final List<SubscribeRequest> requests = new CopyOnWriteArrayList<>();

  // Guarded by this object.
  private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
  private final List<SettleRequest> unanswered = new ArrayList<>();
  private long credit;
  private long creditGranted;
  private long sent;
  private @Nullable StreamObserver<SubscribeResponse> subscriber;
  private @Nullable StreamObserver<PublishResponse> publisher;

  private final String name = UUID.randomUUID().toString();
  private final Server server;
  private final List<VezClient> clients = new CopyOnWriteArrayList<>();

  /** Leases of messages whose start was reported. */
  final List<ByteString> started = new CopyOnWriteArrayList<>();

  StreamingBroker() {
    server = InProcessServerBuilder.forName(name).addService(service()).build();
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  ServerServiceDefinition service() {
    return ServerInterceptors.intercept(this, new EarlyHeaders());
  }

  VezClient client() {
    return client(ClientOptions.DEFAULT);
  }

  /** Returns a client that is closed with this broker. */
  VezClient client(ClientOptions options) {
    VezClient client =
        new VezClient(
            InProcessChannelBuilder.forName(name).build(), options, this::now, heartbeatFile);
    clients.add(client);
    return client;
  }

  private Now now() {
    onClockRead.run();
    Now real = Now.read();
    return new Now(real.micros() + clockOffset.get(), real.wallMillis());
  }

  @Override
  public void close() {
    clients.forEach(VezClient::close);
    server.shutdownNow();
  }

  /** Sends the headers as soon as a stream is open, like a real broker. */
  private final class EarlyHeaders implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
        return next.startCall(call, headers);
      }
      try {
        opening.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      Metadata response = new Metadata();
      response.put(ResponseHeaders.MESSAGE_BYTES_MAX, Integer.toString(maxMessageBytes));
      if (!groups.isEmpty()) {
        response.put(ResponseHeaders.GROUPS, "true");
      }
      call.sendHeaders(response);
      return next.startCall(
          new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata again) {}
          },
          headers);
    }
  }

  // Publish

  static PublishResponse accepted(PublishRequest request) {
    PublishResponse.Builder response =
        PublishResponse.newBuilder().setSequence(request.getSequence());
    request
        .getMessagesList()
        .forEach(
            message ->
                response.addResults(
                    PublishResult.newBuilder()
                        .setStatus(PublishStatus.PUBLISH_STATUS_CREATED)
                        .setMessageId("id-of-" + message.getPayload().toStringUtf8())));
    return response.build();
  }

  static Failure.Builder failure(Status.Code code, String reason) {
    return Failure.newBuilder()
        .setCode(code.value())
        .setReason(reason)
        .setRetryable(RETRYABLE.contains(reason));
  }

  static PublishResponse failed(PublishRequest request, Failure.Builder failure) {
    return PublishResponse.newBuilder()
        .setSequence(request.getSequence())
        .setFailure(failure)
        .build();
  }

  /** Ends the current publishing stream. */
  synchronized void endPublishing(StatusRuntimeException how) {
    StreamObserver<PublishResponse> current = publisher;
    if (current != null) {
      publisher = null;
      current.onError(how);
    }
  }

  @Override
  public StreamObserver<PublishRequest> publish(StreamObserver<PublishResponse> responses) {
    publishStreams.incrementAndGet();
    ((ServerCallStreamObserver<PublishResponse>) responses).setOnCancelHandler(() -> {});
    synchronized (this) {
      publisher = responses;
    }
    return new StreamObserver<>() {
      @Override
      public void onNext(PublishRequest request) {
        if (isBreaking.test(request)) {
          responses.onError(Status.CANCELLED.asRuntimeException());
          return;
        }
        PublishResponse response = onBatch.apply(request);
        batches.add(request);
        synchronized (StreamingBroker.this) {
          if (response != null && publisher != null) {
            responses.onNext(response);
            if (response.getFailure().getReason().equals("NOT_LEADER")) {
              endPublishing(status(Status.Code.UNAVAILABLE, "NOT_LEADER"));
            }
          }
        }
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {
        responses.onCompleted();
      }
    };
  }

  @Override
  public void findGroups(FindGroupsRequest request, StreamObserver<FindGroupsResponse> response) {
    response.onNext(
        FindGroupsResponse.newBuilder()
            .addAllGroups(request.getQueuesList().stream().map(groups::get).toList())
            .build());
    response.onCompleted();
  }

  @Override
  public void closeBatch(CloseBatchRequest request, StreamObserver<CloseBatchResponse> response) {
    closed.add(request);
    response.onNext(CloseBatchResponse.getDefaultInstance());
    response.onCompleted();
  }

  @Override
  public void lookup(LookupRequest request, StreamObserver<LookupResponse> response) {
    lookups.add(request);
  }

  // Subscribe

  /** Delivers messages as far as the client has granted credit. */
  synchronized void deliver(String... bodies) {
    for (String body : bodies) {
      deliveries.add(delivery(body).build());
    }
    send();
  }

  /** Delivers a message with further fields. */
  synchronized void deliverWith(String body, java.util.function.Consumer<Delivery.Builder> fields) {
    Delivery.Builder delivery = delivery(body);
    fields.accept(delivery);
    deliveries.add(delivery.build());
    send();
  }

  /** Notifies the subscriber that these jobs should stop. */
  synchronized void stop(String... bodies) {
    SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
    for (String body : bodies) {
      response.addStopped(delivery(body).getLeaseId());
    }
    Objects.requireNonNull(subscriber).onNext(response.build());
  }

  private Delivery.Builder delivery(String body) {
    return Delivery.newBuilder()
        .setLeaseId(ByteString.copyFromUtf8("lease-of-" + body))
        .setLeaseMs(LEASE_MILLIS)
        .setVisibilityTimeoutMs(LEASE_MILLIS)
        .setTimeoutMs(timeoutMillis)
        .setMessage(
            Message.newBuilder().setId("id-of-" + body).setPayload(ByteString.copyFromUtf8(body)));
  }

  synchronized long creditGranted() {
    return creditGranted;
  }

  synchronized long sent() {
    return sent;
  }

  synchronized boolean isSubscribed() {
    return subscriber != null;
  }

  synchronized void endSubscription(StatusRuntimeException how) {
    StreamObserver<SubscribeResponse> current = subscriber;
    if (current != null) {
      subscriber = null;
      current.onError(how);
    }
  }

  private void send() {
    StreamObserver<SubscribeResponse> current = subscriber;
    if (current == null) {
      return;
    }
    SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
    while (credit > 0 && !deliveries.isEmpty()) {
      credit--;
      sent++;
      response.addDeliveries(
          deliveries.remove().toBuilder()
              .setClientDeadlineMs(System.currentTimeMillis() + LEASE_MILLIS));
    }
    if (response.getDeliveriesCount() > 0) {
      current.onNext(response.build());
    }
  }

  @Override
  public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> responses) {
    ((ServerCallStreamObserver<SubscribeResponse>) responses).setOnCancelHandler(() -> {});
    return new StreamObserver<>() {
      @Override
      public void onNext(SubscribeRequest request) {
        synchronized (StreamingBroker.this) {
          requests.add(request);
          StatusRuntimeException refused = refusal;
          if (request.hasOpen()) {
            opened.add(request.getOpen());
            if (refused != null) {
              responses.onError(refused);
              return;
            }
            subscriber = responses;
            unanswered.clear();
            credit = 0;
          }
          credit += request.getCredit();
          creditGranted += request.getCredit();
          if (!request.getStarted().isEmpty()) {
            started.add(request.getStarted());
          }
          if (request.hasSettle()) {
            settled.add(request.getSettle());
            unanswered.add(request.getSettle());
            if (isAnsweringSettlements) {
              answerSettlements();
            }
          }
          send();
        }
      }

      @Override
      public void onError(Throwable failure) {
        forget();
      }

      @Override
      public void onCompleted() {
        forget();
        halfClosed.incrementAndGet();
        responses.onCompleted();
      }

      private void forget() {
        synchronized (StreamingBroker.this) {
          if (responses.equals(subscriber)) {
            subscriber = null;
          }
        }
      }
    };
  }

  /** Answers all settlements of the current subscription that are unanswered. */
  synchronized void answerSettlements() {
    StreamObserver<SubscribeResponse> current = subscriber;
    SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
    unanswered.forEach(request -> response.addSettled(answer(request)));
    unanswered.clear();
    if (current != null) {
      current.onNext(response.build());
    }
  }

  private SettleResponse answer(SettleRequest request) {
    SettleResponse.Builder response =
        SettleResponse.newBuilder().setSequence(request.getSequence());
    int count =
        request.getAcksCount()
            + request.getNacksCount()
            + request.getExtendsCount()
            + request.getDoneCount()
            + request.getReleasesCount();
    for (int i = 0; i < count; i++) {
      response.addResults(SettleStatus.SETTLE_STATUS_SETTLED);
    }
    for (Nack nack : request.getNacksList()) {
      response.addNackResults(
          switch (nack.getVerdictCase()) {
            case PERMANENT -> NackResult.NACK_RESULT_DEAD;
            case SNOOZE, DECLINE -> NackResult.NACK_RESULT_POSTPONED;
            default -> NackResult.NACK_RESULT_RETRYING;
          });
    }
    if (rejectsMessages && request.getDoneCount() > 0) {
      response.setFailure(failure(Status.Code.NOT_FOUND, "QUEUE_NOT_FOUND").setMessage("no queue"));
    }
    return response.build();
  }

  /** Returns the bodies of all acked messages, in order. */
  List<String> acked() {
    List<String> acked = new ArrayList<>();
    settled.forEach(
        request ->
            request
                .getAcksList()
                .forEach(lease -> acked.add(lease.toStringUtf8().replace("lease-of-", ""))));
    return acked;
  }

  List<Nack> nacks() {
    return settled.stream().flatMap(request -> request.getNacksList().stream()).toList();
  }

  /** Returns the bodies of all released messages, in order. */
  List<String> released() {
    return settled.stream()
        .flatMap(request -> request.getReleasesList().stream())
        .map(lease -> lease.toStringUtf8().replace("lease-of-", ""))
        .toList();
  }

  /** Returns all acks with a report, in order. */
  List<Done> done() {
    return settled.stream().flatMap(request -> request.getDoneList().stream()).toList();
  }

  static StatusRuntimeException status(Status.Code code, String reason) {
    return StatusProto.toStatusRuntimeException(
        com.google.rpc.Status.newBuilder()
            .setCode(code.value())
            .addDetails(
                Any.pack(
                    ErrorInfo.newBuilder()
                        .setReason(reason)
                        .putMetadata("retryable", "" + RETRYABLE.contains(reason))
                        .build()))
            .build());
  }
}
