package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.call.CallScope;
import dev.vez.domain.message.NewMessage;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.ApiKeyInfo;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.EraseTenantRequest;
import dev.vez.protos.vez.v1.EraseTenantResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The method {@code EraseTenant}, which runs in one Raft group after the other. {@code default} is
 * first and revokes the tenant's API keys, so that they cannot publish into an erased group.
 */
final class TenantErasure {

  private TenantErasure() {}

  static CompletionStage<Result<EraseTenantResponse>> inGroup(
      EraseTenantRequest request, CallScope by) {
    String tenant = request.getTenant();
    if (tenant.isEmpty() || tenant.equals(NewMessage.DEFAULT_TENANT)) {
      return Result.completed(
          new Rejection.InvalidArgument(
              "tenant", "must name a tenant. To remove messages without a tenant, purge them"));
    } else if (!tenant.equals(request.getConfirm())) {
      return Result.completed(
          new Rejection.InvalidArgument(
              "confirm", "must repeat the tenant, because an erasure cannot be undone"));
    }
    CompletionStage<Result<Integer>> revoked =
        by.group().isDefault()
            ? Result.then(by.apiKeys().list(), keys -> revoke(by.apiKeys(), keys, tenant))
            : CompletableFuture.completedStage(Result.accepted(0));
    return Result.then(revoked, keys -> erase(tenant, keys, by));
  }

  private static CompletionStage<Result<Integer>> revoke(
      ApiKeyAdmin admin, List<ApiKeyInfo> keys, String tenant) {
    CompletionStage<Result<Integer>> all = CompletableFuture.completedStage(Result.accepted(0));
    for (ApiKeyInfo key : keys) {
      if (key.tenant().equals(tenant)) {
        all =
            Result.then(
                all, count -> admin.revoke(key.id()).thenApply(done -> counted(done, count)));
      }
    }
    return all;
  }

  /** A concurrent call may have revoked the key. */
  private static Result<Integer> counted(Result<?> revoked, int count) {
    return revoked instanceof Result.Rejected<?>(Rejection.ApiKeyNotFound _)
        ? Result.accepted(count)
        : revoked.map(_ -> count + 1);
  }

  private static CompletionStage<Result<EraseTenantResponse>> erase(
      String tenant, int revokedKeys, CallScope by) {
    return by.maintenance()
        .eraseTenant(tenant)
        .thenApply(
            result ->
                result.map(
                    erased ->
                        EraseTenantResponse.newBuilder()
                            .setMessages(erased.messages())
                            .setApiKeys(revokedKeys)
                            .setStillActive(!erased.isComplete())
                            .build()));
  }

  static EraseTenantResponse sum(EraseTenantResponse a, EraseTenantResponse b) {
    return EraseTenantResponse.newBuilder()
        .setMessages(a.getMessages() + b.getMessages())
        .setApiKeys(a.getApiKeys() + b.getApiKeys())
        .setStillActive(a.getStillActive() || b.getStillActive())
        .build();
  }
}
