package dev.vez.engine.admin;

import dev.vez.domain.command.EraseTenant;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.catalogue.QueueDescriptor;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.api.Purge;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Removes messages from queues. */
final class PurgeService {

  private final QueueRuntime group;
  private final Clock clock;

  PurgeService(QueueRuntime group, Clock clock) {
    this.group = group;
    this.clock = clock;
  }

  /** Returns the problem of a request, or null. */
  static @Nullable Rejection check(Purge purge, RequestValidator checks) {
    Rejection problem = RequestValidator.existingQueue("queue", purge.queue());
    if (problem == null) {
      problem = checks.filters(purge.tenant(), purge.lane(), purge.error());
    }
    if (problem == null
        && purge.isReset()
        && (purge.tenant() != null || purge.error() != null || purge.olderThanMillis() != 0)) {
      problem =
          new Rejection.InvalidArgument(
              "reset", "reset cannot be combined with tenant, lane, error or older_than_ms");
    }
    return problem == null && purge.olderThanMillis() < 0
        ? new Rejection.InvalidArgument(
            "older_than_ms", "must not be negative, but is " + purge.olderThanMillis())
        : problem;
  }

  /**
   * Starts a purge. Completes the answer when it has started; the stage in the answer completes
   * when it has ended.
   */
  void run(Purge purge, CompletableFuture<Result<CompletionStage<Result<Long>>>> answer) {

    long publishedBeforeMillis =
        purge.olderThanMillis() == 0
            ? Long.MAX_VALUE
            : Math.max(0, clock.wallMillis() - purge.olderThanMillis());
    start(
        purge.queue(),
        purge.isReset()
            ? SweepTask.Purge.resetting()
            : new SweepTask.Purge(
                purge.tenant(),
                publishedBeforeMillis,
                /* isCancellation= */ false,
                purge.lane(),
                purge.error()),
        answer);
  }

  /** Starts the erasure of a tenant, and completes the answer as {@link #run} does. */
  void erase(
      String tenant, CompletableFuture<Result<CompletionStage<Result<TenantErased>>>> answer) {
    PendingCatalogueCommand<CompletionStage<Result<TenantErased>>> request =
        new PendingCatalogueCommand<>(
            new EraseTenant(tenant),
            tenant.length(),
            (pending, outcome) -> {
              if (outcome instanceof EraseTenant.Started(var id)) {
                pending.accept(group.whenErased(id));
              } else {
                pending.refused(
                    new Rejection.AlreadyRunning("erasure of a tenant", group.id().name()));
              }
            });
    CompletionStage<Void> _ = request.thenAccept(answer::complete);
    group.submit(request);
  }

  /** Starts a purge, cancellation or retry, and completes the answer as {@link #run} does. */
  void start(
      String name,
      SweepTask task,
      CompletableFuture<Result<CompletionStage<Result<Long>>>> answer) {
    QueueDescriptor queue = group.catalogue().queues().find(name);
    if (queue == null) {
      answer.complete(Result.rejected(new Rejection.QueueNotFound(name)));
      return;
    }
    new SweepRequest<>(queue, task, id -> group.whenSwept(id, Sweep::changed))
        .submitTo(group, answer);
  }
}
