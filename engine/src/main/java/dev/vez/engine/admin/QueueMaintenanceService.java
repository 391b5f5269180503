package dev.vez.engine.admin;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.record.SweepTask;
import dev.vez.engine.admission.AdminCalls;
import dev.vez.engine.admission.OperationLimit;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.admission.ScopedKey;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.api.UnfinishedMembers;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Service for repairing queues. */
public final class QueueMaintenanceService implements QueueMaintenance {

  /** Maximum number of calls that read the contents of messages at once, up to 4 MiB each. */
  private static final int READERS_MAX = 8;

  private final OperationLimit readers = new OperationLimit(READERS_MAX);
  private final AdminCalls calls;
  private final QueueCalls queueCalls;
  private final QueueRuntime group;
  private final RequestValidator checks;
  private final MessagePeeker peeker;
  private final PurgeService purging;
  private final LaneService lanes;
  private final ScriptPreviewService previews;

  /**
   * @param executor may run scripts
   */
  public QueueMaintenanceService(
      AdminCalls calls, QueueRuntime group, RequestLimits limits, Clock clock, Executor executor) {

    this.calls = calls;
    this.queueCalls = new QueueCalls(calls, group.catalogue().queues());
    this.group = group;
    this.checks = new RequestValidator(limits);
    this.peeker = new MessagePeeker(group);
    this.purging = new PurgeService(group, clock);
    this.lanes = new LaneService(queueCalls, group, limits, clock);
    this.previews = new ScriptPreviewService(group, executor);
  }

  @Override
  public CompletionStage<Result<PeekedMessages>> peek(Peek peek) {
    return calls.admit(
        MessagePeeker.check(peek, checks),
        answer ->
            read(
                answer,
                () -> peeker.peek(peek, MessagePlace.decode(peek.place(), checks), answer)));
  }

  @Override
  public CompletionStage<Result<Long>> purge(Purge purge) {
    return admitUntilStarted(
        PurgeService.check(purge, checks), answer -> purging.run(purge, answer));
  }

  @Override
  public CompletionStage<Result<Long>> cancelAll(String queue, String tenant) {
    Rejection problem = RequestValidator.existingQueue("queue", queue);
    return admitUntilStarted(
        problem == null ? checks.effectiveTenant(tenant) : problem,
        answer -> purging.start(queue, SweepTask.Purge.cancelling(tenant), answer));
  }

  @Override
  public CompletionStage<Result<TenantErased>> eraseTenant(String tenant) {
    return admitUntilStarted(
        checks.effectiveTenant(tenant), answer -> purging.erase(tenant, answer));
  }

  @Override
  public CompletionStage<Result<Done>> stopJob(String queue, MessageId message, boolean isDropped) {
    return calls.admit(
        RequestValidator.existingQueue("queue", queue),
        answer -> StopRequest.submit(group, queue, message, isDropped, answer));
  }

  @Override
  public CompletionStage<Result<Done>> changeMessage(
      String queue, String place, ChangeMessage.Action action) {
    return queueCalls.admit(
        RequestValidator.existingQueue("queue", queue),
        queue,
        found -> ChangeRequest.submit(group, found, MessagePlace.decode(place, checks), action));
  }

  @Override
  public CompletionStage<Result<Long>> retry(String queue, SweepTask.Retry filter) {
    Rejection problem = RequestValidator.existingQueue("queue", queue);
    CompletionStage<Result<Long>> retried =
        admitUntilStarted(
            problem == null
                ? checks.filters(filter.tenant(), filter.lane(), filter.error())
                : problem,
            answer -> purging.start(queue, filter, answer));
    return Result.then(
        retried,
        count -> count == 0 && Catalogue.isDeadLetterName(queue) ? suggestRedrive(queue) : retried);
  }

  /** Rejects a retry that has found nothing in a dead-letter queue, unless it has workers. */
  private CompletionStage<Result<Long>> suggestRedrive(String name) {
    Rejection mistake =
        new Rejection.InvalidArgument(
            "queue",
            "is a dead-letter queue in which no matching job awaits a retry. To run dead letters"
                + " again, use Redrive (vez redrive)");
    CompletionStage<Result<Boolean>> hasNoWorkers =
        queueCalls.admit(
            /* problem= */ null,
            name,
            queue -> group.ask(_ -> group.consumers(queue.id(), 1).isEmpty()));
    return Result.then(
        hasNoWorkers,
        isMistake ->
            CompletableFuture.completedFuture(
                isMistake ? Result.rejected(mistake) : Result.accepted(0L)));
  }

  @Override
  public CompletionStage<Result<Done>> changeBatch(
      JobKey key, @Nullable MessageId followUp, ChangeBatch.Action action) {
    String scoped = ScopedKey.of(key.tenant(), key.uniqueKey());
    return queueCalls.admit(
        RequestValidator.jobKey(key),
        key.queue(),
        queue ->
            ChangeRequest.submit(
                group, queue, new ChangeBatch(queue.id(), scoped, followUp, action)));
  }

  @Override
  public CompletionStage<Result<Done>> changeSchedule(JobKey key, ChangeSchedule.Action action) {
    String scoped = ScopedKey.of(key.tenant(), key.uniqueKey());
    return queueCalls.admit(
        RequestValidator.jobKey(key),
        key.queue(),
        queue ->
            ChangeRequest.submit(group, queue, new ChangeSchedule(queue.id(), scoped, action)));
  }

  @Override
  public CompletionStage<Result<UnfinishedMembers>> batchMembers(
      JobKey key, Predicate<String> queueFilter) {
    return queueCalls.admit(
        RequestValidator.jobKey(key),
        key.queue(),
        queue -> BatchMemberScan.run(group, queue, key, queueFilter));
  }

  @Override
  public CompletionStage<Result<LanePage>> lanes(
      String queue, String tenant, String onlyLane, String from) {
    return lanes.list(queue, tenant, onlyLane, from);
  }

  @Override
  public CompletionStage<Result<Done>> pause(
      String queue, String tenant, String lane, long millis) {
    return lanes.pause(queue, tenant, lane, millis);
  }

  @Override
  public CompletionStage<Result<ScriptPreview.Sample>> previewScript(
      String queue, String onEnqueueScript, boolean isRestricted) {
    Rejection problem = RequestValidator.existingQueue("queue", queue);
    return calls.admit(
        problem == null ? checks.script("on_enqueue_script", onEnqueueScript) : problem,
        answer ->
            read(
                answer,
                () ->
                    previews
                        .preview(queue, onEnqueueScript, isRestricted)
                        .thenAccept(answer::complete)));
  }

  /** Runs a call that reads the contents of messages, now or when earlier ones have ended. */
  private void read(CompletableFuture<?> answer, Runnable call) {
    readers.enter(
        () -> {
          CompletableFuture<?> _ = answer.whenComplete((_, _) -> readers.leave());
          try {
            call.run();
          } catch (RuntimeException failure) {
            answer.completeExceptionally(failure);
          }
        });
  }

  /**
   * Runs a call that counts as completed once its operation has started, so that a stop does not
   * wait for the end of the operation.
   */
  private <T> CompletionStage<Result<T>> admitUntilStarted(
      @Nullable Rejection problem, AdminCalls.Body<CompletionStage<Result<T>>> body) {
    return calls.admit(problem, body).thenCompose(Result::flatten);
  }
}
