package dev.vez.systemtests.clients;

import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** Accepts all messages, except for the first attempt of one. */
final class RejectingBroker implements AutoCloseable {

  /** No client knows this reason. */
  private static final Failure RETRYABLE =
      Failure.newBuilder()
          .setCode(Status.Code.RESOURCE_EXHAUSTED.value())
          .setReason("REASON_OF_A_NEWER_BROKER")
          .setRetryable(true)
          .build();

  private static final PublishResponse WRONG_GROUP =
      PublishResponse.newBuilder()
          .setFailure(
              Failure.newBuilder()
                  .setCode(Status.Code.UNAVAILABLE.value())
                  .setReason("WRONG_GROUP")
                  .setRetryable(true))
          .build();

  /** Whether the next stream rejects all its requests with WRONG_GROUP. */
  final AtomicBoolean misroutesNextStream = new AtomicBoolean();

  private final List<PublishRequest> attempts = new CopyOnWriteArrayList<>();
  private final String rejected;
  private final Server server;

  /**
   * @param rejected the payload of that message
   */
  RejectingBroker(String rejected) throws IOException {
    this.rejected = rejected;
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                ServerServiceDefinition.builder(VezServiceGrpc.SERVICE_NAME)
                    .addMethod(VezServiceGrpc.getPublishMethod(), (call, _) -> open(call))
                    .build())
            .build()
            .start();
  }

  int port() {
    return server.getPort();
  }

  /** The requests that contained the message. */
  List<PublishRequest> attempts() {
    return attempts;
  }

  private ServerCall.Listener<PublishRequest> open(
      ServerCall<PublishRequest, PublishResponse> call) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER), "1000000");
    boolean isMisrouted = misroutesNextStream.getAndSet(false);
    call.sendHeaders(headers);
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(PublishRequest request) {
        call.sendMessage(isMisrouted ? WRONG_GROUP : answer(request));
      }

      @Override
      public void onHalfClose() {
        call.close(Status.OK, new Metadata());
      }
    };
  }

  private PublishResponse answer(PublishRequest request) {
    PublishResponse.Builder response = PublishResponse.newBuilder();
    for (NewMessage message : request.getMessagesList()) {
      boolean isChosen = message.getPayload().toStringUtf8().equals(rejected);
      response.addResults(
          isChosen && attempts.isEmpty()
              ? PublishResult.newBuilder().setFailure(RETRYABLE)
              : PublishResult.newBuilder()
                  .setStatus(PublishStatus.PUBLISH_STATUS_CREATED)
                  .setMessageId(UUID.randomUUID().toString()));
      if (isChosen) {
        attempts.add(request);
      }
    }
    return response.build();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
