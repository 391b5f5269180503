package dev.vez.simulation.mutant;

import dev.vez.domain.id.MessageId;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import dev.vez.simulation.audit.Invariant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Brokers with wrong answers to clients, and with defective clocks and timers. */
final class EdgeMutants {

  private EdgeMutants() {}

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "accepted-and-dropped",
            "Some messages are accepted but not stored.",
            "disque#92",
            Patches.messaging(
                messaging ->
                    new ForwardingMessaging(messaging) {
                      @Override
                      public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(
                          PublishInput input) {
                        long number = numberOf(input);
                        return number % 20 == 0
                            ? CompletableFuture.completedFuture(
                                Result.accepted(
                                    List.of(
                                        Result.accepted(
                                            new PublishedMessage(new MessageId(1, number))))))
                            : super.publish(input);
                      }
                    })),
        new Mutant(
            "kept-and-refused",
            "Some messages are stored although they were rejected.",
            "",
            Patches.messaging(
                messaging ->
                    new ForwardingMessaging(messaging) {
                      @Override
                      public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(
                          PublishInput input) {
                        long number = numberOf(input);
                        return super.publish(input)
                            .thenApply(
                                result ->
                                    number % 20 == 0
                                        ? Result.rejected(new Rejection.LeaderUnknown())
                                        : result);
                      }
                    })),
        new Mutant(
            "never-answered",
            "Some calls get no answer.",
            "pulsar#8703",
            Patches.messaging(
                messaging ->
                    new ForwardingMessaging(messaging) {
                      @Override
                      public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(
                          PublishInput input) {
                        CompletionStage<Result<List<Result<PublishedMessage>>>> answer =
                            super.publish(input);
                        return numberOf(input) % 50 == 0 ? new CompletableFuture<>() : answer;
                      }
                    })),
        new Mutant(
            "ack-not-carried-out",
            "Some acks succeed without any effect.",
            "",
            Patches.messaging(
                messaging ->
                    new ForwardingMessaging(messaging) {
                      @Override
                      public CompletionStage<Result<List<Result<Settled>>>> settle(
                          SettleInput input) {
                        return isOneInTenAcks(input)
                            ? CompletableFuture.completedFuture(
                                Result.accepted(List.of(Result.accepted(Settled.APPLIED))))
                            : super.settle(input);
                      }
                    })),
        new Mutant(
            "live-lease-refused",
            "Some acks take effect but return NOT_FOUND.",
            "",
            Patches.messaging(
                messaging ->
                    new ForwardingMessaging(messaging) {
                      @Override
                      public CompletionStage<Result<List<Result<Settled>>>> settle(
                          SettleInput input) {
                        Settlement settlement = input.settlements().getFirst();
                        return settlement instanceof Settlement.Nack || isOneInTenAcks(input)
                            ? CompletableFuture.completedFuture(
                                Result.rejected(
                                    new Rejection.LeaseNotFound(
                                        input.queue(), settlement.message().id().toString())))
                            : super.settle(input);
                      }
                    })),
        sink(
            "delivered-twice",
            "A lease is delivered twice.",
            "",
            sink ->
                new DeliverySink() {
                  @Override
                  public void deliver(Delivery delivery) {
                    sink.deliver(delivery);
                    if (delivery.lease().index() % 10 == 0) {
                      sink.deliver(delivery);
                    }
                  }

                  @Override
                  public void end(Rejection reason) {
                    sink.end(reason);
                  }
                }),
        sink(
            "delivered-out-of-order",
            "Two deliveries are swapped.",
            "Redpanda 21.10.1, Pulsar Key_Shared",
            sink ->
                new DeliverySink() {
                  private final ArrayDeque<Delivery> held = new ArrayDeque<>();

                  @Override
                  public void deliver(Delivery delivery) {
                    held.push(delivery);
                    if (held.size() == 2) {
                      held.forEach(sink::deliver);
                      held.clear();
                    }
                  }

                  @Override
                  public void end(Rejection reason) {
                    sink.end(reason);
                  }
                }),
        new Mutant(
                "broken-script-lifts-limits",
                "If a script fails, defaults apply even if the configuration demands a rejection.",
                "",
                Patches.hooks(WithDefaults::new))
            .foundBy(Invariant.SCRIPT_FAILURE_REFUSED),
        new Mutant(
            "wall-clock-as-log-time",
            "Log time follows the wall clock, including its jumps.",
            "JRaft before 1.2.4",
            Patches.clock(
                clock ->
                    new Clock() {
                      @Override
                      public long wallMillis() {
                        return clock.wallMillis();
                      }

                      @Override
                      public long monotonicNanos() {
                        return clock.wallMillis() * 1_000_000;
                      }
                    })),
        new Mutant(
            "timers-lost",
            "Some timers never fire.",
            "",
            Patches.timers(
                (timers, chance) ->
                    (Timers)
                        (delayNanos, task) ->
                            chance.percent(10) ? () -> {} : timers.schedule(delayNanos, task))),
        new Mutant(
            "expiry-never",
            "Timers of more than a second never fire, so leases do not expire while the"
                + " broker is idle.",
            "",
            Patches.timers(
                (timers, _) ->
                    (Timers)
                        (delayNanos, task) ->
                            delayNanos > 1_000_000_000L
                                ? () -> {}
                                : timers.schedule(delayNanos, task))));
  }

  /** Scripts that return defaults if they fail. */
  private record WithDefaults(HookCompiler compiler) implements HookCompiler {

    @Override
    public Compiled<EnqueueHook> compileOnEnqueue(String source) {
      return switch (compiler.compileOnEnqueue(source)) {
        case Compiled.Hook<EnqueueHook>(var hook) ->
            new Compiled.Hook<>(
                input -> {
                  try {
                    return hook.run(input) instanceof HookResult.Decided<EnqueueHookOutput> decided
                        ? decided
                        : new HookResult.Decided<>(EnqueueHookOutput.DEFAULT);
                  } catch (IllegalArgumentException _) {
                    return new HookResult.Decided<>(EnqueueHookOutput.DEFAULT);
                  }
                });
        case Compiled.Refused<EnqueueHook> refused -> refused;
      };
    }

    @Override
    public Compiled<FailureHook> compileOnFailure(String source) {
      return compiler.compileOnFailure(source);
    }
  }

  private static Mutant sink(
      String name, String what, String seenIn, UnaryOperator<DeliverySink> patch) {
    return new Mutant(
        name,
        what,
        seenIn,
        Patches.messaging(
            messaging ->
                new ForwardingMessaging(messaging) {
                  @Override
                  public CompletionStage<Result<Subscription>> subscribe(
                      SubscribeRequest request, DeliverySink sink) {
                    return super.subscribe(request, patch.apply(sink));
                  }
                }));
  }

  private static boolean isOneInTenAcks(SettleInput input) {
    return input.settlements().getFirst() instanceof Settlement.Ack(var message, _)
        && Math.floorMod(message.id().low(), 10) == 0;
  }

  /** A body starts with the number of its message. */
  private static long numberOf(PublishInput input) {
    return input.messages().getFirst().content().payload().asByteBuffer().getLong();
  }
}
