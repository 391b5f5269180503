package dev.vez.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.audit.Violation;
import dev.vez.simulation.mutant.Broker;
import dev.vez.simulation.world.NodeFactory;
import dev.vez.simulation.world.SeededRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A failed run is shortened to a beginning that still fails. */
@Tag("long")
@Tag("rotation-2")
class ShrinkingTest {

  private static final int SEEDS_MAX = 50;

  /** Accepts some messages and then drops them. */
  private static final NodeFactory LOSING =
      new NodeFactory() {
        @Override
        public Messaging fit(Messaging messaging, SeededRandom chance) {
          return new Losing(messaging);
        }
      };

  @Test
  void shouldFindTheShortestBeginningThatFails() {
    RunPlan plan =
        LongStream.rangeClosed(1, SEEDS_MAX)
            .mapToObj(RunPlan::of)
            .map(each -> each.using(Set.of()).with(LOSING))
            .map(each -> each.heeding(Set.of(Invariant.NO_ACCEPTED_MESSAGE_LOST)))
            .filter(each -> Simulation.run(each).violation().isPresent())
            .findFirst()
            .orElseThrow();
    RunReport failed = Simulation.run(plan);

    RunPlan shorter = Shrinking.shorten(Broker.SOUND, plan, failed);

    assertThat(shorter.faultyEventsMax()).isPositive().isLessThan(failed.faultyEvents() / 10);
    assertThat(broken(Simulation.run(shorter))).isEqualTo(Invariant.NO_ACCEPTED_MESSAGE_LOST);
    assertThat(Simulation.run(shorter.endingFaultsAfter(shorter.faultyEventsMax() - 1)).violation())
        .isEmpty();
  }

  private static Invariant broken(RunReport report) {
    return report.violation().map(Violation::invariant).orElseThrow();
  }

  private record Losing(Messaging messaging) implements Messaging {
    @Override
    public CompletionStage<Result<Done>> closeBatch(
        String tenant, BatchKey batch, boolean isCancelled) {
      return messaging.closeBatch(tenant, batch, isCancelled);
    }

    @Override
    public CompletionStage<Result<JobStatus>> lookup(Lookup request) {
      return messaging.lookup(request);
    }

    @Override
    public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(PublishInput input) {
      // A body starts with the number of its message.
      long number = input.messages().getFirst().content().payload().asByteBuffer().getLong();
      return number % 20 == 0
          ? CompletableFuture.completedFuture(
              Result.accepted(
                  List.of(Result.accepted(new PublishedMessage(new MessageId(1, number))))))
          : messaging.publish(input);
    }

    @Override
    public CompletionStage<Result<List<CancelMessages.Result>>> cancel(CancelRequest request) {
      return messaging.cancel(request);
    }

    @Override
    public CompletionStage<Result<DeclareSchedules.Declared>> declareSchedules(PublishInput input) {
      return messaging.declareSchedules(input);
    }

    @Override
    public CompletionStage<Result<Subscription>> subscribe(
        SubscribeRequest request, DeliverySink sink) {
      return messaging.subscribe(request, sink);
    }

    @Override
    public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
      return messaging.settle(input);
    }
  }
}
