package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.call.PublishStream;
import dev.vez.adapters.grpc.call.ReceiveCall;
import dev.vez.adapters.grpc.call.SubscribeStream;
import dev.vez.adapters.grpc.codec.BatchTypes;
import dev.vez.adapters.grpc.codec.LookupCodec;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.codec.PublishCodec;
import dev.vez.adapters.grpc.codec.SettleCodec;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.protos.vez.v1.CancelAllResponse;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.CloseBatchResponse;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.StopJobResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Context;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The methods of {@code vez.v1.VezService}: publishing, consuming and cancelling. */
final class VezServiceMethods {

  private final UseCases useCases;
  private final int maxPublishBytes;

  /**
   * @param maxPublishBytes maximum size of a message on the wire
   */
  VezServiceMethods(UseCases useCases, int maxPublishBytes) {
    this.useCases = useCases;
    this.maxPublishBytes = maxPublishBytes;
  }

  ServerServiceDefinition bind(CallRelay relay, OpenCallRegistry calls, Clock clock) {
    return new MethodBindings(new VezServiceGrpc.VezServiceImplBase() {}, relay, calls)
        .stream(
                VezServiceGrpc.getPublishMethod(),
                call -> new PublishStream(call, messaging(call), maxPublishBytes, calls))
            .stream(
                VezServiceGrpc.getSubscribeMethod(),
                call -> new SubscribeStream(call, messaging(call), maxPublishBytes, calls, clock))
            .unary(
                VezServiceGrpc.getCancelMethod(),
                (request, by) ->
                    useCases
                        .messaging(by.caller())
                        .cancel(
                            new CancelRequest(
                                request.getQueue(),
                                request.getTenant(),
                                request.getUniqueKeysList())),
                VezServiceMethods::cancelled)
            .unary(
                VezServiceGrpc.getCloseBatchMethod(),
                (request, by) ->
                    useCases
                        .messaging(by.caller())
                        .closeBatch(
                            request.getTenant(),
                            BatchTypes.key(request.getBatch()),
                            request.getCancel()),
                _ -> CloseBatchResponse.getDefaultInstance())
            .unaryLong(
                VezServiceGrpc.getLookupMethod(),
                (request, by) ->
                    useCases
                        .messaging(by.caller())
                        .lookup(LookupCodec.request(request, cancellation())),
                LookupCodec::response)
            .unaryLong(
                VezServiceGrpc.getCancelAllMethod(),
                (request, by) ->
                    useCases
                        .maintenance(by.caller())
                        .cancelAll(request.getQueue(), request.getTenant()),
                messages -> CancelAllResponse.newBuilder().setCancelled(messages).build())
            .unary(
                VezServiceGrpc.getStopJobMethod(),
                this::stopJob,
                _ -> StopJobResponse.getDefaultInstance())
            .stream(
                VezServiceGrpc.getReceiveMethod(),
                call -> new ReceiveCall(call, messaging(call), calls, clock))
            .unaryEncoded(
                VezServiceGrpc.getPublishMessagesMethod(),
                this::publishMessages,
                response -> response)
            .unaryEncoded(
                VezServiceGrpc.getSettleMessagesMethod(),
                this::settleMessages,
                response -> response)
            .build();
  }

  /** Completes when the current call is cancelled or has ended. */
  private static CompletionStage<Void> cancellation() {
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    Context.current().addListener(_ -> cancelled.complete(null), Runnable::run);
    return cancelled;
  }

  private static CancelResponse cancelled(List<CancelMessages.Result> results) {
    CancelResponse.Builder response = CancelResponse.newBuilder();
    for (CancelMessages.Result result : results) {
      response.addResults(
          switch (result) {
            case CANCELLED -> CancelResult.CANCEL_RESULT_CANCELLED;
            case RUNNING -> CancelResult.CANCEL_RESULT_RUNNING;
            case NOT_FOUND -> CancelResult.CANCEL_RESULT_NOT_FOUND;
          });
    }
    return response.build();
  }

  private CompletionStage<Result<Done>> stopJob(StopJobRequest request, CallOrigin origin) {
    return MessageId.parse(request.getMessageId())
        .map(
            id ->
                useCases
                    .maintenance(origin.caller())
                    .stopJob(request.getQueue(), id, request.getDrop()))
        .orElseGet(
            () ->
                CompletableFuture.completedFuture(
                    Result.rejected(
                        new Rejection.InvalidArgument(
                            "message_id", "must be a UUID with hyphens"))));
  }

  private Messaging messaging(ServerCall<?, ?> call) {
    return useCases.messaging(CallOrigin.of(call).caller());
  }

  private CompletionStage<Result<PublishResponse>> publishMessages(
      Understood<PublishRequest> arrived, CallOrigin origin) {
    long sequence = arrived.request().getSequence(); // Avoids retaining the request.
    return useCases
        .messaging(origin.caller())
        .publish(PublishCodec.input(arrived, origin.connection(), /* stream= */ null))
        .thenApply(
            result ->
                result.map(results -> PublishCodec.response(sequence, Result.accepted(results))));
  }

  private CompletionStage<Result<SettleResponse>> settleMessages(
      Understood<SettleRequest> arrived, CallOrigin origin) {
    SettleRequest request = arrived.request();
    long sequence = request.getSequence();
    return switch (SettleCodec.input(
        request.getQueue(), request, arrived.encoded(), /* isFromStream= */ false)) {
      case Result.Accepted<SettleInput>(var input) ->
          useCases
              .messaging(origin.caller())
              .settle(input)
              .thenApply(
                  result ->
                      result.map(
                          results -> SettleCodec.response(sequence, Result.accepted(results))));
      case Result.Rejected<SettleInput>(var reason) ->
          CompletableFuture.completedFuture(Result.rejected(reason));
    };
  }
}
