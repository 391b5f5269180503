package dev.vez.engine.access;

import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.RevokeApiKey;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.engine.catalogue.PendingCatalogueCommand;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Commits changes of API keys on the leader. */
public final class ApiKeyChangeCommitter implements ApiKeyChanges {

  /** Approximate size of the hash and the IDs in a command. */
  private static final int FIXED_BYTES = 200;

  private static final long RETRY_AFTER_MILLIS = 1_000;

  private final QueueRuntime group;

  public ApiKeyChangeCommitter(QueueRuntime group) {
    this.group = group;
  }

  @Override
  public CompletionStage<Result<Done>> commit(CatalogueCommand change) {
    PendingCatalogueCommand<Done> request =
        new PendingCatalogueCommand<>(
            change,
            FIXED_BYTES + textBytes(change),
            // A key must be revocable even while clients flood the inbox.
            /* isOfNode= */ true,
            (answered, outcome) -> {
              Rejection refusal = refusal(change, outcome);
              if (refusal == null) {
                answered.accept(Done.INSTANCE);
              } else {
                answered.refused(refusal);
              }
            });
    group.submit(request);
    return request;
  }

  private static int textBytes(CatalogueCommand change) {
    return switch (change) {
      case CreateApiKey(var key, _) -> key.name().length() + key.tenant().length();
      case SetApiKeyGrants(_, var grants, var patterns, _, _) ->
          grants.stream().mapToInt(each -> each.pattern().length()).sum()
              + patterns.stream().mapToInt(String::length).sum();
      default -> 0;
    };
  }

  private static @Nullable Rejection refusal(CatalogueCommand change, CommandOutcome outcome) {
    return switch (outcome) {
      case CreateApiKey.TooManyKeys() ->
          new Rejection.ResourceExhausted(
              "api_keys",
              "too many API keys, in total or for this client; revoke some keys or remove"
                  + " permissions",
              RETRY_AFTER_MILLIS);
      case RevokeApiKey.SuperadminRequired() ->
          new Rejection.PermissionDenied("only a superadmin can revoke a superadmin key");
      case SetApiKeyGrants.OutOfScope(var grant)
          when change instanceof SetApiKeyGrants set && set.grants().contains(grant) ->
          new Rejection.PermissionDenied(
              "the permission %s:%s is outside the scope of this API key's admin permissions"
                  .formatted(grant.kind().name().toLowerCase(Locale.ROOT), grant.pattern()));
      // The caller must not learn the other key's permissions.
      case SetApiKeyGrants.OutOfScope _ ->
          new Rejection.PermissionDenied(
              "the target key has permissions outside the scope of this API key's admin"
                  + " permissions; only a global admin can replace them");
      case SetApiKeyGrants.KeyOfOthers() ->
          new Rejection.PermissionDenied(
              "only a superadmin can change the permissions of a superadmin key; a new key's"
                  + " permissions can be set only by its creator or a global admin");
      case SetApiKeyGrants.OnlyProduce() ->
          new Rejection.InvalidArgument(
              "permissions",
              "an API key that is bound to a tenant can have only produce permissions");
      case CommandOutcome.CallerRevoked() ->
          new Rejection.Unauthenticated(
              "the caller has no API key, or the key was revoked before the change took effect");
      case CommandOutcome.CallerNotPermitted() ->
          new Rejection.PermissionDenied(
              "this API key lost the required permission before the change took effect");
      case CommandOutcome.ApiKeyNotFound() -> new Rejection.ApiKeyNotFound(idOf(change));
      default -> null;
    };
  }

  private static String idOf(CatalogueCommand change) {
    return switch (change) {
      case RevokeApiKey(var keyId, _, _) -> keyId;
      case SetApiKeyGrants(var keyId, _, _, _, _) -> keyId;
      default -> "";
    };
  }
}
