package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.effect.TenantErased;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.queue.stats.LanePage;
import dev.vez.domain.record.SweepTask;
import dev.vez.engine.catalogue.QueueView;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.api.ScriptPreview;
import dev.vez.ports.api.UnfinishedMembers;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queue repairs for one caller, who needs admin permission for the queue. */
record CheckedQueueMaintenance(
    AdminAccess access,
    Caller caller,
    QueueView queues,
    Supplier<CompletionStage<Result<Done>>> revocations,
    QueueMaintenance maintenance)
    implements QueueMaintenance {

  /**
   * Reading message bodies also requires consume permission. View-only callers get no headers
   * either.
   */
  @Override
  public CompletionStage<Result<PeekedMessages>> peek(Peek peek) {
    return access.run(
        caller,
        permissions -> {
          if (!peek.hasBodies()) {
            return QueuePermission.check(permissions, Grant.Kind.VIEW, peek.queue());
          }
          Rejection refusal = QueuePermission.check(permissions, Grant.Kind.ADMIN, peek.queue());
          return refusal != null
              ? refusal
              : QueuePermission.check(permissions, Grant.Kind.CONSUME, peek.queue());
        },
        () ->
            caller.permissions().allows(Grant.Kind.ADMIN, peek.queue())
                ? maintenance.peek(peek)
                : maintenance
                    .peek(peek)
                    .thenApply(result -> result.map(PeekedMessages::withoutContents)));
  }

  @Override
  public CompletionStage<Result<Long>> purge(Purge purge) {
    return access.lasting(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, purge.queue()),
        () -> maintenance.purge(purge));
  }

  @Override
  public CompletionStage<Result<Long>> cancelAll(String queue, String tenant) {
    return access.lasting(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, queue),
        () -> maintenance.cancelAll(queue, tenant));
  }

  /** An earlier attempt may have revoked the tenant's keys, and ended before this group knew. */
  @Override
  public CompletionStage<Result<TenantErased>> eraseTenant(String tenant) {
    return access.lasting(
        caller,
        RequiredRole.GLOBAL_ADMIN::check,
        () -> Result.then(revocations.get(), _ -> maintenance.eraseTenant(tenant)));
  }

  @Override
  public CompletionStage<Result<Done>> stopJob(String queue, MessageId message, boolean isDropped) {
    return access.run(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, queue),
        () -> maintenance.stopJob(queue, message, isDropped));
  }

  @Override
  public CompletionStage<Result<Done>> changeMessage(
      String queue, String place, ChangeMessage.Action action) {
    return access.run(
        caller,
        permissions ->
            action == ChangeMessage.Action.REDRIVE
                ? QueuePermission.toRedrive(permissions, queues, queue, "")
                : QueuePermission.check(permissions, Grant.Kind.ADMIN, queue),
        () -> maintenance.changeMessage(queue, place, action));
  }

  @Override
  public CompletionStage<Result<Long>> retry(String queue, SweepTask.Retry filter) {
    return access.lasting(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, queue),
        () -> maintenance.retry(queue, filter));
  }

  @Override
  public CompletionStage<Result<Done>> changeBatch(
      JobKey key, @Nullable MessageId followUp, ChangeBatch.Action action) {
    return access.run(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, key.queue()),
        () -> maintenance.changeBatch(key, followUp, action));
  }

  @Override
  public CompletionStage<Result<Done>> changeSchedule(JobKey key, ChangeSchedule.Action action) {
    return access.run(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, key.queue()),
        () -> maintenance.changeSchedule(key, action));
  }

  @Override
  public CompletionStage<Result<UnfinishedMembers>> batchMembers(
      JobKey key, Predicate<String> queueFilter) {
    return access.run(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.VIEW, key.queue()),
        () ->
            maintenance.batchMembers(
                key, queueFilter.and(name -> caller.permissions().allows(Grant.Kind.VIEW, name))));
  }

  @Override
  public CompletionStage<Result<LanePage>> lanes(
      String queue, String tenant, String onlyLane, String from) {
    return access.run(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.VIEW, queue),
        () -> maintenance.lanes(queue, tenant, onlyLane, from));
  }

  @Override
  public CompletionStage<Result<Done>> pause(
      String queue, String tenant, String lane, long millis) {
    return access.run(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, queue),
        () -> maintenance.pause(queue, tenant, lane, millis));
  }

  @Override
  public CompletionStage<Result<ScriptPreview.Sample>> previewScript(
      String queue, String onEnqueueScript, boolean isRestricted) {
    return access.run(
        caller,
        access.withScript(
            !onEnqueueScript.isEmpty(),
            permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, queue)),
        () ->
            maintenance.previewScript(
                queue, onEnqueueScript, isRestricted || !caller.permissions().isGlobalAdmin()));
  }
}
