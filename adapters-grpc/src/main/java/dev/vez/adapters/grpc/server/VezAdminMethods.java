package dev.vez.adapters.grpc.server;

import static dev.vez.adapters.grpc.call.GroupQuery.merging;
import static dev.vez.adapters.grpc.call.Routes.byGroup;
import static dev.vez.adapters.grpc.call.Routes.byKey;
import static dev.vez.adapters.grpc.call.Routes.byQueue;
import static dev.vez.adapters.grpc.call.Routes.byTarget;
import static dev.vez.adapters.grpc.call.Routes.toDefault;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.CallScope;
import dev.vez.adapters.grpc.call.MergedOverview;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.codec.AdminResponses;
import dev.vez.adapters.grpc.codec.ApiKeyCodec;
import dev.vez.adapters.grpc.codec.ExplainResponses;
import dev.vez.adapters.grpc.codec.MaintenanceCodec;
import dev.vez.adapters.grpc.codec.MergedLists;
import dev.vez.adapters.grpc.codec.MonitoringResponses;
import dev.vez.adapters.grpc.codec.SettingsCodec;
import dev.vez.adapters.grpc.codec.WireTypes;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.ports.api.Checkpoints;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.SettingsAdmin;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.CheckpointFile;
import dev.vez.protos.vez.v1.CreateApiKeyResponse;
import dev.vez.protos.vez.v1.CreateCheckpointRequest;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeleteQueueRequest;
import dev.vez.protos.vez.v1.DeleteQueueResponse;
import dev.vez.protos.vez.v1.DescribeQueuesRequest;
import dev.vez.protos.vez.v1.DisableAuthenticationResponse;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.GetConfigRequest;
import dev.vez.protos.vez.v1.GetConfigResponse;
import dev.vez.protos.vez.v1.ListLanesRequest;
import dev.vez.protos.vez.v1.ListSettingsRequest;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PauseRequest;
import dev.vez.protos.vez.v1.PauseResponse;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PreviewScriptRequest;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.PurgeMessagesResponse;
import dev.vez.protos.vez.v1.ReadCheckpointRequest;
import dev.vez.protos.vez.v1.ReadCheckpointResponse;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.RedriveResponse;
import dev.vez.protos.vez.v1.RevokeApiKeyResponse;
import dev.vez.protos.vez.v1.SetConfigRequest;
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
            .setOldestMachineVersion(version.oldestMachineVersion())
            .setNewestMachineVersion(version.newestMachineVersion())
            .build();
    this.useCases = useCases;
  }

  ServerServiceDefinition bind(CallRelay relay, OpenCallRegistry calls) {
    return GroupAdminMethods.addTo(
            RepairMethods.addTo(
                new MethodBindings(new VezAdminGrpc.VezAdminImplBase() {}, useCases, relay, calls)))
        .list(
            VezAdminGrpc.getListQueuesMethod(),
            merging(MergedLists::queues),
            (_, by) -> by.queues().listQueues(),
            AdminResponses::queues)
        .list(
            VezAdminGrpc.getGetOverviewMethod(),
            new MergedOverview(calls),
            (request, by) ->
                by.useCases()
                    .monitoring(by.caller())
                    .overview(
                        queue -> queue.contains(request.getNameContains()),
                        Integer.toUnsignedLong(request.getOffset()),
                        Integer.toUnsignedLong(request.getLimit())),
            MonitoringResponses::overview)
        // Answered locally, so that it works without a leader.
        .unaryHere(
            VezAdminGrpc.getGetHealthMethod(),
            (_, by) -> by.useCases().monitoring(by.caller()).health(),
            MonitoringResponses::health)
        .unary(
            VezAdminGrpc.getDeleteQueueMethod(),
            byQueue(DeleteQueueRequest::getQueue),
            (request, by) -> by.queues().deleteQueue(request.getQueue()),
            _ -> DeleteQueueResponse.getDefaultInstance())
        .list(
            VezAdminGrpc.getListSharedLimitsMethod(),
            merging(MergedLists::sharedLimits),
            (_, by) -> by.queues().sharedLimits(),
            (limits, _) -> AdminResponses.sharedLimits(limits))
        .unaryLong(
            VezAdminGrpc.getRedriveMethod(),
            byQueue(RedriveRequest::getDeadLetterQueue),
            (request, by) -> by.queues().redrive(redrive(request)),
            result ->
                RedriveResponse.newBuilder()
                    .setRedriven(result.moved())
                    .setLeft(result.left())
                    .build())
        .unary(
            VezAdminGrpc.getDeclareMethod(),
            byTarget(DeclareRequest::getTarget),
            (request, by) -> change(SettingsCodec.change(request), request.getDryRun(), by),
            SettingsCodec::view)
        .unary(
            VezAdminGrpc.getOverrideMethod(),
            byTarget(OverrideRequest::getTarget),
            (request, by) -> change(SettingsCodec.change(request), request.getDryRun(), by),
            SettingsCodec::view)
        .unary(
            VezAdminGrpc.getGetSettingsMethod(),
            byTarget(target -> target),
            (request, by) -> Result.flatten(SettingsCodec.target(request).map(by.settings()::get)),
            SettingsCodec::view)
        .list(
            VezAdminGrpc.getListSettingsMethod(),
            merging(ListSettingsRequest::getQueue, MergedLists::settings),
            this::listSettings,
            (page, _) -> SettingsCodec.page(page))
        .list(
            VezAdminGrpc.getDescribeQueuesMethod(),
            merging(DescribeQueuesRequest::getQueue, MergedLists::descriptions),
            (request, by) -> by.settings().describe(request.getQueue(), request.getCounts()),
            (queues, _) -> SettingsCodec.descriptions(queues))
        .unaryHere(
            VezAdminGrpc.getDescribeSettingsMethod(),
            (_, _) -> CompletableFuture.completedFuture(Result.accepted(SettingsCodec.table())),
            table -> table)
        .unary(
            VezAdminGrpc.getExplainMethod(),
            byQueue(ExplainRequest::getQueue),
            (request, by) ->
                request.getLongestWaitFirst() && !request.hasTenant()
                    ? by.queues().explainLongestWaits(request.getQueue())
                    : by.queues()
                        .explain(
                            request.getQueue(), request.hasTenant() ? request.getTenant() : null),
            ExplainResponses::of)
        .unary(
            VezAdminGrpc.getPeekMessagesMethod(),
            byQueue(PeekMessagesRequest::getQueue),
            (request, by) ->
                by.maintenance()
                    .peek(MaintenanceCodec.peek(request))
                    .thenApply(
                        result ->
                            result.map(page -> MaintenanceCodec.peeked(page, request.getState()))),
            response -> response)
        .unaryLong(
            VezAdminGrpc.getPurgeMessagesMethod(),
            byQueue(PurgeMessagesRequest::getQueue),
            (request, by) ->
                by.maintenance()
                    .purge(
                        new Purge(
                            request.getQueue(),
                            request.hasTenant() ? request.getTenant() : null,
                            WireTypes.count(request.getOlderThanMs()),
                            request.getLane(),
                            request.getReset(),
                            request.hasError() ? request.getError() : null)),
            purged -> PurgeMessagesResponse.newBuilder().setPurged(purged).build())
        .listLong(
            VezAdminGrpc.getEraseTenantMethod(),
            merging(MergedLists::erasures),
            (request, by) ->
                by.erasure()
                    .erase(request.getTenant(), request.getConfirm())
                    .thenApply(result -> result.map(MaintenanceCodec::erased)))
        .unary(
            VezAdminGrpc.getListLanesMethod(),
            byQueue(ListLanesRequest::getQueue),
            (request, by) ->
                by.maintenance()
                    .lanes(
                        request.getQueue(),
                        request.getTenant(),
                        request.getLane(),
                        request.getPageToken()),
            ExplainResponses::lanes)
        .unary(
            VezAdminGrpc.getPauseMethod(),
            byQueue(PauseRequest::getQueue),
            (request, by) ->
                by.maintenance()
                    .pause(
                        request.getQueue(),
                        request.getTenant(),
                        request.getLane(),
                        WireTypes.count(request.getDurationMs())),
            _ -> PauseResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getPreviewScriptMethod(),
            byQueue(PreviewScriptRequest::getQueue),
            (request, by) ->
                by.maintenance()
                    .previewScript(
                        request.getQueue(),
                        request.getOnEnqueueScript(),
                        /* isRestricted= */ false),
            MaintenanceCodec::previews)
        .unaryLong(
            VezAdminGrpc.getCreateCheckpointMethod(),
            byGroup(CreateCheckpointRequest::getGroup),
            (_, by) -> by.useCases().checkpoints(by.caller()).create(),
            this::checkpoint)
        .unaryHere(
            VezAdminGrpc.getGetVersionMethod(),
            (_, _) -> CompletableFuture.completedFuture(Result.accepted(version)),
            answer -> answer)
        .unary(
            VezAdminGrpc.getReadCheckpointMethod(),
            byGroup(ReadCheckpointRequest::getGroup),
            (request, by) ->
                by.useCases()
                    .checkpoints(by.caller())
                    .read(request.getId(), request.getFile(), request.getOffset()),
            part -> ReadCheckpointResponse.newBuilder().setContent(WireTypes.shared(part)).build())
        .unary(
            VezAdminGrpc.getSetConfigMethod(),
            byKey(SetConfigRequest::getKey),
            (request, by) -> by.config().setConfig(request.getKey(), request.getValue()),
            _ -> SetConfigResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getGetConfigMethod(),
            byKey(GetConfigRequest::getKey),
            (request, by) -> by.config().getConfig(request.getKey()),
            value -> GetConfigResponse.newBuilder().setValue(value).build())
        .list(
            VezAdminGrpc.getListConfigMethod(),
            merging(MergedLists::config),
            (request, by) -> by.config().listConfig(request.getPrefix(), request.getStartAfter()),
            (entries, _) -> AdminResponses.config(entries))
        // Not relayed, so that the new key is not sent to another node.
        .unaryHere(
            VezAdminGrpc.getCreateApiKeyMethod(),
            (request, by) ->
                by.apiKeys()
                    .create(
                        request.getName(),
                        WireTypes.count(request.getExpiresAtMs()),
                        request.getSuperadmin(),
                        request.getTenant()),
            key -> CreateApiKeyResponse.newBuilder().setKeyId(key.id()).setKey(key.token()).build())
        .unary(
            VezAdminGrpc.getSetPermissionsMethod(),
            toDefault(),
            (request, by) ->
                ApiKeyCodec.setPermissions(
                    by.apiKeys(), request.getKeyId(), request.getPermissionsList()),
            _ -> SetPermissionsResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getListApiKeysMethod(),
            toDefault(),
            (_, by) -> by.apiKeys().list(),
            AdminResponses::apiKeys)
        .unary(
            VezAdminGrpc.getRevokeApiKeyMethod(),
            toDefault(),
            (request, by) -> by.apiKeys().revoke(request.getKeyId()),
            _ -> RevokeApiKeyResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getDisableAuthenticationMethod(),
            toDefault(),
            (_, by) -> by.apiKeys().disableAuthentication(),
            _ -> DisableAuthenticationResponse.getDefaultInstance())
        .build();
  }

  private CompletionStage<Result<SettingsAdmin.View>> change(
      Result<SettingsChange> change, boolean isDryRun, CallScope by) {
    return Result.flatten(change.map(valid -> by.settings().change(valid, isDryRun)));
  }

  private CompletionStage<Result<SettingsAdmin.Page>> listSettings(
      ListSettingsRequest request, CallScope by) {
    if (request.getOnlyLimits() && !request.getQueue().isEmpty()) {
      return Result.completed(
          new Rejection.InvalidArgument(
              "only_limits",
              "Cannot be combined with queue, because shared limits do not belong to a queue"));
    }
    return by.settings()
        .list(
            request.getQueue(),
            target -> !request.getOnlyLimits() || target.kind() == Target.Kind.LIMIT,
            request.getPageToken());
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
        /* requiresSuffix= */ false,
        request.getLane());
  }

  private Checkpoint checkpoint(Checkpoints.Checkpoint created) {
    Checkpoint.Builder answer =
        Checkpoint.newBuilder()
            .setId(created.id())
            .setVersion(version)
            .setMachineVersion(created.machineVersion())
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
