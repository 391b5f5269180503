package dev.vez.engine.admin;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.GroupDisk;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Service for queue administration. It collects statistics on the admin thread. */
public final class QueueAdminService implements QueueAdmin {

  private final AdminCalls calls;
  private final RequestValidator checks;
  private final QueueRuntime group;
  private final QueueStatsReader figures;
  private final RedriveService redriving;
  private final SettingsService settings;

  /**
   * @param replicas number of nodes that vote
   * @param executor the admin thread
   */
  public QueueAdminService(
      AdminCalls calls,
      QueueRuntime group,
      RequestLimits limits,
      AdminOptions options,
      IntSupplier replicas,
      SettingsService settings,
      GroupDisk disk,
      Clock clock,
      SerialExecutor executor) {
    this.calls = calls;
    this.checks = new RequestValidator(limits);
    this.group = group;
    this.settings = settings;

    this.redriving = new RedriveService(group, disk);
    this.figures = new QueueStatsReader(group, options, replicas, clock, executor);
  }

  @Override
  public CompletionStage<Result<String>> createQueue(NewQueue queue) {
    return settings.create(queue);
  }

  @Override
  public CompletionStage<Result<Done>> deleteQueue(String queue) {
    return admitted(
        RequestValidator.existingQueue("queue", queue), answer -> delete(queue, answer));
  }

  @Override
  public CompletionStage<Result<Redriven>> redrive(Redrive redrive) {
    // The call counts as completed once the redrive has started, so a stop does not wait for it.
    return this.<CompletionStage<Result<Redriven>>>admitted(
            RedriveService.check(redrive, checks), answer -> redriving.run(redrive, answer))
        .thenCompose(Result::flatten);
  }

  @Override
  public CompletionStage<Result<List<QueueSummary>>> listQueues() {
    return admitted(null, figures::list);
  }

  @Override
  public CompletionStage<Result<List<QueueStats.SharedLimitStats>>> sharedLimits() {
    return admitted(null, figures::sharedLimits);
  }

  @Override
  public CompletionStage<Result<QueueStats>> queueStats(String queue) {
    return admitted(
        RequestValidator.existingQueue("queue", queue), answer -> figures.read(queue, answer));
  }

  @Override
  public CompletionStage<Result<Explanation>> explain(String queue, @Nullable String tenant) {
    Rejection problem = RequestValidator.existingQueue("queue", queue);
    return admitted(
        problem == null ? checks.tenantFilter(tenant) : problem,
        answer -> figures.explain(queue, tenant, answer));
  }

  @Override
  public CompletionStage<Result<Explanation>> explainLongestWaits(String queue) {
    return admitted(
        RequestValidator.existingQueue("queue", queue),
        answer -> figures.explainLongestWaits(queue, answer));
  }

  private <T> CompletionStage<Result<T>> admitted(
      @Nullable Rejection problem, AdminCalls.Body<T> body) {
    return calls.admit(problem, body);
  }

  private void delete(String queue, CompletableFuture<Result<Done>> answer) {
    submit(
        new PendingCatalogueCommand<>(
            new DeleteQueue(queue),
            queue.length(),
            (call, outcome) -> {
              switch ((DeleteQueue.Outcome) outcome) {
                case DeleteQueue.Deleted() -> call.accept(Done.INSTANCE);
                case CommandOutcome.QueueNotFound() ->
                    call.refused(new Rejection.QueueNotFound(queue));
              }
            }),
        answer);
  }

  private <T> void submit(PendingCatalogueCommand<T> call, CompletableFuture<Result<T>> answer) {
    group.submit(call);
    CompletionStage<Void> _ = call.thenAccept(answer::complete);
  }
}
