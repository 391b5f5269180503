package dev.vez.adapters.grpc.server;

import static dev.vez.adapters.grpc.call.GroupQuery.merging;
import static dev.vez.adapters.grpc.call.Routes.byKey;
import static dev.vez.adapters.grpc.call.Routes.byQueue;
import static dev.vez.adapters.grpc.call.Routes.toDefault;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.CallScope;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.codec.ApiKeyCodec;
import dev.vez.adapters.grpc.codec.MergedLists;
import dev.vez.adapters.grpc.codec.WireTypes;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.CreateQueueResponse;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.DeleteQueueResponse;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.GetConfigRequest;
import dev.vez.protos.fila.v1.GetConfigResponse;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.fila.v1.RedriveRequest;
import dev.vez.protos.fila.v1.RedriveResponse;
import dev.vez.protos.fila.v1.RevokeApiKeyResponse;
import dev.vez.protos.fila.v1.SetAclRequest;
import dev.vez.protos.fila.v1.SetAclResponse;
import dev.vez.protos.fila.v1.SetConfigRequest;
import dev.vez.protos.fila.v1.SetConfigResponse;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;

/** The methods of {@code fila.v1.FilaAdmin}: administration. */
public final class FilaAdminMethods {

  private final UseCases useCases;
  private final IntSupplier clusterNodes;

  /**
   * @param clusterNodes returns the number of nodes in the cluster; 0 for a standalone node
   */
  public FilaAdminMethods(UseCases useCases, IntSupplier clusterNodes) {
    this.useCases = useCases;
    this.clusterNodes = clusterNodes;
  }

  public ServerServiceDefinition bind(CallRelay relay, OpenCallRegistry calls) {
    return new MethodBindings(new FilaAdminGrpc.FilaAdminImplBase() {}, useCases, relay, calls)
        .unary(
            FilaAdminGrpc.getCreateQueueMethod(),
            byQueue(CreateQueueRequest::getName),
            (request, by) -> by.queues().createQueue(WireTypes.newQueue(request)),
            name -> CreateQueueResponse.newBuilder().setQueueId(name).build())
        .unary(
            FilaAdminGrpc.getDeleteQueueMethod(),
            byQueue(DeleteQueueRequest::getQueue),
            (request, by) -> by.queues().deleteQueue(request.getQueue()),
            _ -> DeleteQueueResponse.getDefaultInstance())
        .unaryLong(
            FilaAdminGrpc.getRedriveMethod(),
            byQueue(RedriveRequest::getDlqQueue),
            (request, by) ->
                by.queues()
                    .redrive(
                        Redrive.ofFila(request.getDlqQueue(), WireTypes.count(request.getCount()))),
            result -> RedriveResponse.newBuilder().setRedriven(result.moved()).build())
        .list(
            FilaAdminGrpc.getListQueuesMethod(),
            merging(MergedLists::filaQueues),
            (_, by) -> by.queues().listQueues(),
            (queues, _) -> WireTypes.queueList(queues, clusterNodes.getAsInt()))
        .unary(
            FilaAdminGrpc.getGetStatsMethod(),
            byQueue(GetStatsRequest::getQueue),
            (request, by) -> by.queues().queueStats(request.getQueue()),
            WireTypes::stats)
        .unary(
            FilaAdminGrpc.getSetConfigMethod(),
            byKey(SetConfigRequest::getKey),
            (request, by) -> by.config().setConfig(request.getKey(), request.getValue()),
            _ -> SetConfigResponse.getDefaultInstance())
        .unary(
            FilaAdminGrpc.getGetConfigMethod(),
            byKey(GetConfigRequest::getKey),
            (request, by) -> by.config().getConfig(request.getKey()),
            value -> GetConfigResponse.newBuilder().setValue(value).build())
        .list(
            FilaAdminGrpc.getListConfigMethod(),
            merging(MergedLists::filaConfig),
            (request, by) -> by.config().listConfig(request.getPrefix()),
            (entries, _) -> WireTypes.configList(entries))
        // Not relayed, so that the new key is not sent to another node.
        .unaryHere(
            FilaAdminGrpc.getCreateApiKeyMethod(),
            (request, by) ->
                by.apiKeys()
                    .create(
                        request.getName(),
                        WireTypes.count(request.getExpiresAtMs()),
                        request.getIsSuperadmin(),
                        /* tenant= */ ""),
            ApiKeyCodec::created)
        .unary(
            FilaAdminGrpc.getRevokeApiKeyMethod(),
            toDefault(),
            (request, by) -> by.apiKeys().revoke(request.getKeyId()),
            _ -> RevokeApiKeyResponse.getDefaultInstance())
        .unary(
            FilaAdminGrpc.getListApiKeysMethod(),
            toDefault(),
            (_, by) -> by.apiKeys().list(),
            ApiKeyCodec::list)
        .unary(
            FilaAdminGrpc.getSetAclMethod(),
            toDefault(),
            this::setAcl,
            _ -> SetAclResponse.getDefaultInstance())
        .unary(
            FilaAdminGrpc.getGetAclMethod(),
            toDefault(),
            (request, by) -> by.apiKeys().find(request.getKeyId()),
            ApiKeyCodec::acl)
        .build();
  }

  private CompletionStage<Result<Done>> setAcl(SetAclRequest request, CallScope by) {
    return ApiKeyCodec.setPermissions(
        by.apiKeys(),
        request.getKeyId(),
        request.getPermissionsList().stream().map(ApiKeyCodec::permission).toList());
  }
}
