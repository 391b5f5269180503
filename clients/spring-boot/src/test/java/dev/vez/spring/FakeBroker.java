package dev.vez.spring;

import static dev.vez.protos.vez.v1.SettleStatus.SETTLE_STATUS_SETTLED;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.CancelRequest;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesResponse;
import dev.vez.protos.vez.v1.JobState;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.LookupResponse;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A broker that records declarations, messages and subscriptions, and delivers {@link #jobs}. */
final class FakeBroker implements AutoCloseable {

  /** The tenant whose messages fail. */
  static final String REJECTED = "rejected";

  final BlockingQueue<NewMessage> published = new LinkedBlockingQueue<>();

  /** The names of the queues. */
  final BlockingQueue<String> declared = new LinkedBlockingQueue<>();

  final BlockingQueue<SubscribeOpen> opened = new LinkedBlockingQueue<>();
  final BlockingQueue<DeclareSchedulesRequest> schedules = new LinkedBlockingQueue<>();

  /** The answer to declarations of schedules. */
  volatile Status ofSchedules = Status.OK;

  /** Messages to deliver, with a timeout of a millisecond. Their settlements succeed. */
  final BlockingQueue<String> jobs = new LinkedBlockingQueue<>();

  /** Whether declarations time out. */
  volatile boolean isDown;

  private final Server server;

  FakeBroker() {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Admin())
            .addService(new Service())
            .intercept(new EarlyHeaders())
            .build();
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  /** A producer waits for the headers before it sends messages. */
  private static final class EarlyHeaders implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      call.sendHeaders(new Metadata());
      return next.startCall(
          new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata again) {}
          },
          headers);
    }
  }

  private final class Admin extends VezAdminGrpc.VezAdminImplBase {
    @Override
    public void declareSchedules(
        DeclareSchedulesRequest request, StreamObserver<DeclareSchedulesResponse> answer) {
      Status status = ofSchedules;
      if (status.isOk()) {
        schedules.add(request);
        answer.onNext(DeclareSchedulesResponse.getDefaultInstance());
        answer.onCompleted();
      } else {
        answer.onError(status.asRuntimeException());
      }
    }

    @Override
    public void declare(DeclareRequest request, StreamObserver<SettingsView> answer) {
      if (isDown) {
        answer.onError(Status.DEADLINE_EXCEEDED.asRuntimeException());
        return;
      }
      declared.add(request.getTarget().getQueue());
      answer.onNext(SettingsView.getDefaultInstance());
      answer.onCompleted();
    }
  }

  private final class Service extends VezServiceGrpc.VezServiceImplBase {
    @Override
    public void cancel(CancelRequest request, StreamObserver<CancelResponse> answer) {
      CancelResult result =
          isPublished(request.getUniqueKeys(0))
              ? CancelResult.CANCEL_RESULT_CANCELLED
              : CancelResult.CANCEL_RESULT_NOT_FOUND;
      answer.onNext(CancelResponse.newBuilder().addResults(result).build());
      answer.onCompleted();
    }

    @Override
    public void lookup(LookupRequest request, StreamObserver<LookupResponse> answer) {
      JobState state =
          isPublished(request.getUniqueKey())
              ? JobState.JOB_STATE_SUCCEEDED
              : JobState.JOB_STATE_UNKNOWN;
      answer.onNext(LookupResponse.newBuilder().setState(state).build());
      answer.onCompleted();
    }

    private boolean isPublished(String key) {
      return published.stream().anyMatch(each -> each.getUniqueKey().equals(key));
    }

    @Override
    public StreamObserver<PublishRequest> publish(StreamObserver<PublishResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(PublishRequest request) {
          var answer = PublishResponse.newBuilder().setSequence(request.getSequence());
          for (NewMessage each : request.getMessagesList()) {
            if (each.getTenant().equals(REJECTED)) {
              answer
                  .addResultsBuilder()
                  .getFailureBuilder()
                  .setCode(Status.Code.INVALID_ARGUMENT.value());
            } else {
              published.add(each);
              answer
                  .addResultsBuilder()
                  .setMessageId("id")
                  .setStatus(PublishStatus.PUBLISH_STATUS_CREATED);
            }
          }
          answers.onNext(answer.build());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }

    @Override
    public StreamObserver<SubscribeRequest> subscribe(StreamObserver<SubscribeResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(SubscribeRequest request) {
          if (request.hasOpen()) {
            opened.add(request.getOpen());
          }
          SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
          if (request.hasSettle()) { // A client ignores surplus results.
            response
                .addSettledBuilder()
                .addAllResults(Collections.nCopies(20, SETTLE_STATUS_SETTLED));
          }
          while (response.getDeliveriesCount() < request.getCredit() && !jobs.isEmpty()) {
            String id = jobs.remove();
            response
                .addDeliveriesBuilder()
                .setLeaseId(ByteString.copyFromUtf8(id))
                .setLeaseMs(60_000)
                .setTimeoutMs(1)
                .getMessageBuilder()
                .setId(id);
          }
          answers.onNext(response.build());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }
  }
}
