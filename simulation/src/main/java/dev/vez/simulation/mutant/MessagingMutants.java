package dev.vez.simulation.mutant;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.world.NodeFactory;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Brokers that give their clients wrong answers or deliveries. */
final class MessagingMutants {

  private MessagingMutants() {}

  /** Answers a call instead of the broker, or passes it on. */
  private interface Interceptor<I, O> {
    CompletionStage<Result<List<Result<O>>>> call(Messaging broker, I input);
  }

  static List<Mutant> all() {
    return Stream.of(publishes(), settlements(), deliveries()).flatMap(List::stream).toList();
  }

  private static List<Mutant> publishes() {
    return List.of(
        new Mutant(
                Invariant.NO_ACCEPTED_MESSAGE_LOST,
                "accepted-and-dropped",
                "Some messages are accepted but not stored.",
                publishing(
                    (broker, input) ->
                        isOneInTwenty(input)
                            ? CompletableFuture.completedFuture(published(input))
                            : broker.publish(input)))
            .when(it -> it.churnEveryMillis() == 0 && !it.hasMaintenance()),
        new Mutant(
            Invariant.UNKNOWN_NEVER_REPORTED_AS_FAILURE,
            "stored-and-rejected",
            "Some messages are stored although they were rejected.",
            publishing(
                (broker, input) ->
                    broker
                        .publish(input)
                        .thenApply(
                            result ->
                                isOneInTwenty(input)
                                    ? Result.rejected(new Rejection.LeaderUnknown())
                                    : result))),
        new Mutant(
                Invariant.DELETED_QUEUE_STAYS_DELETED,
                "deleted-queue-accepts",
                "A queue accepts messages after its deletion.",
                publishing(
                    (broker, input) ->
                        broker
                            .publish(input)
                            .thenApply(
                                result ->
                                    result instanceof Result.Rejected<?>(Rejection.QueueNotFound _)
                                        ? published(input)
                                        : result)))
            .when(it -> it.churnEveryMillis() > 0),
        new Mutant(
                Invariant.EVERY_CALL_ANSWERED,
                "never-answered",
                "Some calls get no answer.",
                publishing(
                    (broker, input) ->
                        isOneInTwenty(input) ? new CompletableFuture<>() : broker.publish(input)))
            .when(it -> !it.isRouted() && it.faults().shutdownOneInEvents() > 0),
        new Mutant(
            Invariant.NOTHING_THROWN,
            "publish-throws",
            "A publish fails with an exception instead of a rejection.",
            publishing((_, _) -> CompletableFuture.failedFuture(new IllegalStateException()))));
  }

  private static List<Mutant> settlements() {
    return List.of(
        new Mutant(
            Invariant.NO_SETTLED_MESSAGE_RETURNS,
            "ack-ignored",
            "An ack succeeds without any effect.",
            settling(
                (broker, input) ->
                    isAck(input)
                        ? CompletableFuture.completedFuture(applied())
                        : broker.settle(input))),
        new Mutant(
                Invariant.STALE_LEASE_REFUSED,
                "ack-without-fence",
                "An ack succeeds even if its lease has ended.",
                settling(
                    (broker, input) ->
                        broker
                            .settle(input)
                            .thenApply(result -> isAck(input) ? applied() : result)))
            .when(it -> it.consumers() > 0 && it.manners().repeatPercent() > 0),
        new Mutant(
            Invariant.NO_LEASE_TAKEN_BEFORE_DEADLINE,
            "live-lease-rejected",
            "The broker does not find a lease that is still valid.",
            settling(
                (_, input) ->
                    CompletableFuture.completedFuture(
                        Result.rejected(new Rejection.LeaseNotFound(input.queue(), "any"))))),
        new Mutant(
                Invariant.INVALID_VERDICT_REJECTED,
                "verdict-ignored",
                "A nack succeeds whatever its verdict is, because the broker does not read it.",
                changing(
                    it ->
                        it instanceof Settlement.Nack nack
                            ? new Settlement.Nack(nack.message(), nack.error())
                            : it))
            .when(it -> it.consumers() > 0 && it.manners().verdictPercent() > 0),
        new Mutant(
                Invariant.CHAINS_EXACT,
                "ack-publishes-nothing",
                "An ack succeeds without publishing its messages.",
                changing(
                    it ->
                        it instanceof Settlement.AckAndPublish ack
                            ? new Settlement.Ack(ack.message(), ack.report())
                            : it))
            .needing(Feature.BATCHES));
  }

