package dev.vez.adapters.grpc.server;

import static dev.vez.adapters.grpc.call.Routes.byQueue;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.CallScope;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.call.PublishStream;
import dev.vez.adapters.grpc.call.ReceiveCall;
import dev.vez.adapters.grpc.call.SubscribeStream;
import dev.vez.adapters.grpc.codec.BatchCodec;
import dev.vez.adapters.grpc.codec.LookupCodec;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.codec.PublishCodec;
import dev.vez.adapters.grpc.codec.SettleCodec;
import dev.vez.adapters.grpc.codec.WireTypes;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.protos.vez.v1.CancelAllRequest;
import dev.vez.protos.vez.v1.CancelAllResponse;
import dev.vez.protos.vez.v1.CancelResponse;
import dev.vez.protos.vez.v1.CancelResult;
import dev.vez.protos.vez.v1.CloseBatchResponse;
import dev.vez.protos.vez.v1.FindGroupsResponse;
import dev.vez.protos.vez.v1.LookupRequest;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The methods of {@code vez.v1.VezService}: publishing, consuming and cancelling. */
final class VezServiceMethods {

  private static final int FIND_GROUPS_MAX = 100;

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
    return new MethodBindings(new VezServiceGrpc.VezServiceImplBase() {}, useCases, relay, calls)
        .stream(
                VezServiceGrpc.getPublishMethod(),
                PublishStream::route,
                (call, by) -> new PublishStream(call, by, relay.router(), maxPublishBytes, calls),
                call -> PublishStream.sendHeadersEarly(call, relay.router(), maxPublishBytes))
            .unaryHere(
                VezServiceGrpc.getFindGroupsMethod(),
                (request, by) ->
                    CompletableFuture.completedFuture(
                        findGroups(request.getQueuesList(), by.caller(), relay.router())),
                groups -> FindGroupsResponse.newBuilder().addAllGroups(groups).build())
            .stream(
                VezServiceGrpc.getSubscribeMethod(),
                byQueue(request -> request.getOpen().getQueue()),
                (call, by) ->
                    new SubscribeStream(call, by.messaging(), maxPublishBytes, calls, clock))
            .unary(
                VezServiceGrpc.getCancelMethod(),
                byQueue(request -> request.getQueue()),
                (request, by) ->
                    by.messaging()
                        .cancel(
                            new CancelRequest(
                                request.getQueue(),
                                request.getTenant(),
                                request.getUniqueKeysList(),
                                request.getMessageIdsList(),
                                /* isBound= */ false)),
                VezServiceMethods::cancelled)
            .unary(
                VezServiceGrpc.getCloseBatchMethod(),
                byQueue(request -> request.getBatch().getQueue()),
                (request, by) ->
                    by.messaging()
                        .closeBatch(
                            request.getTenant(),
                            BatchCodec.key(request.getBatch()),
                            request.getCancel()),
                _ -> CloseBatchResponse.getDefaultInstance())
            .unaryLong(
                VezServiceGrpc.getLookupMethod(),
                byQueue(LookupRequest::getQueue),
                (request, by) ->
                    by.messaging().lookup(LookupCodec.request(request, cancellation())),
                LookupCodec::response)
            .unaryLong(
                VezServiceGrpc.getCancelAllMethod(),
                byQueue(CancelAllRequest::getQueue),
                (request, by) ->
                    by.maintenance().cancelAll(request.getQueue(), request.getTenant()),
                messages -> CancelAllResponse.newBuilder().setCancelled(messages).build())
            .stream(
                VezServiceGrpc.getReceiveMethod(),
                byQueue(ReceiveRequest::getQueue),
                (call, by) -> new ReceiveCall(call, by.messaging(), calls, clock))
            .unaryEncoded(
                VezServiceGrpc.getPublishMessagesMethod(),
                byQueue(PublishRequest::getQueue),
                this::publishMessages,
                response -> response)
            .unaryEncoded(
                VezServiceGrpc.getSettleMessagesMethod(),
                byQueue(SettleRequest::getQueue),
                this::settleMessages,
                response -> response)
            .build();
  }

  private static Result<List<String>> findGroups(
      List<String> queues, Caller caller, CallRouter router) {
    if (queues.size() > FIND_GROUPS_MAX) {
      return Result.rejected(
          new Rejection.InvalidArgument(
              "queues", "must have at most " + FIND_GROUPS_MAX + " names"));
    }
    return Result.accepted(
        queues.stream()
            .map(queue -> PublishStream.groupOf(queue, caller, router).orElse(GroupId.DEFAULT))
            .map(WireTypes::groupName)
            .toList());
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
            case DEAD -> CancelResult.CANCEL_RESULT_DEAD;
          });
    }
    return response.build();
  }

  private CompletionStage<Result<PublishResponse>> publishMessages(
      Understood<PublishRequest> arrived, CallScope by) {
    long sequence = arrived.request().getSequence(); // Avoids retaining the request.
    return by.messaging()
        .publish(PublishCodec.input(arrived, by.origin().connection(), /* stream= */ null))
        .thenApply(
            result ->
                result.map(results -> PublishCodec.response(sequence, Result.accepted(results))));
  }

  private CompletionStage<Result<SettleResponse>> settleMessages(
      Understood<SettleRequest> arrived, CallScope by) {
    SettleRequest request = arrived.request();
    SettleCodec.Outline outline = SettleCodec.Outline.of(request);
    Result<SettleInput> input =
        SettleCodec.input(
            request.getQueue(), request, arrived.encoded(), /* isFromStream= */ false);
    return Result.flatten(input.map(valid -> by.messaging().settle(valid)))
        .thenApply(
            result ->
                result.map(results -> SettleCodec.response(outline, Result.accepted(results))));
  }
}
