package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.ConsumeStream;
import dev.vez.adapters.grpc.call.DeliveredLeases;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.connection.CallOrigin;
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
    return new MethodBindings(new FilaServiceGrpc.FilaServiceImplBase() {}, relay, calls)
            .unaryEncoded(
                FilaServiceGrpc.getEnqueueMethod(),
                this::enqueue,
                id -> EnqueueResponse.newBuilder().setMessageId(id.toString()).build())
            .stream(
                FilaServiceGrpc.getConsumeMethod(),
                call ->
                    new ConsumeStream(
                        call,
                        useCases.messaging(CallOrigin.of(call).caller()),
                        CONSUME_WINDOW,
                        leases,
                        calls,
                        clock))
            .unary(FilaServiceGrpc.getAckMethod(), this::ack, _ -> AckResponse.getDefaultInstance())
            .unary(
                FilaServiceGrpc.getNackMethod(), this::nack, _ -> NackResponse.getDefaultInstance())
            .build();
  }

  private CompletionStage<Result<MessageId>> enqueue(
      Understood<EnqueueRequest> arrived, CallOrigin origin) {
    PublishInput.Message message =
        new PublishInput.Message(
            MessageContent.ofFilaRequest(arrived.encoded()), /* idempotencyKey= */ "");
    return useCases
        .messaging(origin.caller())
        .publish(PublishInput.of(arrived.request().getQueue(), message, origin.connection()))
        .thenApply(result -> Result.single(result).map(PublishedMessage::id));
  }

  /**
   * Applies to whichever lease is active. An ack says that the work is done, so it removes the
   * message even if it has been delivered to another consumer meanwhile.
   */
  private CompletionStage<Result<Settled>> ack(AckRequest request, CallOrigin origin) {
    return settle(
        request.getQueue(),
        request.getMessageId(),
        origin,
        id -> {
          leases.remove(origin.connection(), id);
          return new Settlement.Ack(new LeasedMessage(id, LeaseId.NONE));
        });
  }

  /**
   * Applies to the lease under which this connection got the message, so that a late nack does not
   * take the message from its current consumer. A connection that did not get the message nacks
   * whichever lease is active, because it may act for the consumer.
   */
  private CompletionStage<Result<Settled>> nack(NackRequest request, CallOrigin origin) {
    return settle(
        request.getQueue(),
        request.getMessageId(),
        origin,
        id ->
            new Settlement.Nack(
                new LeasedMessage(id, leases.find(origin.connection(), id)), request.getError()));
  }

  private CompletionStage<Result<Settled>> settle(
      String queue,
      String messageId,
      CallOrigin origin,
      Function<MessageId, Settlement> settlement) {
    return MessageId.parse(messageId)
        .map(
            id ->
                useCases
                    .messaging(origin.caller())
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
