package dev.vez.engine.access;

import dev.vez.domain.access.Grant;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.engine.catalogue.ApiKeyView;
import dev.vez.ports.api.ApiKeyAdmin;
import dev.vez.ports.api.ApiKeyInfo;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.NewApiKey;
import dev.vez.ports.api.RequiredRole;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** API key administration, with one caller's permissions enforced. */
record CheckedApiKeyAdmin(
    AdminAccess access,
    Caller caller,
    ApiKeyView keys,
    ApiKeyFactory newKeys,
    ApiKeyChanges changes)
    implements ApiKeyAdmin {

  /** Length of the UUIDs that {@link ApiKeyFactory} creates. */
  private static final int ID_LENGTH_MAX = 36;

  @Override
  public CompletionStage<Result<NewApiKey>> create(
      String name, long expiresAtMillis, boolean isSuperadmin, String tenant) {
    return access.run(
        caller,
        permissions -> {
          Rejection refusal = RequiredRole.ANY_ADMIN.check(permissions);
          if (refusal == null) {
            refusal = firstOf(checkName(name), checkTenant(tenant, isSuperadmin));
          }
          return refusal == null && isSuperadmin
              ? RequiredRole.SUPERADMIN.check(permissions)
              : refusal;
        },
        () -> {
          ApiKeyFactory.Created created =
              newKeys.create(name, expiresAtMillis, isSuperadmin, tenant, caller.keyId());
          return changes
              .commit(new CreateApiKey(created.record(), newKeys.keysMax()))
              .thenApply(
                  done ->
                      done.map(
                          _ ->
                              new NewApiKey(created.record().id(), created.token(), isSuperadmin)));
        });
  }

  private static @Nullable Rejection checkTenant(String tenant, boolean isSuperadmin) {
    return isSuperadmin && !tenant.isEmpty()
        ? new Rejection.InvalidArgument("tenant", "a superadmin key cannot be bound to a tenant")
        : RequestValidator.tenant(tenant);
  }

  private static @Nullable Rejection checkName(String name) {
    if (name.isBlank()) {
      return new Rejection.InvalidArgument("name", "must not be blank");
    }
    return RequestValidator.size("name", name, NAME_BYTES_MAX);
  }

  @Override
  public CompletionStage<Result<Done>> revoke(String keyId) {
    return access.run(
        caller,
        permissions -> firstOf(RequiredRole.GLOBAL_ADMIN.check(permissions), checkId(keyId)),
        () ->
            changes.commit(
                new RevokeApiKey(keyId, caller.permissions().isSuperadmin(), caller.keyId())));
  }

  @Override
  public CompletionStage<Result<List<ApiKeyInfo>>> list() {
    return access.run(
        caller,
        RequiredRole.GLOBAL_ADMIN::check,
        () ->
            CompletableFuture.completedFuture(
                Result.accepted(keys.all().stream().map(CheckedApiKeyAdmin::info).toList())));
  }

  @Override
  public CompletionStage<Result<Done>> setGrants(String keyId, List<Grant> grants) {
    return access.run(
        caller,
        permissions -> {
          Rejection refusal = firstOf(RequiredRole.ANY_ADMIN.check(permissions), checkId(keyId));
          return refusal == null
              ? RequestValidator.permissions(grants.stream().map(Grant::pattern).toList())
              : refusal;
        },
        () ->
            changes.commit(
                new SetApiKeyGrants(
                    keyId,
                    grants,
                    caller.permissions().adminPatterns(),
                    caller.keyId(),
                    newKeys.keysMax())));
  }

  @Override
  public CompletionStage<Result<ApiKeyInfo>> find(String keyId) {
    return access.run(
        caller,
        permissions -> firstOf(RequiredRole.GLOBAL_ADMIN.check(permissions), checkId(keyId)),
        () -> {
          ApiKeyView.Key key = keys.find(keyId);
          return CompletableFuture.completedFuture(
              key == null
                  ? Result.rejected(new Rejection.ApiKeyNotFound(keyId))
                  : Result.accepted(info(key.record())));
        });
  }

  @Override
  public CompletionStage<Result<Done>> disableAuthentication() {
    return access.run(
        caller,
        RequiredRole.SUPERADMIN::check,
        () -> changes.commit(new RequireAuthentication(false, caller.keyId())));
  }

  private static @Nullable Rejection checkId(String keyId) {
    if (keyId.isEmpty()) {
      return new Rejection.InvalidArgument("key_id", "must not be empty");
    }
    return keyId.length() > ID_LENGTH_MAX
        ? new Rejection.InvalidArgument(
            "key_id",
            "at most " + ID_LENGTH_MAX + " characters are allowed, but got " + keyId.length())
        : null;
  }

  private static @Nullable Rejection firstOf(
      @Nullable Rejection first, @Nullable Rejection second) {
    return first == null ? second : first;
  }

  private static ApiKeyInfo info(ApiKeyRecord key) {
    return new ApiKeyInfo(
        key.id(),
        key.name(),
        key.createdAtMillis(),
        key.expiresAtMillis(),
        key.isSuperadmin(),
        key.tenant(),
        key.grants());
  }
}
