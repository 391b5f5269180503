package dev.vez.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.vez.protos.vez.v1.CancelAllRequest;
import dev.vez.protos.vez.v1.CancelAllResponse;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.CreateCheckpointRequest;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeleteQueueRequest;
import dev.vez.protos.vez.v1.DeleteQueueResponse;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.ExplainResponse;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.GetConfigRequest;
import dev.vez.protos.vez.v1.GetConfigResponse;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GetVersionRequest;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListConfigRequest;
import dev.vez.protos.vez.v1.ListConfigResponse;
import dev.vez.protos.vez.v1.ListGroupsRequest;
import dev.vez.protos.vez.v1.ListGroupsResponse;
import dev.vez.protos.vez.v1.ListLanesRequest;
import dev.vez.protos.vez.v1.ListLanesResponse;
import dev.vez.protos.vez.v1.ListQueuesRequest;
import dev.vez.protos.vez.v1.ListQueuesResponse;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PauseRequest;
import dev.vez.protos.vez.v1.PauseResponse;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekMessagesResponse;
import dev.vez.protos.vez.v1.PreviewScriptRequest;
import dev.vez.protos.vez.v1.PreviewScriptResponse;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.PurgeMessagesResponse;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.ReceiveResponse;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.RedriveResponse;
import dev.vez.protos.vez.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.SetConfigResponse;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.StopJobResponse;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import dev.vez.protos.vez.v1.TransferLeadershipResponse;
import dev.vez.protos.vez.v1.Version;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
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
    server =
        Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
            .intercept(new Tokens())
            .addService(new VezAdmin())
            .addService(new Cluster())
            .addService(new Streams())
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

  @Override
  public void close() {
    server.shutdownNow();
  }

  private <R> void answer(MessageLite request, R response, StreamObserver<R> observer) {
    requests.add(request);
    Status told = failure;
    if (told != null) {
      observer.onError(told.asRuntimeException());
      return;
    }
    observer.onNext(response);
    observer.onCompleted();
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

  private final class Cluster extends ClusterAdminGrpc.ClusterAdminImplBase {
    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> to) {
      GetStatusResponse next = clusterStatuses.element();
      if (clusterStatuses.size() > 1) {
        clusterStatuses.remove();
      }
      answer(request, next, to);
    }

    @Override
    public void transferLeadership(
        TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> to) {
      answer(request, TransferLeadershipResponse.getDefaultInstance(), to);
    }
  }

  private final class VezAdmin extends VezAdminGrpc.VezAdminImplBase {
    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> to) {
      to.onNext(ListGroupsResponse.newBuilder().addAllGroups(groups).build());
      to.onCompleted();
    }

    @Override
    public void getVersion(GetVersionRequest request, StreamObserver<Version> to) {
      Version known = version;
      if (known == null) {
        super.getVersion(request, to);
      } else {
        to.onNext(known);
        to.onCompleted();
      }
    }

    @Override
    public void createCheckpoint(CreateCheckpointRequest request, StreamObserver<Checkpoint> to) {
      answer(request, checkpoint, to);
    }

    @Override
    public void declare(DeclareRequest request, StreamObserver<SettingsView> to) {
      answer(request, SettingsView.getDefaultInstance(), to);
    }

    @Override
    public void override(OverrideRequest request, StreamObserver<SettingsView> to) {
      answer(request, overridden, to);
    }

    @Override
    public void getSettings(Target request, StreamObserver<SettingsView> to) {
      SettingsView view = settings;
      if (view == null) {
        to.onError(Status.NOT_FOUND.asRuntimeException());
      } else {
        answer(request, view, to);
      }
    }

    @Override
    public void deleteQueue(DeleteQueueRequest request, StreamObserver<DeleteQueueResponse> to) {
      answer(request, DeleteQueueResponse.getDefaultInstance(), to);
    }

    @Override
    public void listQueues(ListQueuesRequest request, StreamObserver<ListQueuesResponse> to) {
      answer(request, queues, to);
    }

    @Override
    public void redrive(RedriveRequest request, StreamObserver<RedriveResponse> to) {
      answer(request, RedriveResponse.newBuilder().setRedriven(redriven).build(), to);
    }

    @Override
    public void setConfig(SetConfigRequest request, StreamObserver<SetConfigResponse> to) {
      answer(request, SetConfigResponse.getDefaultInstance(), to);
    }

    @Override
    public void getConfig(GetConfigRequest request, StreamObserver<GetConfigResponse> to) {
      answer(request, GetConfigResponse.newBuilder().setValue(configValue).build(), to);
    }

    @Override
    public void listConfig(ListConfigRequest request, StreamObserver<ListConfigResponse> to) {
      answer(request, config, to);
    }

    @Override
    public void explain(ExplainRequest request, StreamObserver<ExplainResponse> to) {
      answer(request, explanation, to);
    }

    @Override
    public void listLanes(ListLanesRequest request, StreamObserver<ListLanesResponse> to) {
      to.onNext(lanes);
      to.onCompleted();
    }

    @Override
    public void stopJob(StopJobRequest request, StreamObserver<StopJobResponse> to) {
      answer(request, StopJobResponse.getDefaultInstance(), to);
    }

    @Override
    public void pause(PauseRequest request, StreamObserver<PauseResponse> to) {
      answer(request, PauseResponse.getDefaultInstance(), to);
    }

    @Override
    public void purgeMessages(
        PurgeMessagesRequest request, StreamObserver<PurgeMessagesResponse> to) {
      answer(request, PurgeMessagesResponse.newBuilder().setPurged(redriven).build(), to);
    }

    @Override
    public void previewScript(
        PreviewScriptRequest request, StreamObserver<PreviewScriptResponse> to) {
      answer(request, previews, to);
    }

    @Override
    public void peekMessages(PeekMessagesRequest request, StreamObserver<PeekMessagesResponse> to) {
      PeekMessagesResponse next = peeked.element();
      if (peeked.size() > 1) {
        peeked.remove();
      }
      answer(request, next, to);
    }
  }

  /** Delivers each message once. The message ID is also the lease ID. */
  private final class Streams extends VezServiceGrpc.VezServiceImplBase {
    @Override
    public StreamObserver<PublishRequest> publish(StreamObserver<PublishResponse> to) {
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
                    .setUniqueKey(
                        message.getIdAsKey() ? "id-" + requests.size() : message.getUniqueKey()));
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

    @Override
    public void receive(ReceiveRequest request, StreamObserver<ReceiveResponse> to) {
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

    @Override
    public void settleMessages(SettleRequest request, StreamObserver<SettleResponse> to) {
      answer(request, resultOf(request), to);
    }

    @Override
    public void cancel(CancelRequest request, StreamObserver<CancelResponse> to) {
      answer(
          request,
          CancelResponse.newBuilder().addResults(CancelResult.CANCEL_RESULT_RUNNING).build(),
          to);
    }

    @Override
    public void lookup(LookupRequest request, StreamObserver<LookupResponse> to) {
      answer(request, lookups.remove(), to);
    }

    @Override
    public void cancelAll(CancelAllRequest request, StreamObserver<CancelAllResponse> to) {
      answer(request, CancelAllResponse.newBuilder().setCancelled(redriven).build(), to);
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
  }
}
