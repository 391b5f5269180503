package dev.vez.cli;

import static io.grpc.stub.ServerCalls.asyncBidiStreamingCall;
import static io.grpc.stub.ServerCalls.asyncUnaryCall;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.vez.protos.vez.v1.CancelAllResponse;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.DeleteQueueResponse;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.GetConfigResponse;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListConfigResponse;
import dev.vez.protos.vez.v1.ListGroupsResponse;
import dev.vez.protos.vez.v1.ListLanesResponse;
import dev.vez.protos.vez.v1.ListQueuesResponse;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PauseResponse;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PreviewScriptResponse;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.PurgeMessagesResponse;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.ReceiveResponse;
import dev.vez.protos.vez.v1.RedriveResponse;
import dev.vez.protos.vez.v1.SetConfigResponse;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.StopJobResponse;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.TransferLeadershipResponse;
import dev.vez.protos.vez.v1.Version;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A fake broker on a free port. It records requests and returns the responses set by the test. */
final class CannedBroker implements AutoCloseable {

  final List<MessageLite> requests = new CopyOnWriteArrayList<>();
  final Queue<LookupResponse> lookups = new ConcurrentLinkedQueue<>();
  final List<GroupInfo> groups = new CopyOnWriteArrayList<>();
  final List<String> tokens = new CopyOnWriteArrayList<>();
  final List<Message> deliveries = new CopyOnWriteArrayList<>();

  /** Result of all settlements. */
  volatile SettleStatus settled = SettleStatus.SETTLE_STATUS_SETTLED;

  /** IDs of the messages whose leases have expired by the time they arrive. */
  volatile List<String> late = List.of();

  /** Reason why all settlements fail, if set. */
  volatile @Nullable Failure settleFailure;

  volatile ListQueuesResponse queues = ListQueuesResponse.getDefaultInstance();
  volatile String configValue = "";
  volatile ListConfigResponse config = ListConfigResponse.getDefaultInstance();
  volatile SettingsView overridden = SettingsView.getDefaultInstance();
  volatile Checkpoint checkpoint = Checkpoint.getDefaultInstance();
  volatile long redriven = 1;

  /** Settings of all targets; null if the queue does not exist. */
  volatile @Nullable SettingsView settings;

  volatile ExplainResponse explanation = ExplainResponse.getDefaultInstance();
  volatile ListLanesResponse lanes = ListLanesResponse.getDefaultInstance();

  /** Cluster statuses to return, one per call; the last one is repeated. */
  final Queue<GetStatusResponse> clusterStatuses = new ConcurrentLinkedQueue<>();

  volatile PreviewScriptResponse previews = PreviewScriptResponse.getDefaultInstance();

  /** Pages of messages to return, one per call; the last one is repeated. */
  final Queue<PeekMessagesResponse> peeked = new ConcurrentLinkedQueue<>();

  /** The broker's version; null if it is too old to report one. */
  volatile @Nullable Version version =
      Version.newBuilder().setOldestMachineVersion(1).setNewestMachineVersion(1).build();

  /** Failure of all calls, if set. */
  volatile @Nullable Status failure;

  /** Number of calls for messages that fail as in a restart. */
  final AtomicInteger unavailable = new AtomicInteger();

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final Server server;

  CannedBroker() {
    this(0);
  }

