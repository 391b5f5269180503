package dev.vez.adapters.grpc.server;

import static dev.vez.adapters.grpc.call.Routes.byQueue;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.CallScope;
import dev.vez.adapters.grpc.call.ConsumeStream;
import dev.vez.adapters.grpc.call.DeliveredLeases;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.AckResponse;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.EnqueueResponse;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.NackRequest;
import dev.vez.protos.fila.v1.NackResponse;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The methods of {@code fila.v1.FilaService}: producing and consuming. */
public final class FilaServiceMethods {

  /** Maximum number of messages that a consume stream may have waiting for its transport. */
  private static final int CONSUME_WINDOW = 64;

  private final UseCases useCases;
  private final DeliveredLeases leases = new DeliveredLeases();

  public FilaServiceMethods(UseCases useCases) {
    this.useCases = useCases;
  }

  public ServerServiceDefinition bind(CallRelay relay, OpenCallRegistry calls, Clock clock) {
    return new MethodBindings(new FilaServiceGrpc.FilaServiceImplBase() {}, useCases, relay, calls)
            .unaryEncoded(
                FilaServiceGrpc.getEnqueueMethod(),
                byQueue(EnqueueRequest::getQueue),
                this::enqueue,
                id -> EnqueueResponse.newBuilder().setMessageId(id.toString()).build())
            .stream(
                FilaServiceGrpc.getConsumeMethod(),
                byQueue(ConsumeRequest::getQueue),
                (call, by) ->
                    new ConsumeStream(call, by.messaging(), CONSUME_WINDOW, leases, calls, clock))
            .unary(
                FilaServiceGrpc.getAckMethod(),
                byQueue(AckRequest::getQueue),
                this::ack,
                _ -> AckResponse.getDefaultInstance())
            .unary(
                FilaServiceGrpc.getNackMethod(),
                byQueue(NackRequest::getQueue),
                this::nack,
                _ -> NackResponse.getDefaultInstance())
            .build();
  }

  private CompletionStage<Result<MessageId>> enqueue(
      Understood<EnqueueRequest> arrived, CallScope by) {
    PublishInput.Message message =
        new PublishInput.Message(
            MessageContent.ofFilaRequest(arrived.encoded()), /* idempotencyKey= */ "");
    return by.messaging()
        .publish(PublishInput.of(arrived.request().getQueue(), message, by.origin().connection()))
        .thenApply(result -> Result.single(result).map(PublishedMessage::id));
  }

  /**
   * Applies to whichever lease is active. An ack says that the work is done, so it removes the
   * message even if it has been delivered to another consumer meanwhile.
   */
  private CompletionStage<Result<Settled>> ack(AckRequest request, CallScope by) {
    return settle(
        request.getQueue(),
        request.getMessageId(),
        by,
        id -> {
          leases.remove(by.origin().connection(), id);
          return new Settlement.Ack(new LeasedMessage(id, LeaseId.NONE));
        });
  }

  /**
   * Applies to the lease under which this connection got the message, so that a late nack does not
   * take the message from its current consumer. A connection that did not get the message nacks
   * whichever lease is active, because it may act for the consumer.
   */
  private CompletionStage<Result<Settled>> nack(NackRequest request, CallScope by) {
    return settle(
        request.getQueue(),
        request.getMessageId(),
        by,
        id ->
            new Settlement.Nack(
                new LeasedMessage(id, leases.find(by.origin().connection(), id)),
                request.getError()));
  }

  private CompletionStage<Result<Settled>> settle(
      String queue, String messageId, CallScope by, Function<MessageId, Settlement> settlement) {
    return MessageId.parse(messageId)
        .map(
            id ->
                by.messaging()
                    .settle(SettleInput.of(queue, settlement.apply(id)))
                    .thenApply(Result::single))
        .orElseGet(
            () ->
                CompletableFuture.completedFuture(
                    Result.rejected(
                        new Rejection.InvalidArgument(
                            "message_id",
                            "must be a UUID of 36 characters, but "
                                + (messageId.isEmpty() ? "is empty" : "is malformed")))));
  }
}
