package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.ports.api.Caller;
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
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Producing and consuming, with one caller's permissions enforced. */
record CheckedMessaging(Caller caller, Messaging messaging) implements Messaging {

  @Override
  public CompletionStage<Result<List<Result<PublishedMessage>>>> publish(PublishInput input) {
    return AccessControl.ifPermitted(
        caller,
        permissions -> mayPublish(permissions, input),
        () ->
            messaging.publish(caller.tenant().isEmpty() ? input : input.boundTo(caller.tenant())));
  }

  private boolean isBound() {
    return !caller.tenant().isEmpty();
  }

  /** Publishing a batch member also requires permission for the follow-up's queue. */
  private @Nullable Rejection mayPublish(Permissions permissions, PublishInput input) {
    Rejection denial = QueuePermission.check(permissions, Grant.Kind.PRODUCE, input.queue());
    if (denial == null && isBound() && Catalogue.isDeadLetterName(input.queue())) {
      // A pattern such as orders.* would otherwise bypass the queue's limits.
      return new Rejection.PermissionDenied(
          "an API key that is bound to a tenant cannot publish to a dead-letter queue");
    }
    for (PublishInput.Message message : input.messages()) {
      BatchKey joined = message.options().batch();
      if (denial == null && joined != null) {
        denial = QueuePermission.check(permissions, Grant.Kind.PRODUCE, joined.queue());
      }
    }
    return denial;
  }

  @Override
  public CompletionStage<Result<Done>> closeBatch(
      String named, BatchKey batch, boolean isCancelled) {
    String tenant = named.isEmpty() ? caller.tenant() : named;
    return AccessControl.ifPermitted(
        caller,
        permissions -> mayProduce(permissions, batch.queue(), tenant),
        () -> messaging.closeBatch(tenant, batch, isCancelled));
  }

  private @Nullable Rejection mayProduce(Permissions permissions, String queue, String tenant) {
    return caller.tenant().isEmpty() || caller.tenant().equals(tenant)
        ? QueuePermission.check(permissions, Grant.Kind.PRODUCE, queue)
        : Rejection.PermissionDenied.boundTo(caller.tenant());
  }

  @Override
  public CompletionStage<Result<List<CancelMessages.Result>>> cancel(CancelRequest request) {
    String tenant = request.tenant().isEmpty() ? caller.tenant() : request.tenant();
    return AccessControl.ifPermitted(
        caller,
        permissions -> mayProduce(permissions, request.queue(), tenant),
        () ->
            messaging.cancel(
                new CancelRequest(
                    request.queue(),
                    tenant,
                    request.uniqueKeys(),
                    request.messageIds(),
                    isBound())));
  }

  @Override
  public CompletionStage<Result<DeclareSchedules.Declared>> declareSchedules(
      PublishInput input, boolean isForced) {
    return AccessControl.ifPermitted(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.ADMIN, input.queue()),
        () -> messaging.declareSchedules(input, isForced));
  }

  /** Hides what workers have reported from callers that only have the view permission. */
  @Override
  public CompletionStage<Result<JobStatus>> lookup(Lookup request) {
    String tenant = request.tenant().isEmpty() ? caller.tenant() : request.tenant();
    String queue = request.queue();
    return AccessControl.ifPermitted(
        caller,
        permissions -> {
          if (!caller.tenant().isEmpty() && !caller.tenant().equals(tenant)) {
            return Rejection.PermissionDenied.boundTo(caller.tenant());
          }
          return permissions.allows(Grant.Kind.VIEW, queue)
              ? null
              : QueuePermission.check(permissions, Grant.Kind.PRODUCE, queue);
        },
        () ->
            messaging
                .lookup(
                    new Lookup(
                        queue,
                        tenant,
                        request.uniqueKey(),
                        request.messageId(),
                        request.waitMillis(),
                        request.cancelled(),
                        isBound()))
                .thenApply(
                    result ->
                        caller.permissions().allows(Grant.Kind.PRODUCE, queue)
                            ? result
                            : result.map(JobStatus::withoutReports)));
  }

  @Override
  public CompletionStage<Result<Subscription>> subscribe(
      SubscribeRequest request, DeliverySink sink) {
    return AccessControl.ifPermitted(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.CONSUME, request.queue()),
        () ->
            messaging
                .subscribe(request, sink)
                .thenApply(
                    result -> result.map(opened -> new CheckedSubscription(caller, opened))));
  }

  @Override
  public CompletionStage<Result<List<Result<Settled>>>> settle(SettleInput input) {
    return AccessControl.ifPermitted(
        caller,
        permissions -> QueuePermission.check(permissions, Grant.Kind.CONSUME, input.queue()),
        () -> messaging.settle(CheckedSubscription.checked(caller, input)));
  }
}
