package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.codec.AdminResponses;
import dev.vez.adapters.grpc.codec.ApiKeyTypes;
import dev.vez.adapters.grpc.codec.ExplainResponses;
import dev.vez.adapters.grpc.codec.MaintenanceTypes;
import dev.vez.adapters.grpc.codec.MonitoringResponses;
import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.adapters.grpc.codec.WireTypes;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.api.ConfigAdmin;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueAdmin;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.CheckpointFile;
import dev.vez.protos.vez.v1.CreateApiKeyResponse;
import dev.vez.protos.vez.v1.DeleteQueueResponse;
import dev.vez.protos.vez.v1.DisableAuthenticationResponse;
import dev.vez.protos.vez.v1.GetConfigResponse;
import dev.vez.protos.vez.v1.ListSettingsRequest;
import dev.vez.protos.vez.v1.MessageRequest;
import dev.vez.protos.vez.v1.MessageResponse;
import dev.vez.protos.vez.v1.PauseLaneResponse;
import dev.vez.protos.vez.v1.PurgeMessagesResponse;
import dev.vez.protos.vez.v1.ReadCheckpointResponse;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.RedriveResponse;
import dev.vez.protos.vez.v1.RevokeApiKeyResponse;
import dev.vez.protos.vez.v1.SetConfigResponse;
import dev.vez.protos.vez.v1.SetPermissionsResponse;
import dev.vez.protos.vez.v1.Version;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The methods of {@code vez.v1.VezAdmin}. */
final class VezAdminMethods {

  private final UseCases useCases;
  private final Version version;

  VezAdminMethods(UseCases useCases, ProgramVersion version) {
    this.version =
        Version.newBuilder()
            .setRelease(version.release())
            .setDataFormat(version.dataFormat())
            .setProtocol(version.protocol())
            .build();
    this.useCases = useCases;
  }