  /**
   * @param port the port to listen on, 0 for a free one
   * @param statuses cluster statuses to return
   */
  CannedBroker(int port, GetStatusResponse... statuses) {
    clusterStatuses.addAll(List.of(statuses));
    addMethods();
    server =
        Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
            .intercept(new Tokens())
            .fallbackHandlerRegistry(new Methods())
            .build();
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String address() {
    return "http://localhost:" + server.getPort();
  }

  /** Runs the command line against this broker. */
  Invocation vez(String... args) {
    return Invocation.of(
        Stream.concat(Stream.of("--addr", address()), Stream.of(args)).toArray(String[]::new));
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private void addMethods() {
    on(ClusterAdminGrpc.getGetStatusMethod(), _ -> next(clusterStatuses));
    on(
        ClusterAdminGrpc.getTransferLeadershipMethod(),
        _ -> TransferLeadershipResponse.getDefaultInstance());
    on(VezAdminGrpc.getCreateCheckpointMethod(), _ -> checkpoint);
    on(VezAdminGrpc.getDeclareMethod(), _ -> SettingsView.getDefaultInstance());
    on(VezAdminGrpc.getOverrideMethod(), _ -> overridden);
    on(VezAdminGrpc.getDeleteQueueMethod(), _ -> DeleteQueueResponse.getDefaultInstance());
    on(VezAdminGrpc.getListQueuesMethod(), _ -> queues);
    on(
        VezAdminGrpc.getRedriveMethod(),
        _ -> RedriveResponse.newBuilder().setRedriven(redriven).build());
    on(VezAdminGrpc.getSetConfigMethod(), _ -> SetConfigResponse.getDefaultInstance());
    on(
        VezAdminGrpc.getGetConfigMethod(),
        _ -> GetConfigResponse.newBuilder().setValue(configValue).build());
    on(VezAdminGrpc.getListConfigMethod(), _ -> config);
    on(VezAdminGrpc.getExplainMethod(), _ -> explanation);
    on(VezAdminGrpc.getStopJobMethod(), _ -> StopJobResponse.getDefaultInstance());
    on(VezAdminGrpc.getPauseMethod(), _ -> PauseResponse.getDefaultInstance());
    on(
        VezAdminGrpc.getPurgeMessagesMethod(),
        _ -> PurgeMessagesResponse.newBuilder().setPurged(redriven).build());
    on(VezAdminGrpc.getPreviewScriptMethod(), _ -> previews);
    on(VezAdminGrpc.getPeekMessagesMethod(), _ -> next(peeked));
    on(VezServiceGrpc.getSettleMessagesMethod(), this::resultOf);
    on(VezServiceGrpc.getLookupMethod(), _ -> lookups.remove());
    on(
        VezServiceGrpc.getCancelMethod(),
        _ -> CancelResponse.newBuilder().addResults(CancelResult.CANCEL_RESULT_RUNNING).build());
    on(
        VezServiceGrpc.getCancelAllMethod(),
        _ -> CancelAllResponse.newBuilder().setCancelled(redriven).build());

    // These record no request, or have logic of their own.
    add(
        VezAdminGrpc.getListGroupsMethod(),
        asyncUnaryCall(
            (_, to) -> reply(ListGroupsResponse.newBuilder().addAllGroups(groups).build(), to)));
    add(VezAdminGrpc.getListLanesMethod(), asyncUnaryCall((_, to) -> reply(lanes, to)));
    add(VezAdminGrpc.getGetVersionMethod(), asyncUnaryCall((_, to) -> getVersion(to)));
    add(VezAdminGrpc.getGetSettingsMethod(), asyncUnaryCall(this::getSettings));
    add(VezServiceGrpc.getReceiveMethod(), asyncUnaryCall(this::receive));
    add(VezServiceGrpc.getPublishMethod(), asyncBidiStreamingCall(this::publish));
  }

  /** Adds a method that records its requests, and fails while {@link #failure} is set. */
  private <Q extends MessageLite, R> void on(
      MethodDescriptor<Q, R> method, Function<Q, R> response) {
    add(method, asyncUnaryCall((request, to) -> answer(request, response.apply(request), to)));
  }

  private <Q, R> void add(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
    methods.put(method.getFullMethodName(), ServerMethodDefinition.create(method, handler));
  }

  private static <R> R next(Queue<R> responses) {
    return responses.size() > 1 ? responses.remove() : responses.element();
  }

  private SettleResponse resultOf(SettleRequest request) {
    SettleResponse.Builder response =
        SettleResponse.newBuilder().setSequence(request.getSequence());
    Failure told = settleFailure;
    if (told != null) {
      return response.setFailure(told).build();
    }
    for (int i = request.getAcksCount() + request.getNacksCount() + request.getExtendsCount();
        i > 0;
        i--) {
      response.addResults(settled);
    }
    return response.build();
  }

  private <R> void answer(MessageLite request, R response, StreamObserver<R> observer) {
    requests.add(request);
    Status told = failure;
    if (told != null) {
      observer.onError(told.asRuntimeException());
      return;
    }
    reply(response, observer);
  }

  private static <R> void reply(R response, StreamObserver<R> observer) {
    observer.onNext(response);
    observer.onCompleted();
  }

  private void getVersion(StreamObserver<Version> to) {
    Version known = version;
    if (known == null) {
      to.onError(Status.UNIMPLEMENTED.asRuntimeException());
    } else {
      reply(known, to);
    }
  }

  private void getSettings(Target request, StreamObserver<SettingsView> to) {
    SettingsView view = settings;
    if (view == null) {
      to.onError(Status.NOT_FOUND.asRuntimeException());
    } else {
      answer(request, view, to);
    }
  }

  private StreamObserver<PublishRequest> publish(StreamObserver<PublishResponse> to) {
    return new StreamObserver<>() {
      @Override
      public void onNext(PublishRequest request) {
        PublishResponse.Builder response =
            PublishResponse.newBuilder().setSequence(request.getSequence());
        for (NewMessage message : request.getMessagesList()) {
          requests.add(message);
          response.addResults(
              PublishResult.newBuilder()
                  .setMessageId("id-" + requests.size())
                  .setStatus(PublishStatus.PUBLISH_STATUS_CREATED)
                  .setUniqueKey(message.getUniqueKey()));
        }
        to.onNext(response.build());
      }

      @Override
      public void onError(Throwable cancelled) {}

      @Override
      public void onCompleted() {
        to.onCompleted();
      }
    };
  }

  /** Delivers each message once. The message ID is also the lease ID. */
  private void receive(ReceiveRequest request, StreamObserver<ReceiveResponse> to) {
    if (unavailable.getAndDecrement() > 0) {
      to.onError(Status.UNAVAILABLE.withDescription("restarting").asRuntimeException());
      return;
    }
    ReceiveResponse.Builder response = ReceiveResponse.newBuilder();
    while (response.getDeliveriesCount() < request.getMaxMessages() && !deliveries.isEmpty()) {
      Message next = deliveries.removeFirst();
      response.addDeliveries(
          Delivery.newBuilder()
              .setLeaseId(ByteString.copyFromUtf8(next.getId()))
              .setVisibilityTimeoutMs(600_000)
              .setClientDeadlineMs(
                  request.getClientTimeMs() + (late.contains(next.getId()) ? 0 : 600_000))
              .setMessage(next));
    }
    if (response.getDeliveriesCount() == 0 && failure == null) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(request.getWaitMs()));
    }
    answer(request, response.build(), to);
  }

  private final class Methods extends HandlerRegistry {
    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String name, @Nullable String authority) {
      return methods.get(name);
    }
  }

  private final class Tokens implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String token =
          headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
      if (!call.getMethodDescriptor().equals(VezAdminGrpc.getGetVersionMethod())) {
        tokens.add(token == null ? "none" : token);
      }
      if (!call.getMethodDescriptor().equals(VezServiceGrpc.getPublishMethod())) {
        return next.startCall(call, headers);
      }
      // A producer waits for these headers before it sends anything.
      Metadata response = new Metadata();
      response.put(
          Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER), "1000000");
      call.sendHeaders(response);
      return next.startCall(
          new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata again) {}
          },
          headers);
    }
  }
}
