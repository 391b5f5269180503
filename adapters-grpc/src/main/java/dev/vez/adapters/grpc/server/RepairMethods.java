package dev.vez.adapters.grpc.server;

import static dev.vez.adapters.grpc.call.Routes.byQueue;

import dev.vez.adapters.grpc.call.CallScope;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.codec.MaintenanceCodec;
import dev.vez.adapters.grpc.codec.PublishCodec;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.record.SweepTask;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.UnfinishedMembers;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.ChangeBatchRequest;
import dev.vez.protos.vez.v1.ChangeBatchResponse;
import dev.vez.protos.vez.v1.ChangeScheduleRequest;
import dev.vez.protos.vez.v1.ChangeScheduleResponse;
import dev.vez.protos.vez.v1.DeclareSchedulesRequest;
import dev.vez.protos.vez.v1.DeclareSchedulesResponse;
import dev.vez.protos.vez.v1.ListBatchMembersRequest;
import dev.vez.protos.vez.v1.MessageRequest;
import dev.vez.protos.vez.v1.MessageResponse;
import dev.vez.protos.vez.v1.RetryMessagesRequest;
import dev.vez.protos.vez.v1.RetryMessagesResponse;
import dev.vez.protos.vez.v1.StopJobRequest;
import dev.vez.protos.vez.v1.StopJobResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.concurrent.CompletionStage;

/** The methods of {@code vez.v1.VezAdmin} that manage jobs, batches and schedules. */
final class RepairMethods {

  private RepairMethods() {}

  static MethodBindings addTo(MethodBindings bindings) {
    return bindings
        .unary(
            VezAdminGrpc.getRetryMessageMethod(),
            byQueue(MessageRequest::getQueue),
            changing(ChangeMessage.Action.RETRY),
            _ -> MessageResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getRedriveMessageMethod(),
            byQueue(MessageRequest::getQueue),
            changing(ChangeMessage.Action.REDRIVE),
            _ -> MessageResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getDeadLetterMessageMethod(),
            byQueue(MessageRequest::getQueue),
            changing(ChangeMessage.Action.DEAD_LETTER),
            _ -> MessageResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getDeleteMessageMethod(),
            byQueue(MessageRequest::getQueue),
            changing(ChangeMessage.Action.DELETE),
            _ -> MessageResponse.getDefaultInstance())
        .unaryLong(
            VezAdminGrpc.getRetryMessagesMethod(),
            byQueue(RetryMessagesRequest::getQueue),
            RepairMethods::retry,
            retried -> RetryMessagesResponse.newBuilder().setRetried(retried).build())
        .unary(
            VezAdminGrpc.getStopJobMethod(),
            byQueue(StopJobRequest::getQueue),
            RepairMethods::stopJob,
            _ -> StopJobResponse.getDefaultInstance())
        .unaryLong(
            VezAdminGrpc.getListBatchMembersMethod(),
            byQueue(ListBatchMembersRequest::getQueue),
            RepairMethods::batchMembers,
            MaintenanceCodec::members)
        .unary(
            VezAdminGrpc.getChangeBatchMethod(),
            byQueue(ChangeBatchRequest::getQueue),
            RepairMethods::changeBatch,
            _ -> ChangeBatchResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getChangeScheduleMethod(),
            byQueue(ChangeScheduleRequest::getQueue),
            RepairMethods::changeSchedule,
            _ -> ChangeScheduleResponse.getDefaultInstance())
        .unaryEncoded(
            VezAdminGrpc.getDeclareSchedulesMethod(),
            byQueue(DeclareSchedulesRequest::getQueue),
            (request, by) ->
                by.messaging()
                    .declareSchedules(
                        PublishCodec.declaration(request, by.origin().connection()),
                        request.request().getForce()),
            declared ->
                DeclareSchedulesResponse.newBuilder()
                    .setChanged(declared.changed())
                    .setRemoved(declared.removed())
                    .setSuperseded(declared.isSuperseded())
                    .build());
  }

  private static MethodBindings.UseCase<MessageRequest, Done> changing(
      ChangeMessage.Action action) {
    return (request, by) ->
        by.maintenance().changeMessage(request.getQueue(), request.getPlace(), action);
  }

  private static CompletionStage<Result<Long>> retry(RetryMessagesRequest request, CallScope by) {
    var filter =
        new SweepTask.Retry(
            request.hasTenant() ? request.getTenant() : null,
            request.getLane(),
            request.hasError() ? request.getError() : null);
    return by.maintenance().retry(request.getQueue(), filter);
  }

  private static CompletionStage<Result<Done>> stopJob(StopJobRequest request, CallScope by) {
    return MessageId.parse(request.getMessageId())
        .map(id -> by.maintenance().stopJob(request.getQueue(), id, request.getDrop()))
        .orElseGet(RepairMethods::invalidId);
  }

  private static CompletionStage<Result<UnfinishedMembers>> batchMembers(
      ListBatchMembersRequest request, CallScope by) {
    JobKey key = new JobKey(request.getQueue(), request.getTenant(), request.getUniqueKey());
    return by.maintenance().batchMembers(key, _ -> true);
  }

  private static CompletionStage<Result<Done>> changeBatch(
      ChangeBatchRequest request, CallScope by) {
    JobKey key = new JobKey(request.getQueue(), request.getTenant(), request.getUniqueKey());
    MessageId id = MessageId.parse(request.getMessageId()).orElse(null);
    if (id == null && !request.getMessageId().isEmpty()) {
      return invalidId();
    }
    QueueMaintenance maintenance = by.maintenance();
    return switch (request.getAction()) {
      case BATCH_ACTION_CLOSE -> maintenance.changeBatch(key, id, ChangeBatch.Action.CLOSE);
      case BATCH_ACTION_RELEASE -> maintenance.changeBatch(key, id, ChangeBatch.Action.RELEASE);
      case BATCH_ACTION_CANCEL -> maintenance.changeBatch(key, id, ChangeBatch.Action.CANCEL);

      case BATCH_ACTION_UNSPECIFIED, UNRECOGNIZED ->
          invalid("action", "must be BATCH_ACTION_CLOSE, _RELEASE or _CANCEL");
    };
  }

  private static CompletionStage<Result<Done>> changeSchedule(
      ChangeScheduleRequest request, CallScope by) {
    JobKey key = new JobKey(request.getQueue(), request.getTenant(), request.getUniqueKey());
    QueueMaintenance maintenance = by.maintenance();
    return switch (request.getAction()) {
      case SCHEDULE_ACTION_RUN_NOW ->
          maintenance.changeSchedule(key, ChangeSchedule.Action.RUN_NOW);
      case SCHEDULE_ACTION_PAUSE -> maintenance.changeSchedule(key, ChangeSchedule.Action.PAUSE);
      case SCHEDULE_ACTION_RESUME -> maintenance.changeSchedule(key, ChangeSchedule.Action.RESUME);
      case SCHEDULE_ACTION_UNSPECIFIED, UNRECOGNIZED ->
          invalid("action", "must be SCHEDULE_ACTION_RUN_NOW, _PAUSE or _RESUME");
    };
  }

  private static CompletionStage<Result<Done>> invalidId() {
    return invalid("message_id", "must be a UUID with hyphens");
  }

  private static CompletionStage<Result<Done>> invalid(String field, String problem) {
    return Result.completed(new Rejection.InvalidArgument(field, problem));
  }
}
