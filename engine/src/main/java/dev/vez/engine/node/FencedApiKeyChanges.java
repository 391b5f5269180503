package dev.vez.engine.node;

import dev.vez.domain.access.Grant;
import dev.vez.domain.command.CatalogueCommand;
import dev.vez.domain.command.CreateApiKey;
import dev.vez.domain.command.RequireAuthentication;
import dev.vez.domain.command.SetApiKeyGrants;
import dev.vez.engine.access.ApiKeyChanges;
import dev.vez.engine.catalogue.ApiKeyView;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Makes changes of API keys wait for the fences of all named groups, so that a revoked key has
 * stopped working everywhere when the call returns. A change that only grants access succeeds even
 * if a group is lost.
 *
 * @param committer commits changes in {@code default}, which this node must lead
 */
record FencedApiKeyChanges(ApiKeyChanges committer, ApiKeyView keys, NamedGroups groups)
    implements ApiKeyChanges {

  @Override
  public CompletionStage<Result<Done>> commit(CatalogueCommand change) {
    boolean mayRestrict = mayRestrict(change);
    return committer
        .commit(change)
        .thenCompose(
            result -> {
              // An earlier call may have revoked the key, and ended before the groups knew.
              boolean mayHaveChanged =
                  result instanceof Result.Accepted<Done>
                      || result instanceof Result.Rejected<Done>(Rejection.ApiKeyNotFound _);
              if (!mayHaveChanged || change instanceof CreateApiKey) {
                return CompletableFuture.completedFuture(result);
              }
              return groups
                  .awaitFences(group -> mayRestrict || groups.hasLeader(group))
                  .thenApply(
                      fenced ->
                          mayRestrict && fenced instanceof Result.Rejected<Done> ? fenced : result);
            });
  }

  /** Unchanged permissions count too, because the call may repeat a restriction. */
  private boolean mayRestrict(CatalogueCommand change) {
    if (change instanceof SetApiKeyGrants(var keyId, var grants, _, _, _)) {
      ApiKeyView.Key key = keys.find(keyId);
      List<Grant> before = key == null ? grants : key.record().grants();
      return !grants.containsAll(before) || before.containsAll(grants);
    }
    return !(change instanceof RequireAuthentication it) || it.isRequired();
  }
}