  private static List<Mutant> deliveries() {
    return List.of(
        new Mutant(
            Invariant.LEASE_DELIVERED_ONCE,
            "delivered-twice",
            "Each lease is delivered twice.",
            delivering(
                sink ->
                    delivery -> {
                      sink.deliver(delivery);
                      sink.deliver(delivery);
                    })),
        new Mutant(
            Invariant.FIFO_WITHIN_TENANT,
            "delivered-out-of-order",
            "Two deliveries are swapped.",
            delivering(
                sink -> {
                  ArrayDeque<Delivery> held = new ArrayDeque<>();
                  return delivery -> {
                    held.push(delivery);
                    if (held.size() == 2) {
                      held.forEach(sink::deliver);
                      held.clear();
                    }
                  };
                })),
        new Mutant(
            Invariant.LAST_ATTEMPT_ANNOUNCED,
            "every-attempt-last",
            "Every delivery is marked as the last attempt.",
            delivering(sink -> delivery -> sink.deliver(asLastAttempt(delivery)))),
        new Mutant(
            Invariant.STOPPED_JOB_ENDS,
            "stop-without-reason",
            "A worker is told to stop a job that nobody has stopped.",
            delivering(
                sink ->
                    delivery -> {
                      sink.deliver(delivery);
                      sink.stop(new LeasedMessage(delivery.message().id(), delivery.lease()));
                    })));
  }

  private static NodeFactory publishing(Interceptor<PublishInput, PublishedMessage> interceptor) {
    return Wrappers.messaging(
        broker ->
            new ForwardingMessaging(broker) {
              @Override
              public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(
                  PublishInput input) {
                return interceptor.call(broker, input);
              }
            });
  }

  private static NodeFactory settling(Interceptor<SettleInput, Settled> interceptor) {
    return Wrappers.messaging(
        broker ->
            new ForwardingMessaging(broker) {
              @Override
              public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
                return interceptor.call(broker, input);
              }
            });
  }

  private static NodeFactory changing(UnaryOperator<Settlement> change) {
    return settling(
        (broker, input) ->
            broker.settle(
                new SettleInput(
                    input.queue(),
                    input.settlements().stream().map(change).toList(),
                    input.isFromStream())));
  }

  /** Replaces how each subscription delivers messages. */
  private static NodeFactory delivering(Function<DeliverySink, Consumer<Delivery>> replacement) {
    return Wrappers.messaging(
        broker ->
            new ForwardingMessaging(broker) {
              @Override
              public CompletionStage<Result<Subscription>> subscribe(
                  SubscribeRequest request, DeliverySink sink) {
                return broker.subscribe(request, new Sink(sink, replacement.apply(sink)));
              }
            });
  }

  private record Sink(DeliverySink sink, Consumer<Delivery> deliveries) implements DeliverySink {

    @Override
    public void deliver(Delivery delivery) {
      deliveries.accept(delivery);
    }

    @Override
    public void stop(LeasedMessage job) {
      sink.stop(job);
    }

    @Override
    public void end(Rejection reason) {
      sink.end(reason);
    }
  }

  private static Result<List<Result<PublishedMessage>>> published(PublishInput input) {
    return Result.accepted(
        List.of(
            Result.accepted(
                new PublishedMessage(
                    new MessageId(1, numberOf(input)), PublishedMessage.Status.CREATED, ""))));
  }

  private static Result<List<Result<Settled>>> applied() {
    return Result.accepted(List.of(Result.accepted(Settled.APPLIED)));
  }

  private static boolean isAck(SettleInput input) {
    return input.settlements().getFirst() instanceof Settlement.Ack;
  }

  private static boolean isOneInTwenty(PublishInput input) {
    return numberOf(input) % 20 == 0;
  }

  /** A body starts with the number of its message. */
  private static long numberOf(PublishInput input) {
    return input.messages().getFirst().content().payload().asByteBuffer().getLong();
  }

  private static Delivery asLastAttempt(Delivery it) {
    return new Delivery(
        it.queue(),
        it.lease(),
        it.tenant(),
        it.message(),
        it.content(),
        it.leasedAtMillis(),
        it.leaseMillis(),
        it.isTimed(),
        /* isLastAttempt= */ true,
        it.maxAttempts(),
        it.settings(),
        it.firstLeaseMillis(),
        it.uniqueKey(),
        it.progress(),
        it.batch(),
        it.bytes());
  }
}
