package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queue administration, with one caller's permissions enforced. */
record CheckedQueueAdmin(AdminAccess access, Caller caller, QueueView queues, QueueAdmin admin)
    implements QueueAdmin {

  @Override
  public CompletionStage<Result<String>> createQueue(NewQueue queue) {
    return access.run(
        caller,
        access.withScript(
            queue.toChange().hasScript(),
            permissions -> QueuePermission.withDeadLetters(permissions, queues, queue.name())),
        () ->
            admin.createQueue(
                caller.permissions().isGlobalAdmin()
                    ? queue
                    : queue.restrictedTo(caller.clientId())));
  }

  @Override
  public CompletionStage<Result<Done>> deleteQueue(String queue) {
    return access.run(
        caller,
        permissions -> QueuePermission.withDeadLetters(permissions, queues, queue),
        () -> admin.deleteQueue(queue));
  }

  @Override
  public CompletionStage<Result<Redriven>> redrive(Redrive redrive) {
    return access.lasting(
        caller,
        permissions ->
            QueuePermission.toRedrive(
                permissions, queues, redrive.deadLetterQueue(), redrive.destination()),
        () -> admin.redrive(redrive));
  }

  @Override
  public CompletionStage<Result<List<QueueSummary>>> listQueues() {
    return access.run(
        caller,
        RequiredRole.ANY_VIEWER::check,
        () ->
            admin
                .listQueues()
                .thenApply(
                    listed ->
                        listed.map(
                            all -> all.stream().filter(queue -> mayView(queue.name())).toList())));
  }

  @Override
  public CompletionStage<Result<List<QueueStats.SharedLimitStats>>> sharedLimits() {
    return access.run(caller, RequiredRole.GLOBAL_VIEWER::check, admin::sharedLimits);
  }

  @Override
  public CompletionStage<Result<QueueStats>> queueStats(String queue) {
    return viewing(
        queue,
        () ->
            caller.permissions().isGlobalAdmin()
                ? admin.queueStats(queue)
                : admin
                    .queueStats(queue)
                    .thenApply(stats -> stats.map(QueueStats::withoutSharedLimits)));
  }

  @Override
  public CompletionStage<Result<Explanation>> explain(String queue, @Nullable String tenant) {
    return viewing(queue, () -> visible(queue, admin.explain(queue, tenant)));
  }

  @Override
  public CompletionStage<Result<Explanation>> explainLongestWaits(String queue) {
    return viewing(queue, () -> visible(queue, admin.explainLongestWaits(queue)));
  }

  /** Errors can contain message data, so only admins of the queue see them. */
  private CompletionStage<Result<Explanation>> visible(
      String queue, CompletionStage<Result<Explanation>> explanation) {
    return caller.permissions().allows(Grant.Kind.ADMIN, queue)
        ? explanation
        : explanation.thenApply(result -> result.map(Explanation::withoutErrors));
  }

  private <T> CompletionStage<Result<T>> viewing(
      String queue, Supplier<CompletionStage<Result<T>>> call) {
    return access.run(
        caller, permissions -> QueuePermission.check(permissions, Grant.Kind.VIEW, queue), call);
  }

  private boolean mayView(String queue) {
    return caller.permissions().allows(Grant.Kind.VIEW, queue);
  }
}
