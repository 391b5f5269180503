package dev.vez.ports.api;

import dev.vez.domain.access.Grant;
import java.util.List;

/**
 * An API key without its token.
 *
 * @param id the key ID
 * @param name display name
 * @param createdAtMillis time of creation, in milliseconds since 1970
 * @param expiresAtMillis when the key expires, in milliseconds since 1970; 0 for never
 * @param isSuperadmin whether the key may do everything
 * @param tenant the tenant to which the key is bound; empty for none
 * @param grants what the key may do
 */
public record ApiKeyInfo(
    String id,
    String name,
    long createdAtMillis,
    long expiresAtMillis,
    boolean isSuperadmin,
    String tenant,
    List<Grant> grants) {

  public ApiKeyInfo {
    grants = List.copyOf(grants);
  }
}
