package dev.vez.ports.api;

import dev.vez.domain.access.Grant;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Administration of API keys and their permissions. When a call completes, the change applies on
 * every node, including to open streams. The threading rules of {@link Messaging} apply.
 */
public interface ApiKeyAdmin {

  /** Maximum number of grants of a key. */
  int GRANTS_MAX = 1_000;

  /** Maximum length of a key's name in bytes. */
  int NAME_BYTES_MAX = 256;

  /**
   * Creates a key without permissions.
   *
   * @param name display name, not unique
   * @param expiresAtMillis when the key expires, in milliseconds since 1970; 0 for never
   * @param isSuperadmin whether the key may do everything; requires a superadmin
   * @param tenant binds the key to this tenant, at most {@link PublishInput#TENANT_BYTES_MAX}
   *     bytes; empty for none. A bound key can only get {@code produce} grants, and cannot be a
   *     superadmin
   */
  CompletionStage<Result<NewApiKey>> create(
      String name, long expiresAtMillis, boolean isSuperadmin, String tenant);

  /** Revokes a key and ends its streams. */
  CompletionStage<Result<Done>> revoke(String keyId);

  /** Returns all keys, ordered by time of creation. */
  CompletionStage<Result<List<ApiKeyInfo>>> list();

  /** Replaces the grants of a key. */
  CompletionStage<Result<Done>> setGrants(String keyId, List<Grant> grants);

  /** Returns a key with its grants. */
  CompletionStage<Result<ApiKeyInfo>> find(String keyId);

  /**
   * Stops requiring API keys on all nodes, except for those whose configuration has a bootstrap
   * key.
   */
  CompletionStage<Result<Done>> disableAuthentication();
}
