package dev.vez.adapters.grpc;

import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.ports.api.Diagnosis;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Rates;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.api.WorkerUse;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records requests and returns the statistics that a test has set. */
final class FakeQueueAdmin implements QueueAdmin {

  final List<NewQueue> created = new CopyOnWriteArrayList<>();
  final List<Redrive> redrives = new CopyOnWriteArrayList<>();
  final List<String> deleted = new CopyOnWriteArrayList<>();
  volatile List<QueueSummary> queues = List.of();
  volatile QueueStats stats =
      new QueueStats(new QueueSummary("orders", 0, 0, 0, 0, 0, 1), 0, 1, 1, List.of(), List.of());
  volatile Supplier<CompletionStage<Result<Redriven>>> onRedrive = () -> answer(new Redriven(7, 2));
  volatile DeliveryStatus status =
      new DeliveryStatus(DeliveryStatus.State.NO_CONSUMER, 0, 0, 0, 0, List.of(), List.of());
  private volatile @Nullable Rejection rejection;

  void rejectEverything(Rejection reason) {
    rejection = reason;
  }

  @Override
  public CompletionStage<Result<String>> createQueue(NewQueue queue) {
    created.add(queue);
    return answer(queue.name());
  }

  @Override
  public CompletionStage<Result<Done>> deleteQueue(String queue) {
    deleted.add(queue);
    return answer(Done.INSTANCE);
  }

  @Override
  public CompletionStage<Result<Redriven>> redrive(Redrive redrive) {
    redrives.add(redrive);
    return onRedrive.get();
  }

  @Override
  public CompletionStage<Result<List<QueueSummary>>> listQueues() {
    return answer(queues);
  }

  @Override
  public CompletionStage<Result<Explanation>> explain(String queue, @Nullable String tenant) {
    Diagnosis nothing =
        new Diagnosis(
            0,
            DelayedCounts.NONE,
            List.of(),
            List.of(),
            Rates.NONE,
            Map.of(),
            Map.of(),
            List.of(),
            List.of());
    return answer(new Explanation(status, 0, WorkerUse.NONE, QueueLoad.NONE, nothing));
  }

  @Override
  public CompletionStage<Result<Explanation>> explainLongestWaits(String queue) {
    return explain(queue, null);
  }

  @Override
  public CompletionStage<Result<List<QueueStats.SharedLimitStats>>> sharedLimits() {
    return answer(stats.sharedLimits());
  }

  @Override
  public CompletionStage<Result<QueueStats>> queueStats(String queue) {
    return answer(stats);
  }

  private <T> CompletionStage<Result<T>> answer(T value) {
    Rejection reason = rejection;
    return CompletableFuture.completedStage(
        reason == null ? Result.accepted(value) : Result.rejected(reason));
  }
}
