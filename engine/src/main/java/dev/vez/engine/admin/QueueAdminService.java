package dev.vez.engine.admin;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.CreateQueue;
import dev.vez.domain.command.DeleteQueue;
import dev.vez.domain.config.QueueConfig;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.DiskReserve;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.engine.hooks.ScriptRunner;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueDetails;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.InvalidArgument;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Service for queue administration. It compiles scripts and collects statistics on its own thread.
 */
public final class QueueAdminService implements QueueAdmin {

  private final AdminCalls calls;
  private final RequestValidator checks;
  private final QueueGroup group;
  private final QueueStatsReader figures;
  private final RedriveService redriving;
  private final ScriptCheck scriptCheck;
  private final QueueMemoryLimit memoryLimit;
  private final ScriptRunner scripts;
  private final SerialExecutor executor;

  /**
   * @param replicas number of nodes that vote
   * @param executor the service's own thread
   */
  public QueueAdminService(
      AdminCalls calls,
      QueueGroup group,
      RequestLimits limits,
      AdminOptions options,
      IntSupplier replicas,
      HookCompiler compiler,
      ScriptRunner scripts,
      DiskReserve diskReserve,
      Clock clock,
      SerialExecutor executor) {
    this.calls = calls;
    this.checks = new RequestValidator(limits);
    this.group = group;
    this.scriptCheck = new ScriptCheck(checks, compiler, scripts);
    this.memoryLimit = new QueueMemoryLimit(group.catalogue().queues(), limits.queueBytesMax());
    this.scripts = scripts;
    this.executor = executor;
    this.redriving = new RedriveService(group, diskReserve);
    this.figures = new QueueStatsReader(group, options, replicas, clock, executor);
  }

  /** Stops the service's thread. */
  public void close() {
    executor.execute(executor::close);
  }

  @Override
  public CompletionStage<Result<String>> createQueue(NewQueue queue) {
    return admitted(
        check(queue),
        answer ->
            executor.execute(
                () -> {
                  Rejection refused = memoryLimit.check(queue);
                  if (refused == null) {
                    refused =
                        scriptCheck.compile(
                            queue.name(),
                            queue.isRestricted(),
                            queue.onEnqueueScript(),
                            queue.onFailureScript());
                  }
                  if (refused == null) {
                    create(queue, answer);
                  } else {
                    answer.complete(Result.rejected(refused));
                  }
                }));
  }

  @Override
  public CompletionStage<Result<Done>> deleteQueue(String queue) {
    return admitted(
        RequestValidator.existingQueue("queue", queue), answer -> delete(queue, answer));
  }

  @Override
  public CompletionStage<Result<Long>> redrive(Redrive redrive) {
    // The call counts as completed once the redrive has started, so a stop does not wait for it.
    return this.<CompletionStage<Result<Long>>>admitted(
            RedriveService.check(redrive, checks), answer -> redriving.run(redrive, answer))
        .thenCompose(Result::flatten);
  }

  @Override
  public CompletionStage<Result<List<QueueSummary>>> listQueues() {
    return admitted(null, figures::list);
  }

  @Override
  public CompletionStage<Result<List<QueueStats.ThrottleStats>>> sharedLimits() {
    return admitted(null, figures::sharedLimits);
  }

  @Override
  public CompletionStage<Result<QueueStats>> queueStats(String queue) {
    return admitted(
        RequestValidator.existingQueue("queue", queue), answer -> figures.read(queue, answer));
  }

  @Override
  public CompletionStage<Result<Explanation>> explain(String queue, @Nullable String fairnessKey) {
    Rejection problem = RequestValidator.existingQueue("queue", queue);
    return admitted(
        problem == null ? checks.fairnessKey(fairnessKey) : problem,
        answer -> figures.explain(queue, fairnessKey, answer));
  }

  @Override
  public CompletionStage<Result<Explanation>> explainLongestWaits(String queue) {
    return admitted(
        RequestValidator.existingQueue("queue", queue),
        answer -> figures.explainLongestWaits(queue, answer));
  }

  /**
   * Runs on the thread of administration, because a script that has not run yet is compiled and
   * run.
   */
  @Override
  public CompletionStage<Result<QueueDetails>> queueDetails(String queue) {
    return admitted(
        RequestValidator.existingQueue("queue", queue),
        answer -> executor.execute(() -> answer.complete(detailsOf(queue))));
  }

  private Result<QueueDetails> detailsOf(String queue) {
    QueueDescriptor entry = group.catalogue().queues().find(queue);
    return entry == null
        ? Result.rejected(new Rejection.QueueNotFound(queue))
        : Result.accepted(
            new QueueDetails(
                entry.config(),
                Stream.of(
                        Optional.ofNullable(entry.onEnqueue()),
                        Optional.ofNullable(entry.onFailure()))
                    .flatMap(Optional::stream)
                    .map(scripts::status)
                    .toList()));
  }

  private <T> CompletionStage<Result<T>> admitted(
      @Nullable Rejection problem, AdminCalls.Body<T> body) {
    return calls.admit(problem, body);
  }

  private @Nullable InvalidArgument check(NewQueue queue) {
    InvalidArgument problem = RequestValidator.newQueueName("name", queue.name());
    if (problem == null) {
      problem = scriptCheck.sizes(queue.onEnqueueScript(), queue.onFailureScript());
    }
    if (problem == null) {
      problem =
          RequestValidator.visibilityTimeout(
              "config.visibility_timeout_ms", queue.visibilityTimeoutMillis());
    }
    return problem;
  }

  private void create(NewQueue queue, CompletableFuture<Result<String>> answer) {
    long visibilityTimeoutMillis =
        queue.visibilityTimeoutMillis() == 0
            ? QueueConfig.VISIBILITY_TIMEOUT_MILLIS_DEFAULT
            : queue.visibilityTimeoutMillis();
    QueueConfig config =
        new QueueConfig(
            queue.onEnqueueScript(),
            queue.onFailureScript(),
            visibilityTimeoutMillis,
            queue.isRestricted(),
            queue.clientId(),
            queue.settings());
    int textBytes =
        queue.name().length() + queue.onEnqueueScript().length() + queue.onFailureScript().length();
    submit(
        new PendingCatalogueCommand<>(
            new CreateQueue(queue.name(), config),
            textBytes,
            (call, outcome) -> {
              switch ((CreateQueue.Outcome) outcome) {
                case CreateQueue.Created _ -> call.accept(queue.name());
                case CreateQueue.NameTaken(var name) ->
                    call.refused(new Rejection.QueueAlreadyExists(name));
              }
            }),
        answer);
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
