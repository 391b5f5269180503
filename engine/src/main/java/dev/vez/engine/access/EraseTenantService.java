package dev.vez.engine.access;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.NewMessage;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.ApiKeyInfo;
import dev.vez.ports.api.EraseTenantUseCase;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Revokes the API keys of a tenant, and then removes its records from one Raft group.
 *
 * <p>Both {@code apiKeys} and {@code maintenance} check the caller's permissions.
 */
record EraseTenantService(GroupId group, ApiKeyAdmin apiKeys, QueueMaintenance maintenance)
    implements EraseTenantUseCase {

  @Override
  public CompletionStage<Result<Erased>> erase(String tenant, String confirmation) {
    if (tenant.isEmpty() || tenant.equals(NewMessage.DEFAULT_TENANT)) {
      return Result.completed(
          new Rejection.InvalidArgument(
              "tenant", "must name a tenant. To remove messages without a tenant, purge them"));
    } else if (!tenant.equals(confirmation)) {
      return Result.completed(
          new Rejection.InvalidArgument(
              "confirm", "must repeat the tenant, because an erasure cannot be undone"));
    }
    CompletionStage<Result<Integer>> revoked =
        group.isDefault()
            ? Result.then(apiKeys.list(), keys -> revoke(keys, tenant))
            : CompletableFuture.completedStage(Result.accepted(0));
    return Result.then(revoked, keys -> eraseRecords(tenant, keys));
  }

  private CompletionStage<Result<Integer>> revoke(List<ApiKeyInfo> keys, String tenant) {
    CompletionStage<Result<Integer>> all = CompletableFuture.completedStage(Result.accepted(0));
    for (ApiKeyInfo key : keys) {
      if (key.tenant().equals(tenant)) {
        all =
            Result.then(
                all, count -> apiKeys.revoke(key.id()).thenApply(done -> counted(done, count)));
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

  private CompletionStage<Result<Erased>> eraseRecords(String tenant, int revokedKeys) {
    return maintenance
        .eraseTenant(tenant)
        .thenApply(
            result ->
                result.map(done -> new Erased(done.messages(), revokedKeys, done.isComplete())));
  }
}