  ServerServiceDefinition bind(CallRelay relay, OpenCallRegistry calls) {
    return new MethodBindings(new VezAdminGrpc.VezAdminImplBase() {}, relay, calls)
        .unary(
            VezAdminGrpc.getListQueuesMethod(),
            (_, by) -> queues(by).listQueues(),
            AdminResponses::queues)
        .unary(
            VezAdminGrpc.getGetOverviewMethod(),
            (request, by) ->
                useCases
                    .monitoring(by.caller())
                    .overview(
                        queue -> queue.contains(request.getNameContains()),
                        Integer.toUnsignedLong(request.getOffset()),
                        Integer.toUnsignedLong(request.getLimit())),
            MonitoringResponses::overview)
        // Answered locally, so that it works without a leader.
        .unaryHere(
            VezAdminGrpc.getGetHealthMethod(),
            (_, by) -> useCases.monitoring(by.caller()).health(),
            MonitoringResponses::health)
        .unary(
            VezAdminGrpc.getRetryMessageMethod(),
            changing(ChangeMessage.Action.RETRY),
            _ -> MessageResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getRedriveMessageMethod(),
            changing(ChangeMessage.Action.REDRIVE),
            _ -> MessageResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getDeleteMessageMethod(),
            changing(ChangeMessage.Action.DELETE),
            _ -> MessageResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getDeleteQueueMethod(),
            (request, by) -> queues(by).deleteQueue(request.getQueue()),
            _ -> DeleteQueueResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getListSharedLimitsMethod(),
            (_, by) -> queues(by).sharedLimits(),
            AdminResponses::sharedLimits)
        .unaryLong(
            VezAdminGrpc.getRedriveMethod(),
            (request, by) -> queues(by).redrive(redrive(request)),
            messages -> RedriveResponse.newBuilder().setRedriven(messages).build())
        .unary(
            VezAdminGrpc.getDeclareMethod(),
            (request, by) -> change(SettingsCodec.change(request), request.getDryRun(), by),
            SettingsCodec::view)
        .unary(
            VezAdminGrpc.getOverrideMethod(),
            (request, by) -> change(SettingsCodec.change(request), request.getDryRun(), by),
            SettingsCodec::view)
        .unary(
            VezAdminGrpc.getGetSettingsMethod(),
            (request, by) -> Result.flatten(SettingsCodec.target(request).map(settings(by)::get)),
            SettingsCodec::view)
        .unary(VezAdminGrpc.getListSettingsMethod(), this::listSettings, SettingsCodec::page)
        .unary(
            VezAdminGrpc.getDescribeQueuesMethod(),
            (request, by) -> settings(by).describe(request.getQueue(), request.getCounts()),
            SettingsCodec::descriptions)
        .unaryHere(
            VezAdminGrpc.getDescribeSettingsMethod(),
            (_, _) -> CompletableFuture.completedFuture(Result.accepted(SettingsCodec.table())),
            table -> table)
        .unary(
            VezAdminGrpc.getExplainMethod(),
            (request, by) ->
                request.getLongestWaitFirst() && !request.hasTenant()
                    ? queues(by).explainLongestWaits(request.getQueue())
                    : queues(by)
                        .explain(
                            request.getQueue(), request.hasTenant() ? request.getTenant() : null),
            ExplainResponses::of)
        .unary(
            VezAdminGrpc.getPeekMessagesMethod(),
            (request, by) ->
                maintenance(by)
                    .peek(MaintenanceTypes.peek(request))
                    .thenApply(
                        result ->
                            result.map(page -> MaintenanceTypes.peeked(page, request.getState()))),
            response -> response)
        .unaryLong(
            VezAdminGrpc.getPurgeMessagesMethod(),
            (request, by) ->
                maintenance(by)
                    .purge(
                        new Purge(
                            request.getQueue(),
                            request.hasTenant() ? request.getTenant() : null,
                            WireTypes.count(request.getOlderThanMs()),
                            request.getLane(),
                            request.getReset())),
            purged -> PurgeMessagesResponse.newBuilder().setPurged(purged).build())
        .unary(
            VezAdminGrpc.getListLanesMethod(),
            (request, by) ->
                maintenance(by)
                    .lanes(
                        request.getQueue(),
                        request.getTenant(),
                        request.getLane(),
                        request.getPageToken()),
            ExplainResponses::lanes)
        .unary(
            VezAdminGrpc.getPauseLaneMethod(),
            (request, by) ->
                maintenance(by)
                    .pauseLane(
                        request.getQueue(),
                        request.getTenant(),
                        request.getLane(),
                        WireTypes.count(request.getDurationMs())),
            _ -> PauseLaneResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getStartRekeyMethod(),
            (request, by) -> maintenance(by).startRekey(request.getQueue()),
            MaintenanceTypes::progress)
        .unary(
            VezAdminGrpc.getGetRekeyProgressMethod(),
            (request, by) -> maintenance(by).rekeyProgress(request.getQueue()),
            MaintenanceTypes::progress)
        .unary(
            VezAdminGrpc.getPreviewScriptMethod(),
            (request, by) ->
                maintenance(by)
                    .previewScript(
                        request.getQueue(),
                        request.getOnEnqueueScript(),
                        /* isRestricted= */ false),
            MaintenanceTypes::previews)
        .unaryLong(
            VezAdminGrpc.getCreateCheckpointMethod(),
            (request, by) ->
                request.getRecordsVersion()
                    ? useCases.checkpoints(by.caller()).create()
                    : CompletableFuture.completedFuture(olderCommandLine()),
            this::checkpoint)
        .unaryHere(
            VezAdminGrpc.getGetVersionMethod(),
            (_, _) -> CompletableFuture.completedFuture(Result.accepted(version)),
            answer -> answer)
        .unary(
            VezAdminGrpc.getReadCheckpointMethod(),
            (request, by) ->
                useCases
                    .checkpoints(by.caller())
                    .read(request.getId(), request.getFile(), request.getOffset()),
            part -> ReadCheckpointResponse.newBuilder().setContent(WireTypes.shared(part)).build())
        .unary(
            VezAdminGrpc.getSetConfigMethod(),
            (request, by) -> config(by).setConfig(request.getKey(), request.getValue()),
            _ -> SetConfigResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getGetConfigMethod(),
            (request, by) -> config(by).getConfig(request.getKey()),
            value -> GetConfigResponse.newBuilder().setValue(value).build())
        .unary(
            VezAdminGrpc.getListConfigMethod(),
            (request, by) -> config(by).listConfig(request.getPrefix(), request.getStartAfter()),
            AdminResponses::config)
        // Not relayed, so that the new key is not sent to another node.
        .unaryHere(
            VezAdminGrpc.getCreateApiKeyMethod(),
            (request, by) ->
                apiKeys(by)
                    .create(
                        request.getName(),
                        WireTypes.count(request.getExpiresAtMs()),
                        request.getSuperadmin(),
                        request.getTenant()),
            key -> CreateApiKeyResponse.newBuilder().setKeyId(key.id()).setKey(key.token()).build())
        .unary(
            VezAdminGrpc.getSetPermissionsMethod(),
            (request, by) ->
                ApiKeyTypes.setPermissions(
                    apiKeys(by), request.getKeyId(), request.getPermissionsList()),
            _ -> SetPermissionsResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getListApiKeysMethod(),
            (_, by) -> apiKeys(by).list(),
            AdminResponses::apiKeys)
        .unary(
            VezAdminGrpc.getRevokeApiKeyMethod(),
            (request, by) -> apiKeys(by).revoke(request.getKeyId()),
            _ -> RevokeApiKeyResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getDisableAuthenticationMethod(),
            (_, by) -> apiKeys(by).disableAuthentication(),
            _ -> DisableAuthenticationResponse.getDefaultInstance())
        .build();
  }

  private MethodBindings.UseCase<MessageRequest, Done> changing(ChangeMessage.Action action) {
    return (request, by) ->
        maintenance(by).changeMessage(request.getQueue(), request.getPlace(), action);
  }

  private QueueAdmin queues(CallOrigin by) {
    return useCases.queues(by.caller());
  }

  private ConfigAdmin config(CallOrigin by) {
    return useCases.config(by.caller());
  }

  private ApiKeyAdmin apiKeys(CallOrigin by) {
    return useCases.apiKeys(by.caller());
  }

  private SettingsAdmin settings(CallOrigin by) {
    return useCases.settings(by.caller());
  }

  private CompletionStage<Result<SettingsAdmin.View>> change(
      Result<SettingsChange> change, boolean isDryRun, CallOrigin by) {
    return Result.flatten(change.map(valid -> settings(by).change(valid, isDryRun)));
  }

  private CompletionStage<Result<SettingsAdmin.Page>> listSettings(
      ListSettingsRequest request, CallOrigin by) {
    if (request.getOnlyLimits() && !request.getQueue().isEmpty()) {
      return CompletableFuture.completedFuture(
          Result.rejected(
              new Rejection.InvalidArgument(
                  "only_limits",
                  "Cannot be combined with queue, because shared limits do not belong to a queue")));
    }
    return settings(by)
        .list(
            request.getQueue(),
            target -> !request.getOnlyLimits() || target.kind() == Target.Kind.LIMIT,
            request.getPageToken());
  }

  private QueueMaintenance maintenance(CallOrigin by) {
    return useCases.maintenance(by.caller());
  }

  private static Redrive redrive(RedriveRequest request) {
    return new Redrive(
        request.getDeadLetterQueue(),
        WireTypes.count(request.getCount()),
        request.hasTenant() ? request.getTenant() : null,
        request.hasError() ? request.getError() : null,
        Integer.toUnsignedLong(request.getRatePerSecond()),
        request.getDryRun(),
        request.getDestination(),
        /* requiresSuffix= */ false);
  }

  private Result<Checkpoints.Checkpoint> olderCommandLine() {
    return Result.rejected(
        new Rejection.InvalidArgument(
            "records_version",
            "this CLI is older than the broker (%s), and would create a backup that cannot be restored; use the CLI of the broker's version"
                .formatted(version.getRelease())));
  }

  private Checkpoint checkpoint(Checkpoints.Checkpoint created) {
    Checkpoint.Builder answer =
        Checkpoint.newBuilder()
            .setId(created.id())
            .setVersion(version)
            .setLogIndex(created.logIndex())
            .setCreatedAtMs(created.createdAtMillis())
            .setDigest(created.digest());
    for (Checkpoints.File file : created.files()) {
      answer.addFiles(
          CheckpointFile.newBuilder()
              .setName(file.name())
              .setBytes(file.bytes())
              .setRevision(file.revision()));
    }
    return answer.build();
  }
}
